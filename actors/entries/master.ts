/**
 * The entry point of the worker thread that runs one master: its store replica and its API, and also its controllers
 * and scheduler unless they have their own thread.
 */

import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { apiServerRole } from '../apiserver/main.ts';
import { controllerRole, controllersRole } from '../controllers/main.ts';
import { gatewayRole } from '../gateway/main.ts';
import { schedulerRole } from '../scheduler/main.ts';
import { storeRole } from '../store/main.ts';

runWorker([storeRole, apiServerRole, gatewayRole, controllersRole, controllerRole, schedulerRole]);
