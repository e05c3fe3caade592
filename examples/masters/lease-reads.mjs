// A leader with a slow clock is cut off. It believes in its lease while the others already have a new leader and new
// data. With `lease`, it then serves stale reads, and the checks of `stress` notice that.
import { stress } from 'threemaster/lab';

const write = ({ cluster }) => cluster.store.put('a', String(cluster.nowMs()), { replica: 'master-1/store' });
const read = ({ cluster }) => cluster.store.get('a', { replica: 'master-0/store' });
const workloads = [write, read].map((run) => ({ run, rate: 50 }));
const slowClock = { at: '500ms', driftClock: 'master-0', rate: 0.1, for: '2s' };
const faults = { steps: [slowClock, { at: '500ms', isolate: 'master-0', for: '2s' }] };
for (const readMode of ['readIndex', 'lease']) {
  const { findings } = await stress({ masters: 3, readMode, workloads, faults, seconds: 3, simulated: { seed: 1 } });
  console.log(`${readMode}: ${findings.find(({ outcome }) => outcome === 'violated')?.details[0] ?? 'no stale read'}`);
}
