/**
 * The entry point of the worker thread that runs a whole master whose data is in an external etcd. It is the same as
 * master.ts, with a connection to that etcd instead of a store replica.
 */

import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { apiServerRole } from '../apiserver/main.ts';
import { controllerRole, controllersRole } from '../controllers/main.ts';
import { etcdStoreRole } from '../etcd-store/main.ts';
import { gatewayRole } from '../gateway/main.ts';
import { schedulerRole } from '../scheduler/main.ts';

runWorker([etcdStoreRole, apiServerRole, gatewayRole, controllersRole, controllerRole, schedulerRole]);
