/**
 * Gives a Service the addresses and node ports that it lacks. The choice is made with the cache, which may be outdated.
 * The transaction that writes the Service checks it again (allocation.ts). Models kubernetes
 * pkg/registry/core/service/storage/alloc.go.
 */

import {
  type Cidr,
  contains,
  formatNetwork,
  ipFamily,
  parseCidr,
  parseSloppyAddress,
} from '../../../../base/ip-address.ts';
import { defaultServiceNetwork } from '../../../../base/service-network.ts';
import { invalid } from '../../../../kubernetes/api/field-error.ts';
import { cloneJson, type Mutable } from '../../../../kubernetes/api/json/json.ts';
import type { AnyObject } from '../../../../kubernetes/api/object-meta.ts';
import { internalError } from '../../../../kubernetes/api/status-errors.ts';
import type { ServiceCIDR } from '../../../../kubernetes/kinds/ipaddress/strategy.ts';
import {
  completeFamilies,
  followClusterIp,
  keepAllocations,
} from '../../../../kubernetes/kinds/service/ip-families.ts';
import {
  canHaveNodePorts,
  needsAddress,
  needsHealthPort,
  needsNodePorts,
} from '../../../../kubernetes/kinds/service/needs.ts';
import type { IpFamily, Service, ServicePort, ServiceSpec } from '../../../../kubernetes/kinds/service/types.ts';
import type { ObjectEnvironment } from '../environment.ts';
import { addressKey, allocationsOf, nodePortKey, refusal, refusedAllocation, usesPool } from './allocation.ts';
import { isReservedByUser } from './ip-addresses.ts';
import { addressBand, addressInRange, type Band, configuredRanges, nodePortBand } from './service-ranges.ts';
import type { StoredResource } from './stored-resource.ts';

/** The number of random values that are tried before a range is searched from its beginning. */
const drawsMax = 64;
const rangeResource = { group: 'networking.k8s.io', version: 'v1', resource: 'servicecidrs' };

export interface AllocationRequest {
  readonly stored: StoredResource;
  /** It is changed. */
  readonly object: AnyObject;
  /** Null for a new object. */
  readonly old: AnyObject | null;
  readonly isDryRun: boolean;
}

/**
 * Completes a Service, and does nothing for other kinds. Returns the keys of the addresses and ports that the API
 * server has chosen. Throws StatusError Invalid for values that the cluster cannot give, and InternalError if a range
 * is full.
 */
export function allocate(environment: ObjectEnvironment, request: AllocationRequest): readonly string[] {
  const { stored, object } = request;
  if (!usesPool(stored) || object.spec === undefined) return [];
  // The spec of an update shares parts with the cache.
  const spec = cloneJson(object.spec) as Mutable<ServiceSpec>;
  (object as Mutable<Service>).spec = spec;
  const old = (request.old?.spec ?? null) as ServiceSpec | null;
  if (old !== null) keepAllocations(spec, old);
  followClusterIp(spec, old);
  const families = configuredRanges(environment.settings).map(({ address }) => ipFamily(address));
  const errors = completeFamilies(spec, old, families, environment.features);
  if (errors.length > 0) throw refusal(object, errors);
  const asked = new Set(allocationsOf(stored, object));
  if (needsAddress(spec) && spec.clusterIP !== 'None') allocateAddresses(environment, request, old);
  if (canHaveNodePorts(spec)) allocatePorts(environment, request, old);
  return allocationsOf(stored, object).filter((key) => !asked.has(key));
}

/** Chooses other values for those of `chosen`, after another Service has taken one of them. Returns the new keys. */
export function allocateAgain(
  environment: ObjectEnvironment,
  request: AllocationRequest,
  chosen: readonly string[],
): readonly string[] {
  const spec = request.object.spec as Mutable<ServiceSpec>;
  spec.clusterIPs = (spec.clusterIPs ?? []).filter((address) => !chosen.includes(addressKey(address)));
  if (spec.clusterIPs.length === 0) delete spec.clusterIP;
  for (const port of (spec.ports ?? []) as readonly Mutable<ServicePort>[]) {
    if (chosen.includes(nodePortKey(port.nodePort ?? 0))) delete port.nodePort;
  }
  if (chosen.includes(nodePortKey(spec.healthCheckNodePort ?? 0))) delete spec.healthCheckNodePort;
  return allocate(environment, request);
}

