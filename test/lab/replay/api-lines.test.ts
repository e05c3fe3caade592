/** What the lines of a trace say about the life cycle of Kubernetes objects. */
import { expect, test } from 'vitest';
import { utf8 } from '../../../src/base/bytes.ts';
import { messageText } from '../../../src/lab/replay/core/lines.ts';
import { ofApiItem, ofApiRequest, ofApiResponse } from '../../../src/lab/replay/core/messages/api-messages.ts';
import { PayloadAbridger } from '../../../src/lab/replay/core/messages/payload-abridger.ts';
import { ofTraffic } from '../../../src/lab/replay/core/messages/pod-messages.ts';
import { withNamedItems } from '../../../src/lab/replay/core/messages/pod-objects.ts';

const bytesOf = (value: unknown): Uint8Array => utf8(JSON.stringify(value));
const request = (verb: string, body?: unknown) =>
  ({
    type: 'resource',
    verb,
    group: '',
    resource: 'secrets',
    subresource: '',
    namespace: 'shop',
    name: 'key',
    parameters: {},
    body: body && { encoding: 'json', bytes: bytesOf(body) },
  }) as never;
const object = {
  metadata: {
    name: 'key',
    uid: 'abcd0000',
    resourceVersion: '7',
    finalizers: ['a/b', 'c/d'],
    deletionTimestamp: '2030-01-01T00:00:00Z',
    ownerReferences: [{ kind: 'Tenant', name: 'ann', uid: 'ef010000' }],
  },
  data: { password: 'c2VzYW1l' },
};
const lifecycle = 'uid abcd, owned by Tenant ann with uid ef01, finalizers a/b and c/d, being deleted';

test('writes, reads and watch events of actors have the uid, the owners and the finalizers, but no secret', () => {
  const event = { type: 'chunk', bytes: bytesOf({ type: 'MODIFIED', object }) } as const;
  for (const { parts } of [
    ofApiRequest(request('update', object)),
    ofApiRequest(request('patch', object)),
    ofApiResponse({ status: 200, bytes: bytesOf(object) } as never, request('get')),
    ofApiItem(event, request('watch')),
  ]) {
    expect(parts[0].text).toContain(lifecycle);
    expect(JSON.stringify(parts)).not.toContain('c2VzYW1l');
  }
});

test.for([
  ['patch', { metadata: { finalizers: null } }, 'no finalizers'],
  [
    'patch',
    [
      { op: 'remove', path: '/metadata/finalizers/0' },
      { op: 'add', path: '/data/a', value: 'x' },
    ],
    'remove /metadata/finalizers/0',
  ],
  [
    'delete',
    { preconditions: { uid: 'abcd0000' }, propagationPolicy: 'Orphan' },
    'if it has uid abcd, propagationPolicy Orphan',
  ],
] as const)('a %s of %j says: %s', ([verb, body, text]) => {
  expect(ofApiRequest(request(verb, body)).parts[0].text).toBe(`secrets/shop/key, ${text}`);
});

const ofPod = (payload: unknown, abridger = new PayloadAbridger()) =>
  ofTraffic({ type: 'response', head: '200', isOfApi: true, payload: () => payload }, (tree, pinned) =>
    abridger.lineOf('', tree, pinned),
  );
const long = (name: string, turn = 0) => ({
  name,
  finalizers: [`example.com/${name}`],
  spec: Array.from({ length: 50 }, (_, index) => `value ${index + turn}`),
});

test('the line of a pod keeps the finalizers of a long object, although only its other fields change', () => {
  const abridger = new PayloadAbridger();
  ofPod({ MODIFIED: long('a') }, abridger);
  expect(ofPod({ MODIFIED: long('a', 1) }, abridger).parts[0].text).toContain('"finalizers":["example.com/a"]');
});

test('a long list shows the object that the trace is about', () => {
  const list = ofPod(['a', 'b', 'c', 'd'].map((name) => long(name)));
  const text = messageText(
    withNamedItems(list as never, (name) => name === 'c'),
    null,
  );
  expect(text).toMatch(/^reply 200 \[\{"name":"c","finalizers":\["example.com\/c"\].*\},…\]$/);
});
