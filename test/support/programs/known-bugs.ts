/** A cluster has the bugs that its options name, on threads and in simulation, and a cluster beside it has none. */
import { equal, rejects } from 'node:assert/strict';
import { Cluster, StatusError } from 'threemaster';

const configMap = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'counter' }, data: { count: '0' } };

/** Two clients change the object that both have read. Without the bug, the second one gets a Conflict. */
async function secondUpdate(cluster: Cluster): Promise<unknown> {
  const read = await cluster.api.create(configMap);
  await cluster.api.update({ ...read, data: { count: '1' } });
  return cluster.api.update({ ...read, data: { count: '2' } }).then(
    () => 'the first one is lost',
    (error: unknown) => (error instanceof StatusError ? error.status.reason : error),
  );
}

for (const options of [{}, { simulated: { seed: 1 } }]) {
  await using buggy = await Cluster.start({ ...options, nodes: 0, bugs: ['lost-update'] });
  await using usual = await Cluster.start({ ...options, nodes: 0 });
  equal(await secondUpdate(buggy), 'the first one is lost');
  equal(await secondUpdate(usual), 'Conflict');
}

await rejects(
  Cluster.start({ bugs: ['lost-sock' as never] }),
  /bugs\[\d\] must be one of stale-follower, .* not "lost-sock"/,
);
const etcd = { endpoints: ['http://127.0.0.1:1'] };
await rejects(Cluster.start({ bugs: ['lost-update'], etcd }), /bugs and etcd are mutually exclusive/);
