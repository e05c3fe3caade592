/**
 * Applies the LimitRanges of a namespace: sets the default requests and limits of containers, and refuses pods and
 * claims outside of the bounds. Models kubernetes plugin/pkg/admission/limitranger.
 */
import { aggregateMessage } from '../../../kubernetes/api/field-error.ts';
import type { Mutable } from '../../../kubernetes/api/json/json.ts';
import { nameOf, namespaceOf, type ObjectMeta } from '../../../kubernetes/api/object-meta.ts';
import { compareQuantities, formatQuantity, type Quantity } from '../../../kubernetes/api/quantity.ts';
import { forbidden } from '../../../kubernetes/api/status-errors.ts';
import type { LimitRange, LimitRangeItem } from '../../../kubernetes/kinds/limitrange/strategy.ts';
import type { PersistentVolumeClaim } from '../../../kubernetes/kinds/persistentvolumeclaim/types.ts';
import type { Container, Pod, ResourceRequirements } from '../../../kubernetes/kinds/pod/types.ts';
import type { ResourceList } from '../../../kubernetes/kinds/resource-list.ts';
import { type Amounts, amountsOf, atOnce } from '../../../kubernetes/kinds/resourcequota/usage.ts';
import type { AdmissionEnvironment } from './environment.ts';

const limitRangeResource = { group: '', version: 'v1', resource: 'limitranges' };
/** The resources that LimitRanges can also limit for a whole pod. */
const ofWholePods: ReadonlySet<string> = new Set(['cpu', 'memory']);
const annotation = 'kubernetes.io/limit-ranger';

export function setDefaultLimits(environment: AdmissionEnvironment, pod: Pod): void {
  for (const items of rangesOf(environment, namespaceOf(pod))) setDefaults(items, pod);
}

/** Checks a new or changed pod, unless it is being deleted. Throws StatusError Forbidden. */
export function checkPodLimits(environment: AdmissionEnvironment, pod: Pod): void {
  if (pod.metadata.deletionTimestamp !== undefined) return;
  for (const items of rangesOf(environment, namespaceOf(pod))) check(items, pod);
}

function check(items: readonly LimitRangeItem[], pod: Pod): void {
  const { containers, initContainers = [] } = pod.spec;
  const errors = items.flatMap((item) => {
    if (item.type === 'Container')
      return [...containers, ...initContainers].flatMap(({ resources }) => violations(item, ...listsOf(resources)));
    return item.type === 'Pod' ? violations(item, totalOf(pod, 'requests'), totalOf(pod, 'limits')) : [];
  });
  refuse(errors, 'pods', nameOf(pod));
}

/** Checks a claim that is new or requests another amount of storage than `old`. Throws StatusError Forbidden. */
export function admitClaimLimits(
  environment: AdmissionEnvironment,
  claim: PersistentVolumeClaim,
  old?: PersistentVolumeClaim,
): void {
  if (old?.metadata.deletionTimestamp !== undefined) return;
  const former = amountsOf(old?.spec?.resources?.requests);
  const requests = amountsOf(claim.spec?.resources?.requests);
  const isJudged = (name: string): boolean => {
    const was = former.get(name);
    const is = requests.get(name);
    return was === undefined || is === undefined || compareQuantities(was, is) !== 0;
  };
  for (const items of rangesOf(environment, namespaceOf(claim))) {
    const errors = items.flatMap((item) =>
      item.type === 'PersistentVolumeClaim' ? outside(item, requests, isJudged) : [],
    );
    refuse(errors, 'persistentvolumeclaims', nameOf(claim));
  }
}

/** Returns the limits that are exceeded. Claims have no limits of their own, so `max` applies to their requests. */
function outside(
  { min, max, type }: LimitRangeItem,
  requests: Amounts,
  isJudged: (name: string) => boolean,
): readonly string[] {
  const judged = (list: ResourceList = {}): Amounts => new Map([...amountsOf(list)].filter(([name]) => isJudged(name)));
  return [
    ...tooSmall(type, judged(min), requests, new Map()),
    ...[...judged(max)].flatMap(([name, most]) => {
      const asked = requests.get(name);
      if (asked === undefined) return [`${atMost(name, type, most)}.  No request is specified`];
      return compareQuantities(asked, most) > 0 ? [over(name, type, most, 'request', asked)] : [];
    }),
  ];
}

function refuse(errors: readonly string[], resource: string, name: string): void {
  if (errors.length > 0) throw forbidden({ group: '', resource }, name, aggregateMessage(errors));
}

/**
 * Returns the items of each LimitRange of the namespace. They are applied in order, so the defaults of the first one
 * win.
 */
function rangesOf({ cache, catalog }: AdmissionEnvironment, namespace: string): readonly (readonly LimitRangeItem[])[] {
  const { stored } = catalog.mustServe(limitRangeResource);
  return cache.entriesOf(stored, namespace).map((entry) => (entry.object as LimitRange).spec?.limits ?? []);
}

