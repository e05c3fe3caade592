/** The thread that connects one master with the etcd that has the data of the cluster. */

import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { etcdStoreRole } from '../etcd-store/main.ts';

runWorker([etcdStoreRole]);
