/** The thread of the registry. */

import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { registryRole } from '../registry/main.ts';

runWorker([registryRole]);