/** Sets the default requests and limits of a pod's containers, and lists them in an annotation. */
function setDefaults(items: readonly LimitRangeItem[], pod: Pod): void {
  const ofContainers = items.filter(({ type }) => type === 'Container');
  const limits: ResourceList = Object.assign({}, ...ofContainers.map((item) => item.default ?? {}));
  const requests: ResourceList = Object.assign({}, ...ofContainers.map((item) => item.defaultRequest ?? {}));
  const notes = [
    ...pod.spec.containers.flatMap((container) => complete(container, requests, limits, 'container')),
    ...(pod.spec.initContainers ?? []).flatMap((container) => complete(container, requests, limits, 'init container')),
  ];
  if (notes.length === 0) return;
  const metadata = pod.metadata as Mutable<ObjectMeta>;
  metadata.annotations = { ...metadata.annotations, [annotation]: `LimitRanger plugin set: ${notes.join('; ')}` };
}

function complete(
  container: Container,
  requests: ResourceList,
  limits: ResourceList,
  title: string,
): readonly string[] {
  const given: ResourceRequirements = container.resources ?? {};
  const lacks = (list: ResourceList, own: ResourceList = {}): string[] =>
    Object.keys(list)
      .filter((name) => !Object.hasOwn(own, name))
      .sort();
  const notes: string[] = [];
  const missing = lacks(requests, given.requests);
  const unlimited = lacks(limits, given.limits);
  if (missing.length > 0) notes.push(`${missing.join(', ')} request for ${title} ${container.name}`);
  if (unlimited.length > 0) notes.push(`${unlimited.join(', ')} limit for ${title} ${container.name}`);
  if (notes.length === 0) return notes;
  const resources: Mutable<ResourceRequirements> = { ...given };
  // Kubernetes leaves out empty lists.
  if (missing.length > 0) resources.requests = { ...requests, ...given.requests };
  if (unlimited.length > 0) resources.limits = { ...limits, ...given.limits };
  (container as Mutable<Container>).resources = resources;
  return notes;
}

function listsOf(resources: ResourceRequirements = {}): readonly [Amounts, Amounts] {
  return [amountsOf(resources.requests), amountsOf(resources.limits)];
}

/**
 * Returns the most that the containers can use at the same time, or the resources of the pod if it has its own.
 * Overhead does not count.
 */
function totalOf({ spec }: Pod, field: 'requests' | 'limits'): Amounts {
  const total = atOnce(spec, ({ resources }) => amountsOf(resources?.[field]));
  for (const [name, amount] of amountsOf(spec.resources?.[field])) if (ofWholePods.has(name)) total.set(name, amount);
  return total;
}

function violations(item: LimitRangeItem, requests: Amounts, limits: Amounts): readonly string[] {
  const { type, min, max, maxLimitRequestRatio } = item;
  return [
    ...tooSmall(type, amountsOf(min), requests, limits),
    ...[...amountsOf(max)].flatMap(([name, most]) => tooLarge(name, type, most, requests.get(name), limits.get(name))),
    ...[...amountsOf(maxLimitRequestRatio)].flatMap(([name, ratio]) =>
      tooStretched(name, type, ratio, requests.get(name), limits.get(name)),
    ),
  ];
}

function tooSmall(type: string, min: Amounts, requests: Amounts, limits: Amounts): readonly string[] {
  return [...min].flatMap(([name, least]) => {
    const request = requests.get(name);
    const limit = limits.get(name);
    const head = `minimum ${name} usage per ${type} is ${formatQuantity(least)}`;
    if (request === undefined) return [`${head}.  No request is specified`];
    if (compareQuantities(request, least) < 0) return [`${head}, but request is ${formatQuantity(request)}`];
    const isLow = limit !== undefined && compareQuantities(limit, least) < 0;
    return isLow ? [`${head}, but limit is ${formatQuantity(limit)}`] : [];
  });
}

function tooLarge(
  name: string,
  type: string,
  most: Quantity,
  request: Quantity | undefined,
  limit: Quantity | undefined,
): readonly string[] {
  if (limit === undefined) return [`${atMost(name, type, most)}.  No limit is specified`];
  if (compareQuantities(limit, most) > 0) return [over(name, type, most, 'limit', limit)];
  return request !== undefined && compareQuantities(request, most) > 0
    ? [over(name, type, most, 'request', request)]
    : [];
}

function over(name: string, type: string, most: Quantity, what: string, amount: Quantity): string {
  return `${atMost(name, type, most)}, but ${what} is ${formatQuantity(amount)}`;
}

function atMost(name: string, type: string, most: Quantity): string {
  return `maximum ${name} usage per ${type} is ${formatQuantity(most)}`;
}

function tooStretched(
  name: string,
  type: string,
  ratio: Quantity,
  request: Quantity | undefined,
  limit: Quantity | undefined,
): readonly string[] {
  const head = `${name} max limit to request ratio per ${type} is ${formatQuantity(ratio)}`;
  if (request === undefined || request.nanos === 0n) return [`${head}, but no request is specified or request is 0`];
  if (limit === undefined || limit.nanos === 0n) return [`${head}, but no limit is specified or limit is 0`];
  if (limit.nanos * 1_000_000_000n <= ratio.nanos * request.nanos) return [];
  return [`${head}, but provided ratio is ${(Number(limit.nanos) / Number(request.nanos)).toFixed(6)}`];
}
