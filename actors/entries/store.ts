/** The thread of one store replica. */

import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { storeRole } from '../store/main.ts';

runWorker([storeRole]);
