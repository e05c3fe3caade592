/**
 * The devices that drivers offer, by pool and by the nodes that can use them. Of each pool only the newest generation
 * counts.
 * Models k8s.io/dynamic-resource-allocation/structured/internal/incubating/pools_incubating.go.
 */
import { nameOf } from '../../../kubernetes/api/object-meta.ts';
import { deviceKey } from '../../../kubernetes/kinds/devices/device-key.ts';
import type { CounterSet, Device, NodeReach } from '../../../kubernetes/kinds/devices/types.ts';
import { selectedNodes } from '../../../kubernetes/kinds/pod/node-selector.ts';
import type { ResourceSlice } from '../../../kubernetes/kinds/resourceslice/types.ts';
import type { NodeInfo } from '../node-info.ts';

export interface DevicePool {
  /** `driver/pool`. */
  readonly key: string;
  /** Why the pool cannot be used: ResourceSlices are missing or inconsistent. */
  readonly problem: 'incomplete' | 'invalid' | null;
  readonly counterSets: ReadonlyMap<string, CounterSet>;
  /** All of its devices that consume shared counters, on any node. */
  readonly consumers: readonly OfferedDevice[];
}

export interface OfferedDevice {
  /** `driver/pool/device`. */
  readonly key: string;
  readonly driver: string;
  readonly poolName: string;
  readonly device: Device;
  /** The nodes that can use it. */
  readonly reach: NodeReach;
}

/** A device with its pool. `isOn` tells whether a node can use the device; null if the device belongs to one node. */
interface Entry {
  readonly pool: DevicePool;
  readonly offered: OfferedDevice;
  readonly isOn: ((node: NodeInfo) => boolean) | null;
}

export interface Offer {
  readonly pool: DevicePool;
  readonly offered: OfferedDevice;
}

export class Offers {
  readonly #byNode = new Map<string, Entry[]>();
  readonly #shared: Entry[] = [];

  constructor(slices: Iterable<ResourceSlice>) {
    const pools = [...newestSlices(slices)].sort(([left], [right]) => (left < right ? -1 : 1));
    const plain = pools.filter(([, own]) => !own.some(isLate));
    const late = pools.filter(([, own]) => own.some(isLate));
    for (const [key, own] of [...plain, ...late]) this.#add(key, own);
  }

  /** Returns the devices that a node can use, in the order in which the search tries them. */
  on(node: NodeInfo): readonly Offer[] {
    const shared = this.#shared.filter(({ isOn }) => isOn?.(node) ?? true);
    return [...(this.#byNode.get(node.name) ?? []), ...shared];
  }

  #add(key: string, slices: readonly ResourceSlice[]): void {
    const offered = slices.flatMap(devicesOf);
    const pool = poolOf(key, slices, offered);
    const reaches = new Map<NodeReach, Entry['isOn']>();
    for (const each of offered) {
      const { nodeName = '' } = each.reach;
      const isOn = reaches.get(each.reach) ?? (nodeName === '' ? nodesOf(each.reach) : null);
      reaches.set(each.reach, isOn);
      const entry = { pool, offered: each, isOn };
      const own = nodeName === '' ? this.#shared : (this.#byNode.get(nodeName) ?? []);
      own.push(entry);
      if (nodeName !== '') this.#byNode.set(nodeName, own);
    }
  }
}

function newestSlices(slices: Iterable<ResourceSlice>): ReadonlyMap<string, readonly ResourceSlice[]> {
  const pools = new Map<string, ResourceSlice[]>();
  for (const slice of slices) {
    const { driver, pool } = slice.spec;
    const key = `${driver}/${pool.name}`;
    const known = pools.get(key);
    const newest = known?.[0]?.spec.pool.generation ?? -1;
    if (known === undefined || pool.generation > newest) pools.set(key, [slice]);
    else if (pool.generation === newest) known.push(slice);
  }
  for (const own of pools.values()) own.sort((left, right) => (nameOf(left) < nameOf(right) ? -1 : 1));
  return pools;
}

/** Tells whether devices have binding conditions, for which a pod has to wait. They are tried last. */
function isLate({ spec }: ResourceSlice): boolean {
  return (spec.devices ?? []).some(({ bindingConditions = [] }) => bindingConditions.length > 0);
}

function devicesOf({ spec }: ResourceSlice): readonly OfferedDevice[] {
  const { driver, pool, devices = [], perDeviceNodeSelection } = spec;
  return devices.map((device) => ({
    key: deviceKey({ driver, pool: pool.name, device: device.name }),
    driver,
    poolName: pool.name,
    device,
    reach: perDeviceNodeSelection === true ? device : spec,
  }));
}

function nodesOf({ allNodes, nodeSelector }: NodeReach): (node: NodeInfo) => boolean {
  if (allNodes === true) return () => true;
  return selectedNodes(nodeSelector) ?? (() => false);
}

function poolOf(key: string, slices: readonly ResourceSlice[], offered: readonly OfferedDevice[]): DevicePool {
  const sets = slices.flatMap(({ spec }) => spec.sharedCounters ?? []);
  const counterSets = new Map(sets.map((set) => [set.name, set]));
  const consumers = offered.filter(({ device }) => (device.consumesCounters ?? []).length > 0);
  const isWhole = slices.length === slices[0]?.spec.pool.resourceSliceCount;
  const isSound =
    new Set(offered.map((each) => each.key)).size === offered.length &&
    counterSets.size === sets.length &&
    consumers.every(({ device }) => hasCounters(device, counterSets));
  return { key, problem: isWhole ? (isSound ? null : 'invalid') : 'incomplete', counterSets, consumers };
}

function hasCounters({ consumesCounters = [] }: Device, sets: ReadonlyMap<string, CounterSet>): boolean {
  return consumesCounters.every(({ counterSet, counters = {} }) => {
    const known = sets.get(counterSet)?.counters;
    return known !== undefined && Object.keys(counters).every((name) => Object.hasOwn(known, name));
  });
}
