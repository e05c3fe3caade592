// Stacked or external etcd? Two replicas of the store fail, one after the other.
import { writeFileSync } from 'node:fs';
import { compare } from 'threemaster/lab';

const store = { parts: ['store'] };
const rest = { parts: ['apiserver', 'controllers', 'scheduler'] };
const stacked = { controlPlane: [{ count: 3, replicas: 'own' }] };
const arbiter = { controlPlane: [{ count: 2 }, store] };
const external = { controlPlane: [store, store, store, store, store, rest, rest] };
const steps = [0, 1].map((index) => ({ at: `${1 + 2 * index}s`, kill: `master-${index}/store`, for: '4s' }));
const load = { faults: { steps }, clients: { here: 3 }, seconds: 8, seeds: 2 };
const report = await compare({ stacked, arbiter, external }, load);
console.log(report.text);
writeFileSync('external-etcd.html', report.toHtml());
