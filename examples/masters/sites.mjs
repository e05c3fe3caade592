// One, two or three sites: what does it cost, and which site may fail?
import { writeFileSync } from 'node:fs';
import { compare } from 'threemaster/lab';

const design = (...sites) => ({ masters: 3, sites, controllers: [], scheduler: false });
const regions = { roundTripMs: { eu: { us: 80, asia: 200 }, us: { asia: 150 } } };
const faults = { steps: [{ at: '2s', kill: 'site eu', for: '4s' }] };
const report = await compare(
  { 'one site': design('eu'), 'two sites': design('eu', 'us'), 'three sites': design('eu', 'us', 'asia') },
  { regions, faults, clients: { eu: 3, us: 3 }, seconds: 8, seeds: 3 },
);
console.log(report.text);
writeFileSync('sites.html', report.toHtml());
