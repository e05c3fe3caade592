/**
 * The entry point of the worker thread that runs one replica of the store, the cluster's built-in counterpart of etcd.
 */

import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { storeRole } from '../store/main.ts';

runWorker([storeRole]);
