// Which election timeout suits a network with jitter? Short ones elect without need, and long ones notice a fault late.
import { writeFileSync } from 'node:fs';
import { sweep } from 'threemaster/lab';

const links = [{ from: '*', to: '*', delayMinMs: 1, delayMaxMs: 70 }];
const report = await sweep(
  { masters: 3, links, controllers: [], scheduler: false, timing: { heartbeatMs: 10 } },
  { electionTimeoutMs: [70, 200, 1_000] },
  { faults: { steps: [{ at: '2s', pause: 'leader', for: '3s' }] }, seconds: 7, seeds: 6, clients: { here: 6 } },
);
console.log(report.toText());
writeFileSync('election-timeout.html', report.toHtml());
