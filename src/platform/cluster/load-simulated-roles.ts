/** Loads the code of simulated actors, from the same files that worker threads run. */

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

/** Gives clusters without bugs other code than that of the bundle, until the returned function is called. */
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
