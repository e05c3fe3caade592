// Two clients take turns at a room that holds one guest. Each checks that the room is empty, and then enters it.
// To fix it, enter with a transaction that compares the key of the room.
//
//   npx threemaster lab fuzz examples/concurrency/check-then-act.mjs --failures 1
import { keys$, never } from 'threemaster/lab';

async function visit({ cluster, client }) {
  if ((await cluster.store.get('room/guest')) !== undefined) return;
  await cluster.store.put('room/guest', `guest-${client}`);
  await cluster.sleep(100);
  await cluster.store.delete('room/guest');
}

const isTaken = ({ value, previous }) => value !== null && previous !== null && value !== previous;

export default {
  masters: 3,
  nodes: 0,
  controllers: [],
  scheduler: false,
  workloads: [{ run: visit, clients: 2, rate: 4 }],
  invariants: (cluster) => ({ 'one guest at a time': never(keys$(cluster, 'room/'), isTaken) }),
};
