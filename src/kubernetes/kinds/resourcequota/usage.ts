/**
 * Computes the resources that an object uses, and which quotas apply to it. The API server uses this for new objects,
 * and the quota controller for all objects.
 * Models kubernetes pkg/quota/v1/evaluator/core.
 */

import type { WallMs } from '../../../base/brand.ts';
import { parseTimestamp } from '../../../base/time.ts';
import { formatGroupResource, type GroupResource } from '../../api/group-version.ts';
import type { AnyObject } from '../../api/object-meta.ts';
import { addQuantities, compareQuantities, formatQuantity, parseQuantity, type Quantity } from '../../api/quantity.ts';
import type { PersistentVolumeClaim } from '../persistentvolumeclaim/types.ts';
import { isTerminalPhase } from '../pod/phase.ts';
import { qosClassOf } from '../pod/qos.ts';
import { type Arithmetic, addNeeds, hasOwnResources, neededAtOnce } from '../pod/requests.ts';
import type { Container, Pod, PodSpec } from '../pod/types.ts';
import type { ResourceList } from '../resource-list.ts';
import type { ResourceClaim } from '../resourceclaim/types.ts';
import type { Service } from '../service/types.ts';
import { deviceUsageOf } from './device-usage.ts';
import type { ResourceQuota, ScopeRequirement } from './types.ts';

export type Amounts = ReadonlyMap<string, Quantity>;

const arithmetic: Arithmetic<Quantity> = {
  add: addQuantities,
  isMore: (left, right) => compareQuantities(left, right) > 0,
};
const one: Quantity = { nanos: 1_000_000_000n, format: 'decimal' };
/** Resources whose objects a quota can also limit by their plain name, without `count/`. */
const countedByName: ReadonlySet<string> = new Set([
  'pods',
  'services',
  'secrets',
  'configmaps',
  'persistentvolumeclaims',
  'replicationcontrollers',
  'resourcequotas',
]);
/** Resources whose plain name in a quota means the requests of pods. */
const bareNames: ReadonlySet<string> = new Set(['cpu', 'memory', 'ephemeral-storage']);
const mandatory = ['cpu', 'memory', 'requests.cpu', 'requests.memory', 'limits.cpu', 'limits.memory'] as const;

function whole(count: number): Quantity {
  return { nanos: BigInt(count) * one.nanos, format: 'decimal' };
}

/** Returns all resources that an object uses, independent of any quota. */
function usageOf(resource: GroupResource, object: AnyObject, nowMs: WallMs): Amounts {
  const usage = new Map<string, Quantity>([[`count/${formatGroupResource(resource)}`, one]]);
  if (resource.group === 'resource.k8s.io' && resource.resource === 'resourceclaims') {
    for (const [name, count] of deviceUsageOf(object as ResourceClaim)) usage.set(name, whole(count));
  }
  if (resource.group !== '') return usage;
  if (resource.resource === 'pods') {
    const pod = object as Pod;
    if (isEnded(pod, nowMs)) return usage;
    for (const [name, amount] of podUsage(pod)) usage.set(name, amount);
  }
  if (countedByName.has(resource.resource)) usage.set(resource.resource, one);
  if (resource.resource === 'services') addService(usage, object as Service);
  if (resource.resource === 'persistentvolumeclaims') addClaim(usage, object as PersistentVolumeClaim);
  return usage;
}

/** Returns the part of an object's usage that a quota limits. It is empty if the quota does not apply to the object. */
export function chargeOf(quota: ResourceQuota, resource: GroupResource, object: AnyObject, nowMs: WallMs): Amounts {
  if (!isInScope(quota, resource, object)) return new Map();
  const hard = quota.spec?.hard ?? {};
  return new Map([...usageOf(resource, object, nowMs)].filter(([name]) => Object.hasOwn(hard, name)));
}

export function addUsage(target: Map<string, Quantity>, usage: Amounts): void {
  addNeeds(target, usage, arithmetic);
}

/**
 * Returns the resources that the quota limits and containers of the pod do not set, as text for an error message.
 * Returns an empty string if there are none.
 */
export function unnamedBy(quota: ResourceQuota, pod: Pod): string {
  if (!isInScope(quota, { group: '', resource: 'pods' }, pod)) return '';
  // With pod-level resources, containers do not have to set their own.
  if (hasOwnResources(pod.spec)) return '';
  const hard = quota.spec?.hard ?? {};
  const required = mandatory.filter((name) => Object.hasOwn(hard, name)).sort();
  const containers = [...(pod.spec.initContainers ?? []), ...pod.spec.containers];
  const texts = required.flatMap((name) => {
    const without = containers.filter((container) => !containerUsage(container).has(name)).map((each) => each.name);
    return without.length === 0 ? [] : `${name} for: ${without.sort().join(',')}`;
  });
  return texts.join('; ');
}

export function amountsOf(list: ResourceList = {}): Map<string, Quantity> {
  const amounts = new Map<string, Quantity>();
  for (const [name, text] of Object.entries(list)) {
    const quantity = parseQuantity(text);
    if (quantity !== undefined) amounts.set(name, quantity);
  }
  return amounts;
}

export function listOf(amounts: Amounts): ResourceList {
  return Object.fromEntries([...amounts].map(([name, amount]) => [name, formatQuantity(amount)]));
}

