/**
 * Assigns the endpoints of a Service to zones in proportion to the CPU of their nodes, so that connections can stay
 * within a zone. Endpoints serve their own zone up to its share. The others are assigned to zones that have too few.
 * Models kubernetes staging/src/k8s.io/endpointslice/topologycache.
 */
import { type KubeObject, labelsOf } from '../../../kubernetes/api/object-meta.ts';
import { milliValueOf, parseQuantity } from '../../../kubernetes/api/quantity.ts';
import { isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import type { Endpoint } from '../../../kubernetes/kinds/endpointslice/types.ts';
import type { Node } from '../../../kubernetes/kinds/node/strategy.ts';
import type { Service } from '../../../kubernetes/kinds/service/types.ts';

/** How much a zone's endpoints may be overloaded: by a fifth. */
const overloadMax = 0.2;
const zoneLabel = 'topology.kubernetes.io/zone';
const excludedLabels = ['node-role.kubernetes.io/control-plane', 'node-role.kubernetes.io/master'];

/** The allocatable CPU of each zone, in millicores. */
export type ZoneProcessors = ReadonlyMap<string, number>;

export type ZonedEndpoints =
  | { readonly type: 'zoned'; readonly endpoints: readonly Endpoint[] }
  | { readonly type: 'impossible'; readonly reason: string };

interface Share {
  readonly desired: number;
  readonly minimum: number;
}

export function prefersZones({ metadata }: Service): boolean {
  const { annotations = {} } = metadata;
  const mode =
    annotations['service.kubernetes.io/topology-mode'] ?? annotations['service.kubernetes.io/topology-aware-hints'];
  return mode === 'Auto' || mode === 'auto';
}

export function zoneOf(node: KubeObject | undefined): string | undefined {
  return node === undefined ? undefined : labelsOf(node)[zoneLabel];
}

/** Returns the zone and the CPU of a node; null if the node takes no pods. */
export function processorsOf(node: Node): { readonly zone: string; readonly cpu: number } | null {
  const labels = labelsOf(node);
  if (excludedLabels.some((label) => label in labels) || !isConditionTrue(node.status?.conditions, 'Ready'))
    return null;
  const cpu = parseQuantity(String(node.status?.allocatable?.['cpu'] ?? '0'));
  return { zone: zoneOf(node) ?? '', cpu: cpu === undefined ? 0 : milliValueOf(cpu) };
}

/** Returns null if some node has no zone or reports no CPU. */
export function processorsByZone(nodes: Iterable<Node>): ZoneProcessors | null {
  const zones = new Map<string, number>();
  for (const node of nodes) {
    const found = processorsOf(node);
    if (found === null) continue;
    if (found.zone === '' || found.cpu === 0) return null;
    zones.set(found.zone, (zones.get(found.zone) ?? 0) + found.cpu);
  }
  return zones;
}

/** Assigns each ready endpoint to a zone. `endpoints` are of one address type, and have the zones of their nodes. */
export function assignZones(endpoints: readonly Endpoint[], processors: ZoneProcessors | null): ZonedEndpoints {
  const ready = endpoints.filter(isReady);
  const shares = sharesOf(ready.length, processors);
  if (typeof shares === 'string') return { type: 'impossible', reason: shares };
  if (ready.some(({ zone }) => zone === undefined)) {
    return { type: 'impossible', reason: 'One or more endpoints do not have a zone specified' };
  }
  const lent = lentBetween(shares, ready);
  const zoned = endpoints.map((endpoint) => {
    if (!isReady(endpoint)) return endpoint;
    const { zone = '' } = endpoint;
    return { ...endpoint, hints: { forZones: [{ name: lent.get(zone)?.pop() ?? zone }] } };
  });
  return { type: 'zoned', endpoints: zoned };
}

function isReady({ conditions }: Endpoint): boolean {
  return conditions?.ready !== false;
}

/** Returns the share of each zone, or an error message. */
function sharesOf(count: number, processors: ZoneProcessors | null): ReadonlyMap<string, Share> | string {
  if (processors === null || processors.size === 0)
    return 'Insufficient Node information: allocatable CPU or zone not specified on one or more nodes';
  if (processors.size < 2) return 'Nodes only ready in one zone';
  if (processors.size > count)
    return `Insufficient number of endpoints (${count}), impossible to safely allocate proportionally`;
  const total = [...processors.values()].reduce((sum, cpu) => sum + cpu, 0);
  const shares = new Map<string, Share>();
  let left = count;
  for (const [zone, cpu] of processors) {
    const desired = (cpu / total) * count;
    const minimum = Math.ceil(desired / (1 + overloadMax));
    shares.set(zone, { desired: Math.max(desired, minimum), minimum });
    left -= minimum;
  }
  return left < 0
    ? 'Unable to allocate minimum required endpoints to each zone without exceeding overload threshold'
    : shares;
}

/** Returns, for each zone with more endpoints than its share, the zones that get some of them. */
function lentBetween(shares: ReadonlyMap<string, Share>, ready: readonly Endpoint[]): ReadonlyMap<string, string[]> {
  const serving = new Map(Array.from(shares.keys(), (zone) => [zone, 0]));
  for (const { zone = '' } of ready) serving.set(zone, (serving.get(zone) ?? 0) + 1);
  const lent = new Map<string, string[]>();
  for (;;) {
    const excess = Array.from(serving, ([zone, own]) => ({ zone, own, over: own - (shares.get(zone)?.desired ?? 0) }));
    const giving = excess.reduce((most, each) => (each.over > most.over ? each : most));
    const taking = excess.reduce((least, each) => (each.over < least.over ? each : least));
    const isEnough = giving.over < 1 && taking.over > -1;
    if (isEnough || giving.over <= 0 || taking.over >= 0) return lent;
    if (giving.own <= (shares.get(giving.zone)?.minimum ?? 0)) return lent;
    serving.set(giving.zone, giving.own - 1);
    serving.set(taking.zone, taking.own + 1);
    lent.set(giving.zone, [...(lent.get(giving.zone) ?? []), taking.zone]);
  }
}
