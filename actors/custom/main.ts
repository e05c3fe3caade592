/** The role of spawned actors on a worker thread, which loads their modules. */

import { customRole } from '../../src/cluster/actor-api/custom-role.ts';
import { openModules } from '../../src/platform/io/modules.ts';
import { actorScopes } from '../../src/platform/io/scopes/actor-scopes.ts';

export const spawnedRole = customRole(openModules, actorScopes());
