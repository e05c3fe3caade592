/** The role of spawned actors on a worker thread, which loads their modules. */

import { openClusterAccess } from '../../src/cluster/actor-api/cluster-access.ts';
import { openModules } from '../../src/platform/io/user-modules/modules.ts';
import { threadScopes } from '../../src/platform/nodejs/scopes/thread-scopes.ts';
import { spawnedRole } from '../../src/runtime/spawned/spawned-role.ts';

export const role = spawnedRole(openModules, threadScopes(), openClusterAccess);
