/** The load generator of the benchmarks really does what it counts. */
import { expect, test } from 'vitest';
import { sendLoad } from '../../../benchmarks/h2load.ts';
import { Cluster } from '../../../src/index.ts';
import { findPackaged } from '../../support/installed.ts';
import { has } from '../../support/needs.ts';

const canRun = has('linux') && findPackaged('h2load', 'nghttp2-client') !== null;
const path = '/api/v1/namespaces/default/configmaps';

test.runIf(canRun)('each request is sent once, and a refused request is an error', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 0 });
  const server = { ...cluster.access, pids: [process.pid] };
  const names = async (): Promise<string[]> =>
    (await cluster.api.list('configmaps'))
      .map(({ metadata }) => metadata.name ?? '')
      .filter((name) => name.startsWith('map-'));
  const body = { metadata: { generateName: 'map-' } };
  await sendLoad(server, { method: 'POST', connections: 2, target: { path, requests: 5 }, body });
  const paths = (await names()).map((name) => `${path}/${name}`);
  expect(paths).toHaveLength(5);
  await sendLoad(server, { method: 'DELETE', connections: 2, target: { paths: paths.slice(1) } });
  expect(await names()).toHaveLength(1);
  await expect(sendLoad(server, { method: 'GET', connections: 2, target: { paths } })).rejects.toThrow(
    '1 of 5 GET requests succeeded; other statuses: 404',
  );
});
