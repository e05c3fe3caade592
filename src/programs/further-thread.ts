/** Runs first in each thread that the module of a container starts. */
import { joinPod } from '../platform/nodejs/worker-pods/pod-thread.ts';

joinPod();
