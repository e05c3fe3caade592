/** The entry point of the worker thread that runs one master as master.ts does, and also serves etcd's API. */

import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { apiServerRole } from '../apiserver/main.ts';
import { controllerRole, controllersRole } from '../controllers/main.ts';
import { etcdRole } from '../etcd/main.ts';
import { gatewayRole } from '../gateway/main.ts';
import { schedulerRole } from '../scheduler/main.ts';
import { storeRole } from '../store/main.ts';

runWorker([storeRole, etcdRole, apiServerRole, gatewayRole, controllersRole, controllerRole, schedulerRole]);
