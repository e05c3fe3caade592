/**
 * Copies the rules of ClusterRoles into those that aggregate them by label. Keys are aggregating roles.
 * Models kubernetes pkg/controller/clusterroleaggregation.
 */
import { equalSemantic, sortedJson } from '../../../kubernetes/api/json/json.ts';
import { labelsOf, nameOf, objectKey } from '../../../kubernetes/api/object-meta.ts';
import { compileLabelSelector, matchesLabels } from '../../../kubernetes/api/selectors/label-selector.ts';
import { type ClusterRole, type PolicyRule, rbacGroup } from '../../../kubernetes/kinds/role/strategy.ts';
import type { Cache, Caches, Controller } from '../controller.ts';
import { nothingToDo, type Plan, plan, update } from '../plan.ts';

export interface AggregationKinds {
  readonly roles: ClusterRole;
}

export interface AggregationObserved {
  readonly role: ClusterRole;
  /** The roles that its rules come from, in their order. */
  readonly selected: readonly ClusterRole[];
}

const clusterRoleResource = { group: rbacGroup, version: 'v1', resource: 'clusterroles' };

export const clusterRoleAggregationController: Controller<AggregationKinds, AggregationObserved> = {
  name: 'clusterrole-aggregation-controller',
  watches: { roles: { resource: clusterRoleResource, output: 'object', indexes: {} } },
  remember: () => null,
  // Any changed role may be, or have been, selected by one of the few aggregating roles.
  keys: (_change, { roles }) => [...roles.values()].filter(isAggregating).map(objectKey),
  observe: observeAggregation,
  reconcile: reconcileAggregation,
};

function isAggregating({ aggregationRule }: ClusterRole): boolean {
  return aggregationRule !== undefined;
}

function observeAggregation(key: string, { roles }: Caches<AggregationKinds>): AggregationObserved | null {
  const role = roles.get(key);
  return role === undefined || !isAggregating(role)
    ? null
    : { role, selected: sourcesOf(role, roles, new Set([role])) };
}

/**
 * Returns the selected roles, with each aggregating one replaced by its own sources. If its stored rules were copied
 * instead, two roles that select each other could swap their rules for ever.
 */
function sourcesOf(role: ClusterRole, roles: Cache<ClusterRole>, visited: Set<ClusterRole>): readonly ClusterRole[] {
  return selectedBy(role, roles).flatMap((each) => {
    if (visited.has(each)) return [];
    visited.add(each);
    return isAggregating(each) ? sourcesOf(each, roles, visited) : [each];
  });
}

function selectedBy(role: ClusterRole, roles: Cache<ClusterRole>): readonly ClusterRole[] {
  const selectors = (role.aggregationRule?.clusterRoleSelectors ?? []).map(compileLabelSelector);
  return [...roles.values()]
    .filter((each) => selectors.some((selector) => matchesLabels(selector, labelsOf(each))))
    .sort((left, right) => (nameOf(left) < nameOf(right) ? -1 : 1));
}

/** Collects each rule once, in the order of the roles. */
function reconcileAggregation({ role, selected }: AggregationObserved): Plan {
  const rules = new Map<string, PolicyRule>();
  for (const each of selected) for (const rule of each.rules ?? []) rules.set(sortedJson(rule), rule);
  const wanted = [...rules.values()];
  if (equalSemantic(role.rules ?? [], wanted)) return nothingToDo;
  return plan([[update(clusterRoleResource, { ...role, rules: wanted } as ClusterRole)]]);
}
