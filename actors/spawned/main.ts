/**
 * Defines the role (the actor type) with which a worker thread loads and runs spawned actors, which are the actors that
 * users write.
 */

import { openClusterAccess } from '../../src/cluster/actor-api/cluster-access.ts';
import { openModules } from '../../src/platform/io/user-modules/modules.ts';
import { threadScopes } from '../../src/platform/nodejs/scopes/thread-scopes.ts';
import { spawnedRole } from '../../src/runtime/spawned/spawned-role.ts';

export const role = spawnedRole(openModules, threadScopes(), openClusterAccess);
