/** The entry point of the worker thread that runs the cluster's image registry. */

import { registryRole } from '../../src/additions/containers/registry/main.ts';
import { runWorker } from '../../src/platform/threads/worker-main.ts';

runWorker([registryRole]);
