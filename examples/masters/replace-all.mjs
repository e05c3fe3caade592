// Replaces all masters, one after another, while a client writes. No request fails.
import { Cluster } from 'threemaster';

const cluster = await Cluster.start({ masters: 3, nodes: 0, simulated: { seed: 1 } });
const note = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'note-' } };
const [results, old] = [[], [...cluster.masters()]];
const write = async () => {
  while (old.length > 0) results.push(...(await Promise.allSettled([cluster.api.create(note)])));
};
const writing = write();
for (; old.length > 0; old.shift()) await cluster.addMaster().then(() => cluster.removeMaster(old[0]));
await writing;
const failed = results.filter(({ status }) => status === 'rejected');
console.log(`${cluster.masters().join(', ')}: ${results.length} creates, ${failed.length} failed`);
await cluster.stop();
