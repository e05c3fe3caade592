/**
 * The entry point of the worker thread through which programs of this machine reach the cluster. It runs the load
 * balancer of the API servers, the Service proxy, DNS, the ingress controller, and the tunnel for other machines.
 */

import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { balancerRole } from '../balancer/main.ts';
import { dnsRole } from '../dns/main.ts';
import { ingressRole, proxyRole, tunnelRole } from '../proxy/main.ts';

runWorker([balancerRole, proxyRole, dnsRole, ingressRole, tunnelRole]);
