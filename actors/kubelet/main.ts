/** The two roles of a node. The kubelet needs no ports. The runtime has a port that runs real programs. */

import { openPrograms } from '../../src/platform/io/runtimes/programs.ts';
import { defineRole } from '../../src/runtime/actor/role.ts';
import { kubeletActor } from './kubelet.ts';
import { nodeRuntimeMachine } from './node-runtime.ts';

export const kubeletRole = defineRole({ name: 'kubelet', actor: kubeletActor });
export const nodeRuntimeRole = defineRole({
  name: 'runtime',
  machine: nodeRuntimeMachine,
  ports: { programs: openPrograms },
});
