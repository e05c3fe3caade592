/**
 * The response of an API server in the client: the object is decoded only when it is read, and its revision is
 * available without that.
 */
import { expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { type ApiOutcome, ApiServerClient } from '../../../src/kubernetes/client/api-client.ts';

const pods = { group: '', version: 'v1', resource: 'pods' };

function answerTo(status: number, text: string): ApiOutcome {
  const credentials = { type: 'component', user: 'system:node:node-0', groups: [] } as const;
  const client = new ApiServerClient({ servers: ['master-0/apiserver'], credentials, userAgent: 'test' });
  const flow = client.call({ verb: 'get', resource: pods, name: 'web' });
  flow.next();
  const reply = { status, bytes: utf8(text), warnings: [] };
  const end = flow.next({ type: 'reply', reply });
  if (end.done !== true) throw new Error('it asks once');
  return end.value;
}

const revisions: readonly (readonly [string, string, number])[] = [
  ['spliced', '{"kind":"Pod","apiVersion":"v1","metadata":{"resourceVersion":"42","name":"web"}}', 42],
  ['with the kind behind', '{"apiVersion":"v1","kind":"Pod","metadata":{"resourceVersion":"42","name":"web"}}', 42],
  ['behind the name', '{"kind":"Pod","apiVersion":"v1","metadata":{"name":"web","resourceVersion":"42"}}', 42],
  ['with white space', '{ "kind": "Pod", "metadata": { "resourceVersion": "42" } }', 42],
  ['none', '{"kind":"TokenReview","apiVersion":"v1","metadata":{}}', 0],
  [
    'behind that of another object',
    '{"kind":"Any","spec":{"metadata":{"resourceVersion":"7"}},"metadata":{"resourceVersion":"42"}}',
    42,
  ],
  [
    'behind a text that looks like one',
    '{"kind":"\\"metadata\\":{\\"resourceVersion\\":\\"7\\"","metadata":{"resourceVersion":"42"}}',
    42,
  ],
];
test.each(revisions)('the revision of a response: %s', (_where, text, revision) => {
  const response = answerTo(200, text);
  expect(response).toMatchObject({ type: 'done', revision });
  expect(response.type === 'done' && response.object).toEqual(JSON.parse(text));
});

test('404 is a rejection, 503 a definite failure and 504 an indeterminate one', () => {
  const status = { kind: 'Status', code: 404, message: 'pods "web" not found' };
  expect(answerTo(404, JSON.stringify(status))).toEqual({ type: 'refused', status });
  expect(answerTo(503, '{}')).toEqual({ type: 'unanswered', definite: true });
  expect(answerTo(504, '{}')).toEqual({ type: 'unanswered', definite: false });
});

test('fails over from a server without a quorum', () => {
  const credentials = { type: 'anonymous' } as const;
  const client = new ApiServerClient({
    servers: ['master-0/apiserver', 'master-1/apiserver'],
    credentials,
    userAgent: 'test',
  });
  const flow = client.call({ verb: 'get', resource: pods, name: 'web' });
  flow.next();
  flow.next({ type: 'reply', reply: { status: 504, bytes: utf8('{}') } });
  expect(client.server).toBe('master-1/apiserver');
});
