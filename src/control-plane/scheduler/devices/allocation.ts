/**
 * Makes the allocation of a ResourceClaim: its devices, the configuration for their drivers, and the nodes that can use
 * them.
 * Models k8s.io/dynamic-resource-allocation/structured/internal/stable/allocator_stable.go Allocate and
 * createNodeSelector.
 */

import { assert } from '../../../base/assert.ts';
import { equalJson } from '../../../kubernetes/api/json/json.ts';
import { nameOf, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { NodeSelector } from '../../../kubernetes/kinds/devices/types.ts';
import type { NodeSelectorRequirement } from '../../../kubernetes/kinds/pod/scheduling-types.ts';
import type {
  AllocatedConfiguration,
  AllocatedDevice,
  Allocation,
  DeviceClaimConfiguration,
  ResourceClaim,
} from '../../../kubernetes/kinds/resourceclaim/types.ts';
import { devicesPerClaimMax } from '../limits.ts';
import type { Pick } from './search.ts';

/** `picks` are those of the claim. `nodeName` is the node of its first pod. */
export function allocationOf(claim: ResourceClaim, picks: readonly Pick[], nodeName: string): Allocation {
  assert(picks.length <= devicesPerClaimMax, 'a claim has no more devices than it can', { count: picks.length });
  const config = configurationsOf(claim, picks);
  const nodeSelector = nodesOf(picks, nodeName);
  return {
    devices: { results: picks.map(resultOf), ...(config.length === 0 ? {} : { config }) },
    ...(nodeSelector === undefined ? {} : { nodeSelector }),
  };
}

function resultOf({ demand, request, offered, share }: Pick, index: number): AllocatedDevice {
  const { driver, poolName: pool, device } = offered;
  const { tolerations } = demand.asked;
  const { name, bindingConditions, bindingFailureConditions } = device;
  return {
    request,
    driver,
    pool,
    device: name,
    ...(demand.isAdmin ? { adminAccess: true } : {}),
    ...(tolerations === undefined ? {} : { tolerations }),
    ...(bindingConditions === undefined ? {} : { bindingConditions }),
    ...(bindingFailureConditions === undefined ? {} : { bindingFailureConditions }),
    ...(share === null ? {} : { shareID: shareIdOf(demand.claim, index), consumedCapacity: share }),
  };
}

/**
 * Returns the shareID for a share of a device: the claim's uid, with its first two hex digits replaced by the device's
 * index in the claim. Two digits are enough, because a claim has at most 32 devices.
 */
function shareIdOf(claim: ResourceClaim, index: number): string {
  const uid = uidOf(claim);
  return `${index.toString(16).padStart(2, '0')}${uid.slice(2)}`;
}

/**
 * Returns the configurations, those of the classes before those of the claim. A configuration without requests is for
 * all of them.
 */
function configurationsOf(claim: ResourceClaim, picks: readonly Pick[]): readonly AllocatedConfiguration[] {
  const requestCount = (claim.spec.devices?.requests ?? []).length;
  const served = [...new Map(picks.map((pick) => [pick.request, pick])).values()];
  const classes = new Map(served.map(({ demand: { deviceClass } }) => [nameOf(deviceClass), deviceClass]));
  const ofClasses = [...classes].flatMap(([name, { spec }]) => {
    const requests = served.filter(({ demand }) => nameOf(demand.deviceClass) === name).map(({ request }) => request);
    return (spec?.config ?? []).map((config) => configuration('FromClass', { ...config, requests }, requestCount));
  });
  const isServed = (name: string): boolean =>
    served.some(({ request }) => request === name || request.startsWith(`${name}/`));
  const ofClaim = (claim.spec.devices?.config ?? [])
    .filter(({ requests = [] }) => requests.length === 0 || requests.some(isServed))
    .map((config) => configuration('FromClaim', config, requestCount));
  return [...ofClasses, ...ofClaim];
}

function configuration(
  source: AllocatedConfiguration['source'],
  { requests = [], ...config }: DeviceClaimConfiguration,
  requestCount: number,
): AllocatedConfiguration {
  const isForAll = requests.length === 0 || requests.length === requestCount;
  return { source, ...(isForAll ? {} : { requests }), ...config };
}

/** Returns the nodes that can use the devices; undefined if all can. */
function nodesOf(picks: readonly Pick[], nodeName: string): NodeSelector | undefined {
  const matchFields: NodeSelectorRequirement[] = [];
  const matchExpressions: NodeSelectorRequirement[] = [];
  const add = (list: NodeSelectorRequirement[], found: readonly NodeSelectorRequirement[] = []): void => {
    for (const requirement of found) if (!list.some((known) => equalJson(known, requirement))) list.push(requirement);
  };
  for (const { offered } of picks) {
    const { nodeName: own = '', nodeSelector } = offered.reach;
    if (own !== '' || offered.device.bindsToNode === true) {
      const field = { key: 'metadata.name', operator: 'In', values: [nodeName] } as const;
      return { nodeSelectorTerms: [{ matchFields: [field] }] };
    }
    const [term] = nodeSelector?.nodeSelectorTerms ?? [];
    add(matchFields, term?.matchFields);
    add(matchExpressions, term?.matchExpressions);
  }
  if (matchFields.length + matchExpressions.length === 0) return undefined;
  return {
    nodeSelectorTerms: [
      {
        ...(matchFields.length === 0 ? {} : { matchFields }),
        ...(matchExpressions.length === 0 ? {} : { matchExpressions }),
      },
    ],
  };
}
