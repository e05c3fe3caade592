/**
 * Defines the roles (the actor types) of the Service proxy, the tunnel between machines and the ingress controller for
 * real threads.
 */

import { openDialer } from '../../src/platform/io/forwarding/dialer.ts';
import { openForwarder } from '../../src/platform/io/forwarding/forwarder.ts';
import { openTunnel } from '../../src/platform/io/forwarding/tunnel.ts';
import { openIngressServer } from '../../src/platform/io/http/ingress-server.ts';
import { defineRole } from '../../src/runtime/actor/role.ts';
import { ingressActor } from './ingress.ts';
import { proxyActor } from './proxy.ts';
import { tunnelMachine } from './tunnel.ts';

export const proxyRole = defineRole({
  name: 'proxy',
  actor: proxyActor,
  ports: { forward: openForwarder, dialer: openDialer },
});
export const tunnelRole = defineRole({ name: 'tunnel', machine: tunnelMachine, ports: { tunnel: openTunnel } });
export const ingressRole = defineRole({ name: 'ingress', actor: ingressActor, ports: { ingress: openIngressServer } });
