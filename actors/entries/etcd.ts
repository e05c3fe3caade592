/** The thread that serves etcd's API for one master. */

import { makeConnectionsSafe } from '../../src/platform/io/safe-connections.ts';
import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { etcdRole } from '../etcd/main.ts';

// The gRPC library creates its own HTTP/2 server.
makeConnectionsSafe();
runWorker([etcdRole]);
