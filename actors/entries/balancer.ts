/** The thread for programs of this machine: the balancer, and the access to Services, names and the ingress. */

import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { balancerRole } from '../balancer/main.ts';
import { dnsRole } from '../dns/main.ts';
import { ingressRole, proxyRole, tunnelRole } from '../proxy/main.ts';

runWorker([balancerRole, proxyRole, dnsRole, ingressRole, tunnelRole]);
