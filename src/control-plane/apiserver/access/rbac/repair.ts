/**
 * Reconciles the default RBAC roles and bindings when an API server starts. If a user has removed a permission from a
 * default role, the role gets it back. Additional permissions stay. Objects with the annotation `autoupdate: "false"`
 * are not changed. Models kubernetes pkg/registry/rbac/reconciliation.
 */
import { equalJson } from '../../../../kubernetes/api/json/json.ts';
import type { Binding, ClusterRole, Role } from '../../../../kubernetes/kinds/role/strategy.ts';
import { rulesNotHeld } from './escalation.ts';

type Right = Role | ClusterRole | Binding;

const autoupdateAnnotation = 'rbac.authorization.kubernetes.io/autoupdate';

/**
 * Returns the repaired object. `anew`: the binding refers to another role and must be replaced, because roleRef cannot
 * be changed. Null: the object is complete. A controller maintains the rules of aggregated roles, so they are not
 * repaired here.
 */
export function repaired<T extends Right>(present: T, original: T): T | 'anew' | null {
  if (present.metadata.annotations?.[autoupdateAnnotation] === 'false') return null;
  const own =
    'roleRef' in original
      ? withSubjects(present as Binding, original)
      : withPermissions(present as ClusterRole, original);
  if (own === 'anew') return own;
  const labels = { ...original.metadata.labels, ...present.metadata.labels };
  const annotations = { ...original.metadata.annotations, ...present.metadata.annotations };
  const whole = { ...own, metadata: { ...present.metadata, labels, annotations } } as T;
  return equalJson(whole, present) ? null : whole;
}

function withPermissions(present: ClusterRole, original: ClusterRole): ClusterRole {
  const { aggregationRule, ...role } = present;
  if (original.aggregationRule === undefined) {
    // Remove the aggregationRule of a role that is no longer aggregated. Otherwise, the controller would remove these
    // rules again.
    const rules = role.rules ?? [];
    const wanted = original.rules ?? [];
    const missing = equalJson(rules, wanted) ? [] : rulesNotHeld(rules, wanted);
    return missing.length === 0 ? role : { ...role, rules: [...rules, ...missing] };
  }
  const selectors = aggregationRule?.clusterRoleSelectors ?? [];
  const lacking = withoutAll(original.aggregationRule.clusterRoleSelectors ?? [], selectors);
  return lacking.length === 0
    ? present
    : { ...role, aggregationRule: { clusterRoleSelectors: [...selectors, ...lacking] } };
}

function withSubjects(present: Binding, { roleRef, subjects = [] }: Binding): Binding | 'anew' {
  if (!equalJson(present.roleRef, roleRef)) return 'anew';
  const lacking = withoutAll(subjects, present.subjects ?? []);
  return lacking.length === 0 ? present : { ...present, subjects: [...(present.subjects ?? []), ...lacking] };
}

function withoutAll<T>(items: readonly T[], others: readonly T[]): readonly T[] {
  return items.filter((item) => !others.some((other) => equalJson(item, other)));
}
