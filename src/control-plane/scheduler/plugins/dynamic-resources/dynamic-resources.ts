/**
 * DynamicResources: a pod runs where the devices for its ResourceClaims are available. Allocated claims keep their
 * devices. For the others, devices are chosen on the pod's node and written into the claims before the pod is bound.
 * Models plugins/dynamicresources/dynamicresources.go.
 */
import { controllerOf, isBeingDeleted, nameOf, objectKey, uidOf } from '../../../../kubernetes/api/object-meta.ts';
import { deviceKey } from '../../../../kubernetes/kinds/devices/device-key.ts';
import { selectedNodes } from '../../../../kubernetes/kinds/pod/node-selector.ts';
import {
  canBeUsedBy,
  claimNamesOf,
  claimReference,
  hasDeviceClaims,
  isReservedFor,
  ownerProblem,
} from '../../../../kubernetes/kinds/resourceclaim/pod-claim.ts';
import type { AllocatedDevice, ResourceClaim } from '../../../../kubernetes/kinds/resourceclaim/types.ts';
import type { ResourceSlice } from '../../../../kubernetes/kinds/resourceslice/types.ts';
import type { ClusterEvent } from '../../cluster-event.ts';
import type { DevicePlan } from '../../device-plans.ts';
import { allocationOf } from '../../devices/allocation.ts';
import { type Demands, demandsOf } from '../../devices/demand.ts';
import { Offers } from '../../devices/pools.ts';
import { demandFor, missingOn, type ServedResource, servedResourcesOf } from '../../devices/resource-claim.ts';
import { DeviceSearch, type SearchResult } from '../../devices/search.ts';
import { CompiledSelectors, Selection } from '../../devices/selection.ts';
import { bindClaims, deallocate, readinessOf } from '../../devices/write-claims.ts';
import type { Devices } from '../../listers.ts';
import type { NodeInfo } from '../../node-info.ts';
import {
  type FilterPlugin,
  judging,
  type PreBindPlugin,
  type PreEnqueuePlugin,
  type Preparation,
  type ReservePlugin,
  skip,
} from '../../plugin.ts';
import { type PluginStatus, success, unresolvable } from '../../plugin-status.ts';
import type { PodInfo } from '../../pod-info.ts';
import type { Snapshot } from '../../snapshot.ts';

/** How long a pod waits until drivers have prepared its devices; the upstream default. */
const bindTimeoutMs = 600_000;
const unavailable = unresolvable('resourceclaim not available on the node');

type DevicesPlugin = PreEnqueuePlugin & FilterPlugin & ReservePlugin & PreBindPlugin;

export function dynamicResources(): DevicesPlugin {
  const allocator = new Allocator();
  return {
    name: 'DynamicResources',
    events: ['devicesChanged', 'nodeAdded', 'nodeLabelsChanged', 'podGone'],
    mayHelp,
    preEnqueue,
    prepare: (pod, snapshot) => prepare(pod, snapshot, allocator),
    reserve: (pod, nodeName, snapshot) => reserve(pod, nodeName, snapshot, allocator),
    unreserve: ({ uid }, _nodeName, { devicePlans }) => devicePlans.delete(uid),
    preBind(pod, nodeName, snapshot, writer) {
      const needs = needsOf(pod, snapshot.surroundings.devices);
      const node = snapshot.node(nodeName);
      if (needs === null || typeof needs === 'string' || node === undefined) return null;
      const served = missingOn(node, needs.served);
      const demand = served.length === 0 ? null : demandFor(pod.pod, served);
      if (needs.claims.length === 0 && demand === null) return null;
      return bindClaims(pod, { ...needs, demand }, snapshot, writer, bindTimeoutMs);
    },
    giveUp(pod, snapshot, writer) {
      const idle = idleClaim(pod, snapshot);
      return idle === undefined ? null : deallocate(idle, writer);
    },
  };
}

/** Searches devices. It keeps data that do not depend on the pod for the next search. */
class Allocator {
  readonly #compiled = new CompiledSelectors();
  #slices: readonly ResourceSlice[] = [];
  #offers = new Offers([]);

