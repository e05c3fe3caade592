/** The load generator of the benchmarks really does what it counts. */
import { expect, test } from 'vitest';
import { measureRequests, measureWatches } from '../../../benchmarks/api-load.ts';
import { Cluster } from '../../../src/index.ts';

test('all operations and watches are measured, and a refused request is an error', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 0 });
  const size = { seconds: 0.05, connections: [2], listed: 4 };
  const rows = await measureRequests(cluster.access, size);
  const measured = rows.filter(({ perSecond, medianMs }) => perSecond > 0 && medianMs > 0);
  expect(measured.map(({ operation }) => operation).join()).toBe('create,get,patch,update,list,list of 100,delete');
  expect((await measureWatches(cluster.access, 2, 5)).p99Ms).toBeGreaterThan(0);
  await expect(measureRequests({ ...cluster.access, token: 'wrong' }, size)).rejects.toThrow('answered with 401');
});
