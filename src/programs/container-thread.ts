/** The thread of one container of the runtime `worker`. */
import { makeConnectionsSafe } from '../platform/io/safe-connections.ts';
import { runContainer } from './stand-ins/container-main.ts';

makeConnectionsSafe();
runContainer();
