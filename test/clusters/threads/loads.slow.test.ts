/** Each load of one client on a cluster on threads: memory stays bounded, others are served, and nothing is lost. */
import { expect, test } from 'vitest';
import { Clients, replyOf } from '../../support/cases/loads/clients.ts';
import { LoadedCluster } from '../../support/cases/loads/loaded-cluster.ts';
import { list, loads, range, storedBytes } from '../../support/cases/loads/loads.ts';

/** Without back-pressure, most of the loads take more than twice as much. */
const growthBytesMax = 500e6;
/** The server takes the requests of the load while it handles these, one after another. */
const writes = 100;

test.each(Object.entries(loads))('%s', { timeout: 180_000 }, async (_name, { start, bytes }) => {
  await using cluster = new LoadedCluster();
  using clients = new Clients(await cluster.begin());
  const writers = clients.writers();
  const replies = start(clients, cluster);
  for (let count = 0; count < writes; count += 1) for (const write of writers) await write();
  expect(await cluster.growth()).toBeLessThan(growthBytesMax);
  const others = [range(clients, clients.connect('etcd')), list(clients, clients.connect('kubernetes'))];
  expect(await Promise.all(others.map((stream) => replyOf(stream)(storedBytes)))).toEqual([true, true]);
  if (bytes !== undefined) expect(await Promise.all(replies.map((read) => read(bytes)))).not.toContain(false);
});
