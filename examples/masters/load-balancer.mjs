// An API server loses its store. For how long does the load balancer still send it every third request?
import { writeFileSync } from 'node:fs';
import { compare } from 'threemaster/lab';

const design = (loadBalancer) => ({ controlPlane: [{ count: 3, replicas: 'own' }], loadBalancer });
const designs = {
  'only a ping': design({ healthPath: '/livez/ping' }),
  'readyz, 3 times in 6 s': design({ healthPath: '/readyz', intervalMs: 2_000, failures: 3 }),
  'readyz, 2 times in 1 s': design({ healthPath: '/readyz', intervalMs: 500, failures: 2 }),
};
const faults = { steps: [{ at: '1s', kill: 'master-2/store', for: '14s' }] };
const report = await compare(designs, { faults, clients: { here: 1 }, seconds: 20, seeds: 2 });
console.log(report.text);
writeFileSync('load-balancer.html', report.toHtml());
