/**
 * Shows the effect of each known bug of `threemaster lab score`. A short program, the witness, runs in a simulated
 * cluster with the bug, and in one without it. Arguments choose bugs: `node examples/known-bugs/main.ts stale-api`.
 */
import { type BugName, Cluster } from 'threemaster';
import { apiWitnesses } from './api-witnesses.ts';
import { storeWitnesses } from './store-witnesses.ts';

/** A witness resolves with what it has seen. */
const witnesses: Readonly<Record<BugName, (cluster: Cluster) => Promise<string>>> = {
  ...storeWitnesses,
  ...apiWitnesses,
};

async function seenBy(bug: BugName, isPlanted: boolean): Promise<string> {
  const cluster = await Cluster.start({ masters: 3, nodes: 0, bugs: isPlanted ? [bug] : [], simulated: { seed: 1 } });
  return witnesses[bug](cluster).finally(() => cluster.stop());
}

const chosen = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(witnesses);
for (const bug of chosen as BugName[]) {
  console.log(`${bug}\n  with the bug: ${await seenBy(bug, true)}\n  without it:   ${await seenBy(bug, false)}`);
}
