/**
 * The entry point of the worker thread that several masters share with the load balancer and the other network actors.
 */

import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { apiServerRole } from '../apiserver/main.ts';
import { balancerRole } from '../balancer/main.ts';
import { controllerRole, controllersRole } from '../controllers/main.ts';
import { dnsRole } from '../dns/main.ts';
import { gatewayRole } from '../gateway/main.ts';
import { ingressRole, proxyRole, tunnelRole } from '../proxy/main.ts';
import { schedulerRole } from '../scheduler/main.ts';
import { storeRole } from '../store/main.ts';

runWorker([
  storeRole,
  apiServerRole,
  gatewayRole,
  controllersRole,
  controllerRole,
  schedulerRole,
  balancerRole,
  proxyRole,
  dnsRole,
  ingressRole,
  tunnelRole,
]);
