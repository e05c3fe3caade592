/** Runs first in each thread that the module of a container starts. */
import { joinPod } from './threads/pod-thread.ts';

joinPod();