function allocateAddresses(
  environment: ObjectEnvironment,
  { object, isDryRun }: AllocationRequest,
  old: ServiceSpec | null,
): void {
  const spec = object.spec as Mutable<ServiceSpec>;
  // The addresses that a Service has cannot change. The validation reports an attempt.
  const heldCount = old !== null && needsAddress(old) ? (old.clusterIPs ?? []).length : 0;
  const addresses = [...(spec.clusterIPs ?? [])];
  for (const [index, family] of (spec.ipFamilies ?? []).entries()) {
    if (index < heldCount) continue;
    const asked = addresses[index];
    if (asked !== undefined) checkAsked(environment, object, asked, isDryRun);
    else addresses[index] = freeAddress(environment, family, isDryRun);
  }
  spec.clusterIPs = addresses;
  if (addresses[0] !== undefined) spec.clusterIP = addresses[0];
}

/** Returns the ranges of the settings, and those that ServiceCIDRs add. */
function allRanges({ settings, cache, catalog }: ObjectEnvironment): readonly Cidr[] {
  const added = cache
    .entriesOf(catalog.mustServe(rangeResource).stored)
    .map(({ object }) => object as ServiceCIDR)
    .filter(({ metadata }) => metadata.deletionTimestamp === undefined && metadata.name !== 'kubernetes')
    .flatMap(({ spec }) => (spec?.cidrs ?? []).flatMap((text) => parseCidr(text) ?? []));
  return [...configuredRanges(settings), ...added];
}

function checkAsked(environment: ObjectEnvironment, object: AnyObject, text: string, isDryRun: boolean): void {
  const { flags, serviceNetwork = defaultServiceNetwork } = environment.settings;
  // Manifests may contain addresses of the default network, which earlier versions used in every cluster.
  const isUsual = flags?.serviceRanges === undefined && text.startsWith(`${defaultServiceNetwork}.`);
  // The name server and the ingress have their addresses whatever the ranges are.
  const isOfCluster = flags?.isAlone !== true && text.startsWith(`${serviceNetwork}.0.`);
  const address = parseSloppyAddress(text);
  const isInRange = address !== undefined && allRanges(environment).some((range) => contains(range, address));
  if (!isInRange && !isUsual && !isOfCluster) {
    // In Kubernetes, a dry run goes to the allocator of a single range, whose error message differs.
    const range = configuredRanges(environment.settings).find((each) => each.address.bits === address?.bits);
    const reason =
      isDryRun && range !== undefined
        ? `the provided IP (${text}) is not in the valid range. The range of valid IPs is ${formatNetwork(range)}`
        : 'the provided network does not match the current range';
    throw refusedAllocation(object, addressKey(text), reason);
  }
  if (isReservedByUser(environment, text)) throw refusedAllocation(object, addressKey(text));
}

function freeAddress(environment: ObjectEnvironment, family: IpFamily, isDryRun: boolean): string {
  const { cache, settings } = environment;
  for (const range of allRanges(environment).filter(({ address }) => ipFamily(address) === family)) {
    // A dry run shows an address that no Service can have.
    if (isDryRun) return addressInRange(range, 0);
    const offset = freeValue(environment, addressBand(range, settings), (each) => {
      const address = addressInRange(range, each);
      return !cache.isAllocated(addressKey(address)) && !isReservedByUser(environment, address);
    });
    if (offset !== undefined) return addressInRange(range, offset);
  }
  throw internalError('failed to allocate a serviceIP: range is full');
}

