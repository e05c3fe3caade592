/** Repairs the existing default roles and bindings once, when an API server starts; see rbac/repair.ts. */

import { isNotFound } from '../../../../kubernetes/api/status-errors.ts';
import type { ClusterRole } from '../../../../kubernetes/kinds/role/strategy.ts';
import type { Flow } from '../../../../runtime/actor/flow.ts';
import { repaired } from '../../access/rbac/repair.ts';
import { change } from '../../objects/changes/change.ts';
import { type Original, replace } from '../../objects/storage/ensure.ts';
import type { RequestEnvironment } from '../../requests/environment.ts';

export function* reconcileRbac(environment: RequestEnvironment, originals: readonly Original[]): Flow<void> {
  const { cache, catalog } = environment;
  for (const original of originals) {
    const served = catalog.mustServe({ group: original.group, version: 'v1', resource: original.resource });
    const wanted = original.object as ClusterRole;
    const { namespace = '', name = '' } = wanted.metadata;
    const present = cache.get(served.stored, namespace, name)?.object as ClusterRole | undefined;
    const next = present === undefined ? null : repaired(present, wanted);
    if (next === 'anew') yield* replace(environment, [original]);
    if (next === null || next === 'anew') continue;
    try {
      yield* change(environment, { served, namespace, name, fence: null, isDryRun: false }, (current) => {
        const object = repaired(current.decode() as ClusterRole, wanted);
        return object === null || object === 'anew' ? { type: 'keep' } : { type: 'write', object: object };
      });
    } catch (error: unknown) {
      // A user has deleted the role in the meantime. The next start creates it again.
      if (!isNotFound(error)) throw error;
    }
  }
}
