/**
 * Clients use three masters while the leader is killed and restarted. The verdict says whether the cluster kept all its
 * guarantees.
 */
import { stress } from 'threemaster/lab';

const verdict = await stress({
  masters: 3,
  nodes: 2,
  seconds: 5,
  workloads: ['counters', 'locks', 'pods'],
  faults: { steps: [{ at: '1s', kill: 'leader', for: '500ms' }] },
});
console.log(verdict.text);