/** If a new Service offers one port over several protocols, they share a node port. No other ports can. */
function allocatePorts(environment: ObjectEnvironment, request: AllocationRequest, old: ServiceSpec | null): void {
  const { object, isDryRun } = request;
  const spec = object.spec as Mutable<ServiceSpec>;
  const ports = (spec.ports ?? []) as readonly Mutable<ServicePort>[];
  const held = new Set(nodePorts(old ?? {}));
  const added = new Set<number>();
  const own = new Set(nodePorts(spec));
  let highest = 0;
  const take = (asked: number | undefined, refused: (reason: string) => Error): number => {
    const reason = asked ? portProblem(environment, asked, added, isDryRun) : undefined;
    if (reason !== undefined) throw refused(reason);
    // As in Kubernetes, a dry run allocates nothing: it gets its highest port so far plus one, or 32768 at first.
    const nodePort = asked || (isDryRun ? 1 + (added.size === 0 ? 32_767 : highest) : freePort(environment, own));
    added.add(nodePort);
    own.add(nodePort);
    highest = Math.max(highest, nodePort);
    // Counting up in a dry run can overflow the int32 field, so wrap around.
    return nodePort | 0;
  };
  // By port number: the first Service port that requests a nodePort, and the first one that has been given one.
  const asking = new Map(
    ports
      .filter(({ nodePort }) => nodePort)
      .map((port) => [port.port, port] as const)
      .reverse(),
  );
  const served = new Map<number, ServicePort>();
  for (const [index, port] of ports.entries()) {
    if (!port.nodePort && !needsNodePorts(spec)) continue;
    const first = old === null ? (served.get(port.port) ?? asking.get(port.port)) : undefined;
    const asked = port.nodePort || first?.nodePort || 0;
    const isShared = added.has(asked) && (old !== null || (first !== port && first?.nodePort === asked));
    const refused = (reason: string): Error =>
      refusal(object, [invalid(`spec.ports[${index}].nodePort`, asked, reason)]);
    port.nodePort = isShared || held.has(asked) ? asked : take(asked, refused);
    if (!served.has(port.port)) served.set(port.port, port);
  }
  // The port for health checks cannot change. The validation reports an attempt.
  if (!needsHealthPort(spec) || (old !== null && needsHealthPort(old) && spec.healthCheckNodePort)) return;
  const asked = spec.healthCheckNodePort;
  if (asked && held.has(asked)) added.add(asked);
  spec.healthCheckNodePort = take(asked, (reason) =>
    internalError(`failed to allocate requested HealthCheck NodePort ${asked}: ${reason}`),
  );
}

/** Returns why a Service cannot get a port that it asks for. `added` are those that the same request has got. */
function portProblem(
  { settings, cache }: ObjectEnvironment,
  port: number,
  added: ReadonlySet<number>,
  isDryRun: boolean,
): string | undefined {
  // A dry run has no transaction that would find the other Service. As in Kubernetes, it checks nothing else.
  if (added.has(port) || (isDryRun && cache.isAllocated(nodePortKey(port))))
    return 'provided port is already allocated';
  const { min, max } = nodePortBand(settings);
  if (isDryRun || (port >= min && port <= max)) return undefined;
  return `provided port is not in the valid range. The range of valid ports is ${min}-${max}`;
}

function freePort(environment: ObjectEnvironment, own: ReadonlySet<number>): number {
  const isFree = (port: number): boolean => !own.has(port) && !environment.cache.isAllocated(nodePortKey(port));
  const nodePort = freeValue(environment, nodePortBand(environment.settings), isFree);
  if (nodePort === undefined) throw internalError('failed to allocate a nodePort: range is full');
  return nodePort;
}

function nodePorts(spec: ServiceSpec): readonly number[] {
  const ports = (spec.ports ?? []).map(({ nodePort }) => nodePort);
  return [...ports, needsHealthPort(spec) ? spec.healthCheckNodePort : 0].flatMap((port) => port || []);
}

function freeValue({ random }: ObjectEnvironment, band: Band, isFree: (value: number) => boolean): number | undefined {
  const { min, preferredMin, max } = band;
  const draws = preferredMin <= max ? drawsMax : 0;
  for (let draw = 0; draw < draws; draw += 1) {
    const value = random.integer(preferredMin, max);
    if (isFree(value)) return value;
  }
  for (let value = max; value >= min; value -= 1) if (isFree(value)) return value;
  return undefined;
}
