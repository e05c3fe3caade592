/** The entry point of the worker threads that run spawned actors, which are the actors that users write. */

import { threadExports } from '../../src/cluster/actor-api/thread-exports.ts';
import { provideExports } from '../../src/platform/io/user-modules/packages.ts';
import { makeConnectionsSafe } from '../../src/platform/nodejs/sockets/safe-connections.ts';
import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { role } from '../spawned/main.ts';

// Users' actors may open servers and connections of their own.
makeConnectionsSafe();
provideExports(threadExports);
runWorker([role]);
