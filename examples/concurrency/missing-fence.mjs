// Clients draw ticket numbers under a lock. A client can lose the lock without noticing, and then writes an old number.
// To fix it, use `lock.update`, whose write the store refuses if the lock is lost or the number has changed.
//
//   npx threemaster lab fuzz examples/concurrency/missing-fence.mjs --failures 1
import { textOf } from 'threemaster';
import { keys$, never } from 'threemaster/lab';

async function draw({ cluster, signal }) {
  const lock = await cluster.acquireLock('tickets', { ttlSeconds: 1, signal });
  const last = await cluster.store.get('ticket/last');
  await cluster.sleep(200);
  await cluster.store.put('ticket/last', String(Number(last ? textOf(last) : 0) + 1));
  await lock.release();
}

const isRepeated = ({ value, previous }) => Number(value) <= Number(previous ?? 0);

export default {
  masters: 3,
  nodes: 0,
  controllers: [],
  scheduler: false,
  workloads: [{ run: draw, clients: 2 }],
  invariants: (cluster) => ({ 'numbers grow': never(keys$(cluster, 'ticket/'), isRepeated) }),
};
