/**
 * Enforces the Pod Security Standard that the labels of a namespace name. Warns about workloads whose pods would
 * violate it. Models k8s.io/pod-security-admission admission/admission.go.
 */

import { equalJson, type Json } from '../../../kubernetes/api/json/json.ts';
import { type AnyObject, labelsOf, nameOf, type StringMap } from '../../../kubernetes/api/object-meta.ts';
import { forbidden, invalidObject } from '../../../kubernetes/api/status-errors.ts';
import { findCondition } from '../../../kubernetes/kinds/condition.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { Container, Pod } from '../../../kubernetes/kinds/pod/types.ts';
import { outerHandlers } from '../../../kubernetes/kinds/podsecurity/baseline.ts';
import {
  formatStandard,
  type SecurityStandard,
  securityLevels,
  securityPolicyOf,
  securityPrefix,
} from '../../../kubernetes/kinds/podsecurity/policy.ts';
import { formatViolations, type PodLike, violationsOf } from '../../../kubernetes/kinds/podsecurity/violations.ts';
import type { RuntimeClass } from '../../../kubernetes/kinds/runtimeclass/strategy.ts';
import type { Flow } from '../../../runtime/actor/flow.ts';
import { isAdmissionOn } from '../objects/flag-settings.ts';
import { readThrough } from '../objects/storage/read-through.ts';
import type { AdmissionAttributes } from './attributes.ts';
import type { AdmissionEnvironment } from './environment.ts';
import { refusedName } from './refused-name.ts';

const namespaces = { group: '', version: 'v1', resource: 'namespaces' };
const pods = { group: '', version: 'v1', resource: 'pods' };
const nodes = { group: '', version: 'v1', resource: 'nodes' };
const classes = { group: 'node.k8s.io', version: 'v1', resource: 'runtimeclasses' };
/** The paths of the pod templates in workloads. */
const templates: Readonly<Record<string, readonly string[]>> = {
  podtemplates: ['template'],
  replicationcontrollers: ['spec', 'template'],
  replicasets: ['spec', 'template'],
  deployments: ['spec', 'template'],
  daemonsets: ['spec', 'template'],
  statefulsets: ['spec', 'template'],
  jobs: ['spec', 'template'],
  cronjobs: ['spec', 'jobTemplate', 'spec', 'template'],
};
const workloadGroups: ReadonlySet<string> = new Set(['', 'apps', 'batch']);
/** Subresources of pods that change no field that a standard checks. */
const idle: ReadonlySet<string> = new Set(['binding', 'eviction', 'status']);
/** If the labels of a namespace change, at most this number of its pods is checked. */
const podsMax = 3_000;

/** Returns whether Pod Security checks writes of a resource or its subresource. */
export function isSecured({ info }: AdmissionAttributes['served'], subresource: string): boolean {
  if (info.group === '' && info.resource === 'pods') return !idle.has(subresource);
  if (subresource !== '') return false;
  if (info.group === '' && info.resource === 'namespaces') return true;
  return workloadGroups.has(info.group) && Object.hasOwn(templates, info.resource);
}

/**
 * Throws StatusError Forbidden for a pod that violates the standard of its namespace, and Invalid for labels that name
 * an unknown standard.
 */
export function* admitSecurity(environment: AdmissionEnvironment, attributes: AdmissionAttributes): Flow<void> {
  const { served, operation, subresource, object } = attributes;
  const isWrite = operation === 'CREATE' || operation === 'UPDATE';
  if (object === null || !isWrite || !isSecured(served, subresource)) return;
  if (!isAdmissionOn(environment, 'PodSecurity')) return;
  const { resource } = served.info;
  if (resource === 'namespaces') return admitLabels(environment, attributes, object);
  const isPod = resource === 'pods';
  const labels = yield* labelsOfNamespace(environment, attributes.namespace);
  if (!Object.keys(labels).some((name) => name.startsWith(securityPrefix))) return;
  if (isPod && !isSignificant(object, attributes.oldObject)) return;
  const pod = isPod ? (object as PodLike) : templateOf(resource, object);
  if (pod?.spec === undefined) return;
  const { runtimeClassName: name = '' } = pod.spec;
  const runtime = name === '' ? undefined : yield* readThrough(environment, classes, '', name);
  const handler = outerHandlerOf(runtime);
  // A RuntimeClass that runs programs outside of containers is a violation only if the cluster has Linux containers as
  // an alternative. Otherwise the handler is not checked.
  judge(environment, attributes, labels, pod, handler !== '' && hasLinuxContainers(environment) ? handler : '');
}

/** Returns the handler of a RuntimeClass that runs programs outside of containers, or else an empty string. */
function outerHandlerOf(runtimeClass: AnyObject | undefined): string {
  const { handler = '' } = (runtimeClass ?? {}) as Partial<RuntimeClass>;
  return outerHandlers.has(handler) ? handler : '';
}

/**
 * Returns whether any node can run Linux containers. Nodes on other machines may be able to even if this machine is
 * not, and report it in the node condition `LinuxContainers`.
 */
