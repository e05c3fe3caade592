/** The entry point of the worker thread that connects one master to the external etcd with the cluster's data. */

import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { etcdStoreRole } from '../etcd-store/main.ts';

runWorker([etcdStoreRole]);
