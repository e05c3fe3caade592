/** The thread of one node: kubelet, container runtime and proxy. */

import { nodeAdditions } from '../../src/additions/node.ts';
import { openPrograms } from '../../src/platform/io/runtimes/programs.ts';
import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { kubeletRole, nodeRuntimeRole } from '../kubelet/main.ts';
import { proxyRole } from '../proxy/main.ts';

runWorker([kubeletRole, nodeRuntimeRole(nodeAdditions, openPrograms), proxyRole]);