function isEnded({ status, metadata }: Pod, nowMs: WallMs): boolean {
  if (isTerminalPhase(status?.phase)) return true;
  // The node has not confirmed the end of the pod for another grace period, for example because the node is lost.
  const { deletionTimestamp, deletionGracePeriodSeconds } = metadata;
  if (deletionTimestamp === undefined || deletionGracePeriodSeconds === undefined) return false;
  return (parseTimestamp(deletionTimestamp) ?? nowMs) + Number(deletionGracePeriodSeconds) * 1_000 < nowMs;
}

/** Returns the requests and limits of a pod: `requests.cpu`, `limits.memory`, and plain names for requests. */
export function podUsage({ spec }: Pod): Amounts {
  const total = atOnce(spec, containerUsage);
  for (const [name, amount] of usageOfLists(spec.resources?.requests, spec.resources?.limits)) total.set(name, amount);
  const overhead = usageOfLists(spec.overhead, spec.overhead);
  // The overhead is only added to limits that exist. Otherwise it would become the limit of a pod without one.
  addUsage(total, new Map([...overhead].filter(([name]) => !name.startsWith('limits.') || total.has(name))));
  return total;
}

/** Returns the maximum that the containers use at the same time. */
export function atOnce(spec: PodSpec, usageOf: (container: Container) => Amounts): Map<string, Quantity> {
  return neededAtOnce(spec, (container) => new Map(usageOf(container)), arithmetic);
}

function containerUsage({ resources }: Container): Amounts {
  return usageOfLists(resources?.requests, resources?.limits);
}

function usageOfLists(requests: ResourceList | undefined, limits: ResourceList | undefined): Amounts {
  const usage = new Map<string, Quantity>();
  for (const [name, amount] of amountsOf(requests)) {
    usage.set(`requests.${name}`, amount);
    if (bareNames.has(name) || name.startsWith('hugepages-')) usage.set(name, amount);
  }
  for (const [name, amount] of amountsOf(limits)) usage.set(`limits.${name}`, amount);
  return usage;
}

function addService(usage: Map<string, Quantity>, { spec }: Service): void {
  const ports = (spec?.ports ?? []).length;
  const portsAmount = whole(ports);
  if (spec?.type === 'NodePort') usage.set('services.nodeports', portsAmount);
  if (spec?.type !== 'LoadBalancer') return;
  usage.set('services.loadbalancers', one);
  const { allocateLoadBalancerNodePorts = true } = spec as { readonly allocateLoadBalancerNodePorts?: boolean };
  if (allocateLoadBalancerNodePorts) usage.set('services.nodeports', portsAmount);
}

function addClaim(usage: Map<string, Quantity>, { spec }: PersistentVolumeClaim): void {
  const storage = parseQuantity(spec?.resources?.requests?.['storage'] ?? '');
  const ofClass =
    (spec?.storageClassName ?? '') === '' ? null : `${spec.storageClassName}.storageclass.storage.k8s.io/`;
  if (ofClass !== null) usage.set(`${ofClass}persistentvolumeclaims`, one);
  if (storage === undefined) return;
  usage.set('requests.storage', storage);
  if (ofClass !== null) usage.set(`${ofClass}requests.storage`, storage);
}

/** Returns whether a quota applies to an object. A quota with scopes only applies to pods. */
function isInScope({ spec = {} }: ResourceQuota, { group, resource }: GroupResource, object: AnyObject): boolean {
  const requirements: readonly ScopeRequirement[] = [
    ...(spec.scopes ?? []).map((scopeName) => ({ scopeName, operator: 'Exists' })),
    ...(spec.scopeSelector?.matchExpressions ?? []),
  ];
  if (requirements.length === 0) return true;
  if (group !== '' || resource !== 'pods') return false;
  return requirements.every((requirement) => meets(object as Pod, requirement));
}

function meets(pod: Pod, { scopeName, operator, values = [] }: ScopeRequirement): boolean {
  const { spec } = pod;
  switch (scopeName) {
    case 'Terminating':
      return spec.activeDeadlineSeconds !== undefined;
    case 'NotTerminating':
      return spec.activeDeadlineSeconds === undefined;
    case 'BestEffort':
      return qosClassOf(pod) === 'BestEffort';
    case 'NotBestEffort':
      return qosClassOf(pod) !== 'BestEffort';
    case 'PriorityClass':
      return meetsClass((spec as { readonly priorityClassName?: string }).priorityClassName ?? '', operator, values);
    case 'CrossNamespacePodAffinity':
      return crossesNamespaces(pod);
    default:
      return false;
  }
}

function meetsClass(name: string, operator: string, values: readonly string[]): boolean {
  switch (operator) {
    case 'In':
      return values.includes(name);
    case 'NotIn':
      return name !== '' && !values.includes(name);
    case 'DoesNotExist':
      return name === '';
    default:
      return name !== '';
  }
}

function crossesNamespaces({ spec }: Pod): boolean {
  const { podAffinity = {}, podAntiAffinity = {} } = spec.affinity ?? {};
  const terms = [podAffinity, podAntiAffinity].flatMap((affinity) => [
    ...(affinity.requiredDuringSchedulingIgnoredDuringExecution ?? []),
    ...(affinity.preferredDuringSchedulingIgnoredDuringExecution ?? []).map(({ podAffinityTerm }) => podAffinityTerm),
  ]);
  return terms.some(
    ({ namespaces = [], namespaceSelector }) => namespaces.length > 0 || namespaceSelector !== undefined,
  );
}
