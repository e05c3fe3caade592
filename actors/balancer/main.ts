/** The balancer role on a real thread: its relay is a TCP server. */

import { openTcpRelay } from '../../src/platform/io/forwarding/tcp-relay.ts';
import { defineRole } from '../../src/runtime/actor/role.ts';
import { balancerActor } from './balancer.ts';

export const balancerRole = defineRole({
  name: 'balancer',
  actor: balancerActor,
  ports: { tcp: openTcpRelay },
});
