/**
 * The entry point of the actor that is the cluster's built-in image registry. It combines the actor's pure step machine
 * with its port, which does the I/O: an HTTP server and a folder for the blobs.
 */

import { defineRole } from '../../../runtime/actor/role.ts';
import { openBlobServer } from '../image-store/blob-server.ts';
import { registryMachine } from './step-machine.ts';

export const registryRole = defineRole({
  name: 'registry',
  machine: registryMachine,
  ports: { blobs: openBlobServer },
});
