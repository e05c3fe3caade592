/** The registry role on a real thread. Its port is an HTTP server with a folder. */

import { openBlobServer } from '../../src/platform/io/images/blob-server.ts';
import { defineRole } from '../../src/runtime/actor/role.ts';
import { registryMachine } from './step-machine.ts';

export const registryRole = defineRole({
  name: 'registry',
  machine: registryMachine,
  ports: { blobs: openBlobServer },
});
