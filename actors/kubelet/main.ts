/**
 * Defines the roles (the actor types) of the kubelet and the container runtime. The kubelet does no I/O of its own. The
 * runtime can have a port through which it runs real programs.
 */

import type { ProgramsArgs, ProgramsEvent } from '../../src/kubernetes/ports/programs-port.ts';
import type { NodeAdditions } from '../../src/node/containers/node-additions.ts';
import type { OpenPort } from '../../src/runtime/actor/port.ts';
import { defineRole, type Role } from '../../src/runtime/actor/role.ts';
import { kubeletActor } from './kubelet.ts';
import { nodeRuntimeMachine } from './node-runtime.ts';

export const kubeletRole = defineRole({ name: 'kubelet', actor: kubeletActor });

export function nodeRuntimeRole(
  additions: NodeAdditions,
  programs?: OpenPort<ProgramsEvent, ProgramsArgs | null>,
): Role {
  const machine = nodeRuntimeMachine(additions);
  return defineRole({ name: 'runtime', machine, ...(programs && { ports: { programs } }) });
}
