/** The role of spawned actors on a worker thread, which loads their modules. */

import { hostActor } from '../../src/cluster/actor-api/host-actor.ts';
import { openModules } from '../../src/platform/io/modules.ts';
import { defineRole } from '../../src/runtime/actor/role.ts';

export const customRole = defineRole({ name: 'custom', actor: hostActor, ports: { modules: openModules } });
