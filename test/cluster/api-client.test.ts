/** The client for user code when servers fail: the next server, the repeated requests, and the final error. */
import { expect, test } from 'vitest';
import { utf8 } from '../../src/base/bytes.ts';
import { Random } from '../../src/base/random.ts';
import { ApiClient, type ApiClientParts } from '../../src/cluster/api/api-client.ts';
import type { Bridge } from '../../src/cluster/fabric/bridge.ts';
import { type SendFailureCode, sendFailures } from '../../src/runtime/actor/failure.ts';
import type { Fabric } from '../../src/runtime/fabric/fabric.ts';

/**
 * What a server does: the HTTP status that it answers with, how it fails to answer, or the object that it shows: the one
 * that the client created, or another one.
 */
type Conduct = number | SendFailureCode | 'ownObject' | 'otherObject';

/**
 * A client of three servers, `a`, `b` and `c`. Each attempt meets with the next conduct; the last one goes on for ever.
 */
function clientThatMeets(...conducts: readonly Conduct[]): { readonly api: ApiClient; readonly asked: string[] } {
  const asked: string[] = [];
  let nowMs = 0;
  const bridge: Pick<Bridge, 'ask'> = {
    ask: async (to, body, timeoutMs) => {
      const { request } = body as unknown as { readonly request: { readonly verb: string; readonly uid?: string } };
      const conduct = conducts[Math.min(asked.length, conducts.length - 1)] ?? 200;
      asked.push(to);
      if (conduct === 'deadlineExceeded') nowMs += timeoutMs;
      if (conduct === 'ownObject' || conduct === 'otherObject') {
        expect(request.verb).toBe('get');
        const uid = conduct === 'ownObject' ? request.uid : 'other';
        const object = { ...named, metadata: { name: 'web', uid } };
        return { type: 'reply', reply: { status: 200, bytes: utf8(JSON.stringify(object)) } as never };
      }
      if (typeof conduct === 'string') return { type: 'failed', failure: sendFailures[conduct] };
      const status = { kind: 'Status', code: conduct, message: `status ${conduct}`, metadata: {} };
      return { type: 'reply', reply: { status: conduct, bytes: utf8(JSON.stringify(status)) } as never };
    },
  };
  const fabric: Pick<Fabric, 'monotonicMs' | 'sleep' | 'drive'> = {
    monotonicMs: () => nowMs,
    sleep: async (durationMs) => {
      nowMs += durationMs;
    },
    drive: (promise) => promise,
  };
  const parts = { bridge, fabric, random: new Random(1) } as unknown;
  return { api: new ApiClient(parts as ApiClientParts, () => ['a', 'b', 'c']), asked };
}

const named = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'web' } };
const versioned = { ...named, metadata: { name: 'web', resourceVersion: '7' } };
const generated = { ...named, metadata: { generateName: 'web-' } } as never;

const done = 'done';
type Request = (api: ApiClient) => Promise<unknown>;
const cases: readonly (readonly [string, Request, readonly Conduct[], typeof done | number, string])[] = [
  ['a server that is overloaded is left', (api) => api.create(generated), [429, 200], done, 'ab'],
  ['a server that cannot serve is left', (api) => api.create(generated), [503, 'noSuchActor', 200], done, 'abc'],
  ['a named object is created elsewhere', (api) => api.create(named), [504, 201], done, 'ab'],
  ['also when the server is silent', (api) => api.create(named), ['deadlineExceeded', 201], done, 'ab'],
  ['a name is not generated twice', (api) => api.create(generated), [504, 201], 504, 'a'],
  ['what exists can be the first attempt', (api) => api.create(named), [504, 409, 'ownObject'], done, 'abb'],
  ['or of somebody else', (api) => api.create(named), [504, 409, 'otherObject'], 409, 'abb'],
  ['or be gone since', (api) => api.create(named), [504, 409, 404], 504, 'abb'],
  ['the first attempt may have used up the quota', (api) => api.create(named), [504, 403, 'ownObject'], done, 'abb'],
  ['it is looked for at all servers', (api) => api.create(named), ['peerFailed', 409, 503, 'ownObject'], done, 'abbc'],
  ['a version may be the one before the first attempt', (api) => api.update(versioned), [504, 409], 504, 'ab'],
  ['what is gone is gone', (api) => api.delete('configmap/web'), [504, 404], 404, 'ab'],
  ['a read is answered as it is', (api) => api.get('configmap/web'), [504, 403], 403, 'ab'],
  ['what exists exists', (api) => api.create(named), [503, 409], 409, 'ab'],
  ['an update of a version comes late in vain', (api) => api.update(versioned), ['deadlineExceeded', 200], done, 'ab'],
  ['another update may come late and win', (api) => api.update(named), ['deadlineExceeded', 200], 504, 'a'],
  ['not from a server that has died', (api) => api.update(named), ['peerFailed', 200], done, 'ab'],
  ['a merge patch is sent again', (api) => api.patch('configmap/web', { data: {} }), [504, 200], done, 'ab'],
  ['a JSON patch is not', (api) => api.patch('configmap/web', [], { type: 'json' }), [504, 200], 504, 'a'],
  ['a read is repeated always', (api) => api.get('configmap/web'), ['deadlineExceeded', 504, 200], done, 'abc'],
  ['a budget forbids an eviction everywhere', (api) => api.evict('web'), [429, 200], 429, 'a'],
  ['an eviction is not sent again', (api) => api.evict('web'), [504, 200], 504, 'a'],
  ['the cluster has ended', (api) => api.get('configmap/web'), ['cancelled', 200], 504, 'a'],
];

test.each(cases)('%s', async (_what, request, conducts, expected, servers) => {
  const { api, asked } = clientThatMeets(...conducts);
  const outcome = await request(api).then(
    () => done,
    (error: unknown) => (error as { status: { code: number } }).status.code,
  );
  expect([outcome, asked.join('')]).toEqual([expected, servers]);
});

test('an indeterminate outcome stays indeterminate although later attempts fail definitely', async () => {
  const { api, asked } = clientThatMeets(504, 503);
  await expect(api.create(named)).rejects.toThrow('status 504');
  expect(asked.length).toBeGreaterThan(100);
});

test('the next request avoids a failed server, however many requests failed concurrently', async () => {
  const { api, asked } = clientThatMeets(504, 504, 504, 200);
  await Promise.allSettled([api.create(generated), api.create(generated), api.create(generated)]);
  await api.get('configmap/web');
  expect(asked.join('')).toBe('aaab');
});
