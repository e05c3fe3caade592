/** The entry point of the worker thread that runs nodes, each with its kubelet, container runtime and proxy. */

import { openPrograms } from '../../src/additions/containers/port/programs.ts';
import { nodeAdditions } from '../../src/additions/node.ts';
import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { kubeletRole, nodeRuntimeRole } from '../kubelet/main.ts';
import { proxyRole } from '../proxy/main.ts';

runWorker([kubeletRole, nodeRuntimeRole(nodeAdditions, openPrograms), proxyRole]);