function hasLinuxContainers({ settings, cache, catalog }: AdmissionEnvironment): boolean {
  if (settings.hasLinuxContainers === true) return true;
  return cache
    .entriesOf(catalog.mustServe(nodes).stored, '')
    .some(({ object }) => findCondition((object as Node).status?.conditions, 'LinuxContainers') !== undefined);
}

function* labelsOfNamespace(environment: AdmissionEnvironment, name: string): Flow<StringMap> {
  const { stored } = environment.catalog.mustServe(namespaces);
  const known = environment.cache.get(stored, '', name);
  if (known !== undefined) return known.facts.labels;
  const found = yield* readThrough(environment, namespaces, '', name);
  return found === undefined ? {} : labelsOf(found);
}

function judge(
  environment: AdmissionEnvironment,
  attributes: AdmissionAttributes,
  labels: StringMap,
  pod: PodLike,
  handler: string,
): void {
  const isPod = attributes.served.info.resource === 'pods';
  const { enforce, audit, warn } = securityPolicyOf(labels).policy;
  const wordsOf = (standard: SecurityStandard): string => {
    const violations = violationsOf(standard, pod, handler);
    return violations.length === 0
      ? ''
      : `violate PodSecurity "${formatStandard(standard)}": ${formatViolations(violations)}`;
  };
  const audited = wordsOf(audit);
  if (audited !== '') environment.auditNotes.add(attributes, `${securityPrefix}audit-violations`, `would ${audited}`);
  const refused = isPod ? wordsOf(enforce) : '';
  if (refused !== '') {
    const cause = refused.replace(/^violate/, 'violates');
    throw forbidden(attributes.served.info, refusedName(attributes), cause);
  }
  const warned = attributes.warnings === undefined ? '' : wordsOf(warn);
  if (warned !== '') attributes.warnings?.add(`would ${warned}`);
}

function templateOf(resource: string, object: AnyObject): PodLike | undefined {
  let holder: unknown = object;
  for (const name of templates[resource] ?? [])
    holder = (holder as Readonly<Record<string, unknown>> | undefined)?.[name];
  return holder as PodLike | undefined;
}

/**
 * Returns whether a change of a pod has to be checked. Other fields that a standard checks cannot be changed, so only
 * new images and new containers matter.
 */
function isSignificant(next: AnyObject, old: AnyObject | null): boolean {
  if (old === null) return true;
  const imagesOf = (object: AnyObject): Json => {
    const { containers, initContainers = [], ephemeralContainers = [] } = (object as Pod).spec;
    const all: readonly Container[] = [...initContainers, ...containers, ...ephemeralContainers];
    return all.map(({ name, image = '' }) => [name, image]);
  };
  return !equalJson(imagesOf(next), imagesOf(old));
}

/** Checks the labels of a namespace. Warns about existing pods that violate a stricter standard. */
function admitLabels(
  environment: AdmissionEnvironment,
  { served, oldObject, warnings }: AdmissionAttributes,
  object: AnyObject,
): void {
  const { policy, errors } = securityPolicyOf(labelsOf(object));
  const former = oldObject === null ? null : securityPolicyOf(labelsOf(oldObject));
  if (errors.length > 0 && (former === null || !equalJson(errors, former.errors))) {
    throw invalidObject(served.info, nameOf(object), errors);
  }
  const next = policy.enforce;
  const before = former?.policy.enforce;
  if (before === undefined || next.level === 'privileged') return;
  if (next.version === before.version && securityLevels.indexOf(next.level) <= securityLevels.indexOf(before.level))
    return;
  for (const text of existingViolations(environment, nameOf(object), next)) warnings?.add(text);
}

function existingViolations(
  environment: AdmissionEnvironment,
  namespace: string,
  standard: SecurityStandard,
): readonly string[] {
  const found = environment.cache.entriesOf(environment.catalog.mustServe(pods).stored, namespace);
  const checked = found.slice(0, podsMax);
  const { stored: runtimes } = environment.catalog.mustServe(classes);
  const isJudged = hasLinuxContainers(environment);
  const byReason = new Map<string, string[]>();
  for (const entry of checked) {
    const pod = entry.object as Pod;
    const { runtimeClassName: name = '' } = pod.spec;
    const runtime = name === '' ? undefined : environment.cache.get(runtimes, '', name)?.object;
    const violations = violationsOf(standard, pod, isJudged ? outerHandlerOf(runtime) : '');
    const reasons = violations.map(({ reason }) => reason).join(', ');
    if (reasons !== '') byReason.set(reasons, [...(byReason.get(reasons) ?? []), entry.name]);
  }
  const level = 'new PodSecurity enforce level';
  const words: string[] = [];
  if (checked.length < found.length) {
    words.push(`${level} only checked against the first ${checked.length} of ${found.length} existing pods`);
  }
  if (byReason.size > 0) {
    words.push(`existing pods in namespace "${namespace}" violate the ${level} "${formatStandard(standard)}"`);
  }
  return [...words, ...[...byReason].map(([reasons, names]) => `${namesOf(names)}: ${reasons}`).sort()];
}

function namesOf(names: readonly string[]): string {
  const [first = ''] = [...names].sort();
  const others = names.length - 1;
  return others === 0 ? first : `${first} (and ${others} other ${others === 1 ? 'pod' : 'pods'})`;
}
