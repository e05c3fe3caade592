/** The entry point of the worker thread that runs one master's controllers and scheduler. */

import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { controllerRole, controllersRole } from '../controllers/main.ts';
import { schedulerRole } from '../scheduler/main.ts';

runWorker([controllersRole, controllerRole, schedulerRole]);
