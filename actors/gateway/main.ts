/** Defines the role (the actor type) of the gateway, which serves HTTPS for an API server, for real threads. */

import { openHttpsListener } from '../../src/platform/io/http/https-listener.ts';
import { defineRole } from '../../src/runtime/actor/role.ts';
import { gatewayMachine } from './step-machine.ts';

export const gatewayRole = defineRole({
  name: 'gateway',
  machine: gatewayMachine,
  ports: { http: openHttpsListener },
});
