/** The parameter `timeout` and `--request-timeout`. The responses are those of kube-apiserver 1.34.3. */
import { expect, test } from 'vitest';
import { utf8, utf8Text } from '../../../../src/base/bytes.ts';
import { translateRequest } from '../../../../src/control-plane/apiserver/requests/gateway/translate.ts';
import { Cluster } from '../../../../src/index.ts';

const bare = { masters: 3, nodes: 0, controllers: [], scheduler: false, simulated: { seed: 1 } } as const;
const maps = '/api/v1/namespaces/default/configmaps';
const allotted = 'Timeout: request did not complete within the allotted timeout';

async function send(
  cluster: Cluster,
  method: string,
  target: string,
  metadata: object = { name: 'a' },
): Promise<readonly unknown[]> {
  const body = utf8(method === 'GET' ? '' : JSON.stringify({ metadata }));
  const headers = { 'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json' };
  const certificate = { user: 'admin', groups: ['system:masters'] };
  const translation = translateRequest({ method, target, headers, body, certificate });
  if (translation.type !== 'call') throw new Error(`${target} is no call`);
  const startMs = cluster.nowMs();
  const response = await cluster.apiOf('master-0').send(translation.request);
  const seconds = Math.round((cluster.nowMs() - startMs) / 100) / 10;
  return [response.status, JSON.parse(utf8Text(response.bytes)).message, seconds, response.headers['retry-after']];
}

test.each(['fast', 'kubernetes'] as const)('without a majority, requests end at their timeout: %s', async (profile) => {
  await using cluster = await Cluster.start({ ...bare, profile });
  await send(cluster, 'POST', maps);
  for (const master of ['master-1', 'master-2']) await cluster.pause(master);
  for (const [method, path] of [
    ['POST', ''],
    ['GET', ''],
    ['GET', '/a'],
    ['PATCH', '/a'],
    ['DELETE', '/a'],
  ] as const)
    expect(await send(cluster, method, `${maps}${path}?timeout=1.5s`)).toEqual([504, allotted, 1.5, undefined]);
});

test('the limit of the server holds if the client asks for more, or for none', async () => {
  await using cluster = await Cluster.start({ ...bare, profile: 'kubernetes', apiServer: { requestTimeoutMs: 1_000 } });
  for (const master of ['master-1', 'master-2']) await cluster.pause(master);
  for (const query of ['', '?timeout=20s', '?timeout=0', '?timeout=-1s'])
    expect(await send(cluster, 'POST', maps + query, { generateName: 'a' })).toEqual([504, allotted, 1, undefined]);
});

test.each([
  [`${maps}?timeout=abc`, 'invalid duration "abc"'],
  [`${maps}?timeout=5`, 'missing unit in duration "5"'],
  ['/version?timeout=1x', 'unknown unit "x" in duration "1x"'],
])('%s is refused', async (target, problem) => {
  await using cluster = await Cluster.start(bare);
  const message = `invalid timeout specified in the request URL - time: ${problem}`;
  expect(await send(cluster, 'GET', target)).toEqual([400, message, 0, undefined]);
  expect((await send(cluster, 'GET', '/api/v1/namespaces/default/pods/a/proxy/?timeout=abc'))[0]).toBe(404);
});
