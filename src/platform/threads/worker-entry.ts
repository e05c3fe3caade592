/**
 * The entry point of all actor threads. It runs the bundle for the type of thread. If an earlier start has written a
 * code cache, the bundle does not have to be compiled. Compiling takes a third of the CPU time of a start.
 */

import { workerData } from 'node:worker_threads';
import { runBundle } from './bundle.ts';
import { offerCodeCache } from './code-cache.ts';
import type { ThreadStartup } from './thread-control.ts';

runBundle((workerData as ThreadStartup).bundle, offerCodeCache);
