/** The gateway on a real thread, with an HTTPS server as its listener. */

import { openHttpsListener } from '../../src/platform/io/http/https-listener.ts';
import { defineRole } from '../../src/runtime/actor/role.ts';
import { gatewayMachine } from './step-machine.ts';

export const gatewayRole = defineRole({
  name: 'gateway',
  machine: gatewayMachine,
  ports: { http: openHttpsListener },
});
