/** The thread of one node: kubelet, container runtime and proxy. */

import { runWorker } from '../../src/platform/threads/worker-main.ts';
import { kubeletRole, nodeRuntimeRole } from '../kubelet/main.ts';
import { proxyRole } from '../proxy/main.ts';

runWorker([kubeletRole, nodeRuntimeRole, proxyRole]);
