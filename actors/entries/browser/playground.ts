/** The entry point of the Web Worker in which the playground page runs its simulated cluster. */
import { expose, proxy } from 'comlink';
import type { PlaygroundWorker } from '../../../src/additions/pages/playground/core/remote.ts';
import { Playground } from '../../../src/additions/pages/playground/playground.ts';
import { realTime } from '../../../src/waiting/deadline.ts';
import { Cluster } from './library.ts';

const open: PlaygroundWorker<Promise<unknown>> = async (run, onState, onFailure) =>
  proxy(await Playground.open(run, { start: Cluster.start, clock: realTime, onState, onFailure }));

expose(open);
