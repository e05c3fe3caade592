/** Defines the load balancer's role, which is its actor type, for real threads. It does its I/O through a TCP relay. */

import { openTcpRelay } from '../../src/platform/io/forwarding/tcp-relay.ts';
import { defineRole } from '../../src/runtime/actor/role.ts';
import { balancerActor } from './balancer.ts';

export const balancerRole = defineRole({
  name: 'balancer',
  actor: balancerActor,
  ports: { tcp: openTcpRelay },
});
