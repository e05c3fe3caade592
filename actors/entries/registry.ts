/** The thread of the registry. */

import { registryRole } from '../../src/additions/containers/registry/main.ts';
import { runWorker } from '../../src/platform/threads/worker-main.ts';

runWorker([registryRole]);
