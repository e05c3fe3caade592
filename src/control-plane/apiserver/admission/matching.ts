/**
 * Decides whether a webhook or a policy applies to a request, and in which version it sees the object. Models apiserver
 * pkg/admission/plugin/policy/matching and pkg/admission/plugin/webhook/predicates.
 */

import type { GroupVersionKind } from '../../../kubernetes/api/group-version.ts';
import { cloneJson } from '../../../kubernetes/api/json/json.ts';
import { type AnyObject, labelsOf } from '../../../kubernetes/api/object-meta.ts';
import { compileLabelSelector, matchesLabels } from '../../../kubernetes/api/selectors/label-selector.ts';
import { notFound } from '../../../kubernetes/api/status-errors.ts';
import type { MatchResources, RuleWithOperations } from '../../../kubernetes/kinds/admissionpolicy/match-types.ts';
import { subresourceOf } from '../../../kubernetes/kinds/registry.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import { relabelled } from '../objects/catalog/conversion.ts';
import { readThrough } from '../objects/storage/read-through.ts';
import type { ServedResource } from '../objects/storage/stored-resource.ts';
import type { AdmissionAttributes } from './attributes.ts';
import type { AdmissionEnvironment } from './environment.ts';

/** The version in which a webhook or policy sees a request. */
export interface Match {
  readonly served: ServedResource;
  readonly kind: GroupVersionKind;
}

const namespaces = { group: '', version: 'v1', resource: 'namespaces' };

/**
 * Returns the version in which a webhook or policy sees a request, or null if its rules do not match. Without
 * `resourceRules`, all requests match. Throws StatusError NotFound if a namespace selector has to be evaluated and the
 * namespace does not exist.
 */
export function* matchOf(
  environment: AdmissionEnvironment,
  attributes: AdmissionAttributes,
  criteria: MatchResources,
): Flow<Match | null> {
  if (!selectsObject(criteria, attributes)) return null;
  const { matchPolicy, resourceRules = [], excludeResourceRules = [] } = criteria;
  if (matchOfRules(environment, attributes, excludeResourceRules, matchPolicy) !== null) return null;
  const match =
    resourceRules.length === 0
      ? { served: attributes.served, kind: attributes.kind }
      : matchOfRules(environment, attributes, resourceRules, matchPolicy);
  if (match === null || !(yield* selectsNamespace(environment, criteria, attributes))) return null;
  return match;
}

/** Returns the new and the old object in the version of a match. Does not change the objects in the attributes. */
export function objectsFor(
  match: Match,
  { served, object, oldObject, kind }: AdmissionAttributes,
): Pick<AdmissionAttributes, 'object' | 'oldObject'> {
  const isOther = match.served !== served && kind.kind === served.info.kind;
  const shown = (each: AnyObject | null): AnyObject | null =>
    each === null || !isOther ? each : relabelled(served, cloneJson(each), match.served);
  return { object: shown(object), oldObject: shown(oldObject) };
}

function matchOfRules(
  { catalog }: AdmissionEnvironment,
  attributes: AdmissionAttributes,
  rules: readonly RuleWithOperations[],
  policy: MatchResources['matchPolicy'],
): Match | null {
  const { served, subresource, kind } = attributes;
  if (rules.some((rule) => matchesRule(rule, attributes, served))) return { served, kind };
  if (policy === 'Exact' || rules.length === 0) return null;
  const equivalents = catalog.versionsOf(served.stored).filter((other) => other !== served);
  for (const rule of rules) {
    const found = equivalents.find((other) => matchesRule(rule, attributes, other));
    if (found === undefined) continue;
    const own = subresource === '' ? undefined : subresourceOf(found.info, subresource);
    return { served: found, kind: own?.kind ?? found.info };
  }
  return null;
}

function matchesRule(rule: RuleWithOperations, attributes: AdmissionAttributes, { info }: ServedResource): boolean {
  const { operation, subresource, name } = attributes;
  const { operations = [], apiGroups = [], apiVersions = [], resources = [], resourceNames = [] } = rule;
  return (
    includes(operations, operation) &&
    includes(apiGroups, info.group) &&
    includes(apiVersions, info.version) &&
    resources.some((each) => matchesResource(each, info.resource, subresource)) &&
    matchesScope(rule, info.isNamespaced) &&
    (resourceNames.length === 0 || resourceNames.includes(name))
  );
}

function includes(wanted: readonly string[], actual: string): boolean {
  return wanted.includes('*') || wanted.includes(actual);
}

/**
 * Returns whether a resource of a rule matches. `pods` matches the resource without its subresources, `pods/*` the
 * resource and all its subresources. `*` matches all resources without their subresources, and a star in front of
 * `/scale` matches the subresource `scale` of all resources.
 */
function matchesResource(wanted: string, resource: string, subresource: string): boolean {
  const [name = '', part = ''] = wanted.split('/');
  return (name === '*' || name === resource) && (part === '*' || part === subresource);
}

function matchesScope({ scope = '*' }: RuleWithOperations, isNamespaced: boolean): boolean {
  return scope === '*' || (scope === 'Namespaced') === isNamespaced;
}

/**
 * Returns whether the object selector matches the new or the old object. Objects without labels match only an empty
 * selector.
 */
function selectsObject({ objectSelector }: MatchResources, { object, oldObject }: AdmissionAttributes): boolean {
  if (objectSelector === undefined) return true;
  const selector = compileLabelSelector(objectSelector);
  if (selector.requirements.length === 0) return true;
  return [object, oldObject].some(
    (each) => each?.metadata !== undefined && each.metadata !== null && matchesLabels(selector, labelsOf(each)),
  );
}

/** Returns whether the namespace selector matches. Objects without a namespace always match. */
function* selectsNamespace(
  environment: AdmissionEnvironment,
  { namespaceSelector }: MatchResources,
  attributes: AdmissionAttributes,
): Flow<boolean> {
  const { namespace, served, subresource, operation, object } = attributes;
  const isNamespace = served.info.group === '' && served.info.resource === namespaces.resource;
  if (namespaceSelector === undefined || (namespace === '' && !isNamespace)) return true;
  const selector = compileLabelSelector(namespaceSelector);
  if (selector.requirements.length === 0) return true;
  const isWritten = isNamespace && subresource === '' && (operation === 'CREATE' || operation === 'UPDATE');
  // A write of the namespace itself is matched by its new labels, which only the request contains.
  const found = isWritten ? object : yield* readThrough(environment, namespaces, '', namespace);
  if (found === undefined || found === null) throw notFound(namespaces, namespace);
  return matchesLabels(selector, labelsOf(found));
}
