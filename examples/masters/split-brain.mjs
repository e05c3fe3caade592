// Five masters are split into two and three. The old leader still takes writes, but can never commit them.
import { stress } from 'threemaster/lab';

const minority = ['master-0', 'master-1'];
const majority = ['master-2', 'master-3', 'master-4'];
const workloads = ['master-0', 'master-3'].map((master) => ({
  run: ({ cluster }) => cluster.store.put('lamp', master, { replica: `${master}/store`, timeoutMs: 400 }),
  rate: 10,
}));
const faults = { steps: [{ at: '1s', partition: [minority, majority], for: '2s' }] };
const test = { masters: 5, nodes: 0, controllers: [], scheduler: false, workloads, faults, seconds: 4 };
const { text } = await stress({ ...test, checkQuorum: false, simulated: { seed: 1 }, reportFile: 'split-brain.html' });
console.log(text);
