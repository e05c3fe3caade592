/** The entry point of the worker thread that serves etcd's API for one master. */

import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { etcdRole } from '../etcd/main.ts';

runWorker([etcdRole]);
