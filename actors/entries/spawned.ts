/** The entry point of the worker threads that run spawned actors, which are the actors that users write. */

import { threadExports } from '../../src/cluster/actor-api/thread-exports.ts';
import { provideExports } from '../../src/platform/io/user-modules/packages.ts';
import { makeConnectionsSafe } from '../../src/platform/nodejs/sockets/safe-connections.ts';
import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { role } from '../spawned/main.ts';

// Users' actors may open sockets, which must not abort the process or keep this thread alive when it is killed.
makeConnectionsSafe();
// Their imports from `threemaster` get the exports that are already loaded, instead of a second copy of the library.
provideExports(threadExports);
// A role tells the thread's host how to create one kind of actor.
runWorker([role]);
