// Replaces all masters, one after another, while a client writes. No request fails.
import { stress } from 'threemaster/lab';

const note = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'note-' } };
const steps = [0, 1, 2].flatMap((index) => [
  { at: `${index + 0.5}s`, addMasters: 1 },
  { at: `${index + 1}s`, removeMasters: `master-${index}` },
]);
const workloads = [{ run: ({ cluster }) => cluster.api.create(note), rate: 50 }];
const test = { masters: 3, nodes: 0, workloads, faults: { steps }, seconds: 4, simulated: { seed: 1 } };
console.log((await stress({ ...test, reportFile: 'replace-all.html' })).text);
