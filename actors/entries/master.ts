/** The thread of one master with its store and its API, and with its controllers and scheduler if they have none. */

import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { apiServerRole } from '../apiserver/main.ts';
import { controllerRole, controllersRole } from '../controllers/main.ts';
import { gatewayRole } from '../gateway/main.ts';
import { schedulerRole } from '../scheduler/main.ts';
import { storeRole } from '../store/main.ts';

runWorker([storeRole, apiServerRole, gatewayRole, controllersRole, controllerRole, schedulerRole]);
