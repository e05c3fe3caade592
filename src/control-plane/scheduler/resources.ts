/**
 * The resources that pods request and nodes offer, as numbers: CPU in thousandths, everything else in whole units. They
 * are parsed once for each pod and node.
 * Models kubernetes pkg/scheduler/framework/types.go Resource and component-helpers resource.PodRequests.
 */
import { equalJson } from '../../kubernetes/api/json/json.ts';
import { milliValueOf, parseQuantity, valueOf } from '../../kubernetes/api/quantity.ts';
import { findCondition } from '../../kubernetes/kinds/condition.ts';
import { type Arithmetic, neededByPod, raiseNeeds } from '../../kubernetes/kinds/pod/requests.ts';
import type { Container, ContainerStatus, Pod, PodSpec, PodStatus } from '../../kubernetes/kinds/pod/types.ts';
import type { ResourceList } from '../../kubernetes/kinds/resource-list.ts';

/** Amounts by the name of the resource. An absent resource has the amount 0. */
export type Amounts = ReadonlyMap<string, number>;

const arithmetic: Arithmetic<number> = { add: (left, right) => left + right, isMore: (left, right) => left > right };

/** The assumed requests of a container without requests when nodes are scored, so that such pods are spread, too. */
const cpuMillisAssumed = 100;
const memoryBytesAssumed = 200 * 1024 * 1024;

/** Parses a ResourceList. Malformed quantities are left out. */
export function amountsOf(list: ResourceList | undefined): Map<string, number> {
  const amounts = new Map<string, number>();
  for (const [name, text] of Object.entries(list ?? {})) {
    const quantity = parseQuantity(String(text));
    if (quantity !== undefined) amounts.set(name, name === 'cpu' ? milliValueOf(quantity) : valueOf(quantity));
  }
  return amounts;
}

/** Adds `factor` times `other` to `target`. */
export function addAmounts(target: Map<string, number>, other: Amounts, factor = 1): void {
  for (const [name, amount] of other) target.set(name, (target.get(name) ?? 0) + factor * amount);
}

/** Returns the resources that a pod needs. */
export function requestsOf(pod: Pod): Amounts {
  return totalOf(pod.spec, (container) => requestsOfContainer(pod, container));
}

/** Returns the same as `requestsOf`, with assumed amounts for containers without CPU or memory requests. */
export function scoringRequestsOf(pod: Pod): Amounts {
  return totalOf(pod.spec, (container) => {
    const amounts = requestsOfContainer(pod, container);
    if (!amounts.has('cpu')) amounts.set('cpu', cpuMillisAssumed);
    if (!amounts.has('memory')) amounts.set('memory', memoryBytesAssumed);
    return amounts;
  });
}

/**
 * Returns the resources that a container needs. While it is resized, these are the largest of its requested, allocated
 * and actual resources. A request that is infeasible on the node does not count.
 * Models component-helpers resource.determineContainerReqs.
 */
function requestsOfContainer({ status }: Pod, { name, resources }: Container): Map<string, number> {
  const asked = amountsOf(resources?.requests);
  const reported = statusesOf(status).find((each) => each.name === name);
  if (reported?.resources === undefined) return asked;
  const amounts = isInfeasible(status) ? new Map<string, number>() : asked;
  raise(amounts, amountsOf(reported.allocatedResources));
  raise(amounts, amountsOf(reported.resources.requests));
  return amounts;
}

/**
 * Tells whether a pod has exactly the resources that its spec requests, as most pods do, or none yet. Then its needs
 * follow from the spec alone.
 */
export function hasWhatItAsks({ spec, status }: Pod): boolean {
  const statuses = statusesOf(status);
  if (statuses.length === 0) return true;
  return [...spec.containers, ...(spec.initContainers ?? [])].every(({ name, resources }) => {
    const reported = statuses.find((each) => each.name === name);
    const asked = resources?.requests ?? {};
    if (reported?.resources === undefined) return true;
    const { requests = {} } = reported.resources;
    return equalJson(requests, asked) && equalJson(reported.allocatedResources ?? {}, asked);
  });
}

function statusesOf(status: PodStatus | undefined): readonly ContainerStatus[] {
  const { containerStatuses = [], initContainerStatuses = [] } = status ?? {};
  return initContainerStatuses.length === 0 ? containerStatuses : [...containerStatuses, ...initContainerStatuses];
}

function isInfeasible(status: PodStatus | undefined): boolean {
  return findCondition(status?.conditions, 'PodResizePending')?.reason === 'Infeasible';
}

function totalOf(spec: PodSpec, requestsOf: (container: Container) => Map<string, number>): Amounts {
  return neededByPod(spec, requestsOf, amountsOf, arithmetic);
}

function raise(target: Map<string, number>, floor: Amounts): void {
  raiseNeeds(target, floor, arithmetic);
}
