// Which election timeout suits a network with jitter? Short ones elect without need, and long ones notice a fault late.
import { writeFileSync } from 'node:fs';
import { sweep } from 'threemaster/lab';

const links = [{ from: '*', to: '*', delayMinMs: 20, delayMaxMs: 70 }];
const report = await sweep(
  { masters: 3, links, controllers: [], scheduler: false, timing: { heartbeatMs: 10 } },
  { electionTimeoutMs: [50, 300, 2_000] },
  { faults: { steps: [{ at: '1s', pause: 'leader', for: '4s' }] }, seconds: 6, seeds: 10, clients: { here: 3 } },
);
console.log(report.text);
writeFileSync('election-timeout.html', report.toHtml());
