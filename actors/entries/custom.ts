/** The thread of a custom actor. */

import { makeConnectionsSafe } from '../../src/platform/io/safe-connections.ts';
import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { customRole } from '../custom/main.ts';

// The module of the actor may have servers and connections.
makeConnectionsSafe();
runWorker([customRole]);
