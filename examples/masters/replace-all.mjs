// Replaces all masters, one after another, while a client writes. No request fails.
import { Cluster } from 'threemaster';

const cluster = await Cluster.start({ masters: 3, nodes: 0, simulated: { seed: 1 } });
const note = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'note-' } };
const count = { done: 0, failed: 0, isOver: false };
const writing = (async () => {
  while (!count.isOver)
    count[
      await cluster.api.create(note).then(
        () => 'done',
        () => 'failed',
      )
    ] += 1;
})();
for (const old of cluster.masters()) await cluster.addMaster().then(() => cluster.removeMaster(old));
count.isOver = true;
await writing;
console.log(`${cluster.masters().join(', ')}: ${count.done} creates, ${count.failed} failed`);
await cluster.stop();