  /** Returns a function that searches devices on a node for all `demands`. */
  searchFor(demands: readonly Demands[], { surroundings, devicePlans }: Snapshot): (node: NodeInfo) => SearchResult {
    const { devices } = surroundings;
    if (devices.slices !== this.#slices) this.#offers = new Offers(devices.slices);
    this.#slices = devices.slices;
    const offers = this.#offers;
    const selection = new Selection(this.#compiled);
    const holdersOf = (key: string): readonly AllocatedDevice[] => {
      const planned = devicePlans.holders(key);
      const claims = devices
        .claimsWith(key)
        .filter(
          (claim) => !planned.some(({ claimUid }) => [uidOf(claim), controllerOf(claim)?.uid].includes(claimUid)),
        );
      return [...planned, ...claims.flatMap((claim) => resultsOf(claim, key))];
    };
    return (node) => new DeviceSearch(demands, offers.on(node), selection, holdersOf).run();
  }
}

function resultsOf({ status }: ResourceClaim, key: string): readonly AllocatedDevice[] {
  const results = status?.allocation?.devices?.results ?? [];
  return results.filter((result) => result.adminAccess !== true && deviceKey(result) === key);
}

function mayHelp({ pod }: PodInfo, event: ClusterEvent): boolean {
  if (event.type === 'podGone') return hasDeviceClaims(event.pod.pod);
  if (event.type !== 'devicesChanged' || event.claim === null) return true;
  return claimNamesOf(pod).includes(event.claim.slice(event.claim.indexOf('/') + 1));
}

/** Holds the pod back until its claims have been created from templates. */
function preEnqueue({ pod }: PodInfo): PluginStatus {
  for (const entry of pod.spec.resourceClaims ?? []) {
    const reference = claimReference(pod, entry);
    if (reference.type === 'missing') return unresolvable(reference.message);
  }
  return success;
}

function prepare(pod: PodInfo, snapshot: Snapshot, allocator: Allocator): Preparation {
  const needs = needsOf(pod, snapshot.surroundings.devices);
  if (needs === null) return skip;
  if (typeof needs === 'string') return { type: 'rejected', rejection: unresolvable(needs) };
  const demands = openDemands(needs.claims, snapshot);
  if (typeof demands === 'string') return { type: 'rejected', rejection: unresolvable(demands) };
  const reaches = needs.claims.map(reachOf);
  const searchOn = searchesFor(pod, needs, demands, snapshot, allocator);
  return judging((node) => {
    if (!reaches.every((isOn) => isOn(node))) return unavailable;
    const search = searchOn(node);
    return search === null ? success : verdictOf(search(node));
  });
}

/**
 * Returns a function that finds the search for a node. Nodes that lack the same extended resources have the same
 * search.
 */
function searchesFor(
  pod: PodInfo,
  needs: Needs,
  demands: readonly Demands[],
  snapshot: Snapshot,
  allocator: Allocator,
): (node: NodeInfo) => ((node: NodeInfo) => SearchResult) | null {
  const searches = new Map<string, ((node: NodeInfo) => SearchResult) | null>();
  return (node) => {
    const served = needs.claim === null ? missingOn(node, needs.served) : [];
    const key = served.map(({ name }) => name).join();
    let search = searches.get(key);
    if (search === undefined) {
      const own = served.length === 0 ? [] : openDemands([demandFor(pod.pod, served).claim], snapshot);
      const all = typeof own === 'string' ? demands : [...demands, ...own];
      search = all.length === 0 ? null : allocator.searchFor(all, snapshot);
      searches.set(key, search);
    }
    return search;
  };
}

function verdictOf(result: SearchResult): PluginStatus {
  if (result.type === 'found') return success;
  return result.type === 'nothing' ? unresolvable(result.message) : { type: 'failed', reasons: [result.message] };
}

interface Needs {
  readonly claims: readonly ResourceClaim[];
  /** The pod's extended resources that devices can provide. */
  readonly served: readonly ServedResource[];
  /** The claim for `served`, which is one of `claims`; null if there is none. */
  readonly claim: ResourceClaim | null;
}

/**
 * Returns the claims and extended resources of the pod. Returns null if it needs no devices, and an error message if a
 * claim is invalid.
 */
function needsOf(pod: PodInfo, devices: Devices): Needs | string | null {
  const served = servedResourcesOf(pod, devices);
  if (pod.pod.spec.resourceClaims === undefined && served.length === 0) return null;
  const claims = claimsOf(pod, devices);
  if (typeof claims === 'string') return claims;
  const claim = served.length === 0 ? undefined : devices.resourceClaim(pod.uid);
  if (claim === undefined) return claims.length + served.length === 0 ? null : { claims, served, claim: null };
  if (isBeingDeleted(claim)) return `resourceclaim ${JSON.stringify(nameOf(claim))} is being deleted`;
  return { claims: [...claims, claim], served, claim };
}

/** Returns the claims that the pod names, or an error message about one of them. */
function claimsOf({ pod, namespace }: PodInfo, devices: Devices): readonly ResourceClaim[] | string {
  const claims: ResourceClaim[] = [];
  for (const entry of pod.spec.resourceClaims ?? []) {
    const reference = claimReference(pod, entry);
    if (reference.type === 'unneeded') continue;
    if (reference.type === 'missing') return reference.message;
    const { name, isOwn } = reference;
    const claim = devices.claim(namespace, name);
    if (claim === undefined) return `resourceclaim ${JSON.stringify(name)} not found`;
    if (isBeingDeleted(claim)) return `resourceclaim ${JSON.stringify(name)} is being deleted`;
    const problem = isOwn ? ownerProblem(pod, claim) : null;
    if (problem !== null) return problem;
    if (!canBeUsedBy(claim, uidOf(pod))) return 'resourceclaim in use';
    claims.push(claim);
  }
  return claims;
}

/** Returns the demands of the claims without devices, or why they cannot be allocated now. */
function openDemands(claims: readonly ResourceClaim[], snapshot: Snapshot): readonly Demands[] | string {
  const { surroundings, devicePlans } = snapshot;
  const open: Demands[] = [];
  for (const claim of claims) {
    if (claim.status?.allocation !== undefined) continue;
    if (devicePlans.isPlanned(uidOf(claim))) {
      return `resource claim ${objectKey(claim)} is in the process of being allocated`;
    }
    const demands = demandsOf(claim, (name) => surroundings.devices.deviceClass(name));
    if (typeof demands === 'string') return demands;
    open.push(demands);
  }
  return open;
}

/** Returns a function that tells whether a node can use the claim's devices. If preparing them failed, no node can. */
function reachOf(claim: ResourceClaim): (node: NodeInfo) => boolean {
  if (typeof readinessOf(claim) === 'string') return () => false;
  return selectedNodes(claim.status?.allocation?.nodeSelector) ?? (() => true);
}

function reserve(pod: PodInfo, nodeName: string, snapshot: Snapshot, allocator: Allocator): PluginStatus {
  const needs = needsOf(pod, snapshot.surroundings.devices);
  if (needs === null) return success;
  if (typeof needs === 'string') return unresolvable(needs);
  const node = snapshot.node(nodeName);
  if (node === undefined) return unresolvable(`node ${JSON.stringify(nodeName)} is gone`);
  const served = needs.claim === null ? missingOn(node, needs.served) : [];
  const claims = served.length === 0 ? needs.claims : [...needs.claims, demandFor(pod.pod, served).claim];
  const demands = openDemands(claims, snapshot);
  if (typeof demands === 'string') return unresolvable(demands);
  const result = allocator.searchFor(demands, snapshot)(node);
  if (result.type !== 'found') return verdictOf(result);
  const open = claims.filter(({ status }) => status?.allocation === undefined);
  const plans = open.map((claim): DevicePlan => {
    const picks = result.picks.filter(({ demand }) => demand.claim === claim);
    return { claim, allocation: allocationOf(claim, picks, nodeName) };
  });
  snapshot.devicePlans.set(pod.uid, plans);
  return success;
}

/** Returns an allocated claim that no other pod uses, and whose devices not every node can use. */
function idleClaim(pod: PodInfo, snapshot: Snapshot): ResourceClaim | undefined {
  const needs = needsOf(pod, snapshot.surroundings.devices);
  if (needs === null || typeof needs === 'string') return undefined;
  return needs.claims.find((claim) => {
    const { allocation, reservedFor = [] } = claim.status ?? {};
    if (allocation === undefined || reservedFor.length > Number(isReservedFor(claim, pod.uid))) return false;
    const isOn = reachOf(claim);
    return snapshot.nodes().some((node) => !isOn(node));
  });
}
