/** The registry role on a real thread. Its port is an HTTP server with a folder. */

import { defineRole } from '../../../runtime/actor/role.ts';
import { openBlobServer } from '../image-store/blob-server.ts';
import { registryMachine } from './step-machine.ts';

export const registryRole = defineRole({
  name: 'registry',
  machine: registryMachine,
  ports: { blobs: openBlobServer },
});
