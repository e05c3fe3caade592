/**
 * Loads the code of the built-in actors for a simulated cluster, from the same bundled files that worker threads run. A
 * role is a type of actor, and `bugs` are known bugs that the lab can switch on to check that it finds them.
 */

import type { BugName, switchBugs } from '../../base/bugs.ts';
import type { SimulatedRoles } from '../../kubernetes/simulated-ports/simulated-roles.ts';
import { runBundle } from '../threads/bundle.ts';
import { offerSimulationCache } from '../threads/code-cache.ts';

interface SimulationBundle {
  readonly simulatedRoles: SimulatedRoles;
  readonly switchBugs: typeof switchBugs;
}

/** Each set of bugs has a copy of the code, so that clusters with different bugs can exist at the same time. */
const rolesByBugs = new Map<string, SimulatedRoles>();

/** Makes clusters without bugs use `roles` instead of the bundle's code, until the returned function is called. */
export function replaceSimulatedRoles(roles: SimulatedRoles): () => void {
  rolesByBugs.set('', roles);
  return () => void rolesByBugs.delete('');
}

export function loadSimulatedRoles(bugs: readonly BugName[]): SimulatedRoles {
  const key = bugs.toSorted().join();
  const roles = rolesByBugs.get(key) ?? rolesWith(bugs);
  rolesByBugs.set(key, roles);
  return roles;
}

function rolesWith(bugs: readonly BugName[]): SimulatedRoles {
  const bundle = runBundle('simulation', offerSimulationCache) as SimulationBundle;
  bundle.switchBugs(bugs);
  return bundle.simulatedRoles;
}
