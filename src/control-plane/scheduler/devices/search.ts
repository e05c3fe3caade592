/**
 * Searches devices on one node for all ResourceClaims of a pod, by backtracking over the requests and their matching
 * devices. The first complete solution is used. For each request, only combinations of devices are tried, not their
 * permutations, because the order makes no difference. Models
 * k8s.io/dynamic-resource-allocation/structured/internal/stable/allocator_stable.go allocateOne.
 */

import { assert } from '../../../base/assert.ts';
import { uidOf } from '../../../kubernetes/api/object-meta.ts';
import { tolerationOf } from '../../../kubernetes/kinds/devices/taint.ts';
import type { DeviceTaint, DeviceToleration } from '../../../kubernetes/kinds/devices/types.ts';
import type { AllocatedDevice, ResourceClaim } from '../../../kubernetes/kinds/resourceclaim/types.ts';
import { allocationStepsMax, devicesPerClaimMax } from '../limits.ts';
import { type Share, shareOf } from './capacity.ts';
import { isAllowed } from './constraints.ts';
import { hasCountersFor } from './counters.ts';
import type { Demand, Demands } from './demand.ts';
import type { DevicePool, Offer, OfferedDevice } from './pools.ts';
import { claimWord, type Selection } from './selection.ts';

/** A device that is chosen for a request. */
export interface Pick {
  readonly demand: Demand;
  readonly request: string;
  readonly offered: OfferedDevice;
  /** The share of a device that several claims can have; null for other devices. */
  readonly share: Share | null;
}

/** Returns the allocations of a device, by `driver/pool/device`, without those for admin access. */
export type HoldersOf = (key: string) => readonly AllocatedDevice[];

export type SearchResult =
  | { readonly type: 'found'; readonly picks: readonly Pick[] }
  | { readonly type: 'nothing'; readonly message: string }
  /** A claim or a class is invalid. */
  | { readonly type: 'failed'; readonly message: string };

export class DeviceSearch {
  readonly #claims: readonly Demands[];
  readonly #offers: readonly Offer[];
  readonly #selection: Selection;
  readonly #holdersOf: HoldersOf;
  readonly #selected = new Map<Demand, readonly Offer[]>();
  readonly #picks: Pick[] = [];
  #steps = 0;
  #failure: string | null = null;

  /** `offers` are the devices that the node can use. */
  constructor(claims: readonly Demands[], offers: readonly Offer[], selection: Selection, holdersOf: HoldersOf) {
    this.#claims = claims;
    this.#offers = offers;
    this.#selection = selection;
    this.#holdersOf = holdersOf;
  }

  run(): SearchResult {
    const isFound = this.#serve(0, 0);
    if (this.#failure !== null) return { type: 'failed', message: this.#failure };
    if (isFound) {
      const own = this.#picks.filter(({ demand, offered }) => !demand.isAdmin && !isShareable(offered));
      const keys = new Set(own.map(({ offered }) => offered.key));
      assert(keys.size === own.length, 'a device that is not shared serves one request', { devices: own.length });
      return { type: 'found', picks: this.#picks };
    }
    if (this.#steps > allocationStepsMax) return { type: 'nothing', message: 'timed out trying to allocate devices' };
    const isInvalid = this.#offers.some(({ pool }) => pool.problem === 'invalid');
    return {
      type: 'nothing',
      message: isInvalid ? 'invalid resource pools were encountered' : 'cannot allocate all claims',
    };
  }

  /** Finds devices for this request and all after it. */
  #serve(claim: number, request: number): boolean {
    const requests = this.#claims[claim];
    if (requests === undefined) return true;
    const alternatives = requests[request];
    if (alternatives === undefined) return this.#serve(claim + 1, 0);
    return alternatives.some((demand) => {
      if (this.#isOver) return false;
      const serveRest = (): boolean => this.#serve(claim, request + 1);
      if (demand.asked.allocationMode === 'All') return this.#takeAll(demand, serveRest);
      return this.#take(demand, demand.asked.count ?? 1, 0, serveRest);
    });
  }

  /** Chooses `count` of the devices that match the request, none of them before `first`. */
  #take(demand: Demand, count: number, first: number, serveRest: () => boolean): boolean {
    if (count === 0) return serveRest();
    const offers = this.#selectedBy(demand);
    const isHopeless = countLeft(offers, first, count, (offered) => this.#isFree(demand, offered)) < count;
    if (isHopeless || this.#countOf(demand.claim) + count > devicesPerClaimMax) return false;
    for (let index = first; index < offers.length; index += 1) {
      const offer = offers[index] as Offer;
      if (!this.#pick(demand, offer)) continue;
      // A device that can be shared can be chosen twice for one request.
      const next = isShareable(offer.offered) ? index : index + 1;
      if (this.#take(demand, count - 1, next, serveRest)) return true;
      this.#picks.pop();
      if (this.#isOver) return false;
    }
    return false;
  }

  #takeAll(demand: Demand, serveRest: () => boolean): boolean {
    const unusable = this.#offers.find(({ pool }) => pool.problem !== null)?.pool;
    if (unusable !== undefined) {
      this.#failure = problemWith(unusable, demand);
      return false;
    }
    const selected = this.#selectedBy(demand);
    const before = this.#picks.length;
    const isPossible = selected.length > 0 && this.#countOf(demand.claim) + selected.length <= devicesPerClaimMax;
    if (isPossible && selected.every((offer) => this.#pick(demand, offer)) && serveRest()) return true;
    this.#picks.length = before;
    return false;
  }

  /** Chooses a device if the request can have it. */
  #pick(demand: Demand, { pool, offered }: Offer): boolean {
    this.#steps += 1;
    if (this.#isOver || !this.#isFree(demand, offered)) return false;
    const { tolerations, capacity } = demand.asked;
    if ((offered.device.taints ?? []).some((taint) => repels(taint, tolerations))) return false;
    if (!demand.isAdmin && !hasCountersFor(offered, pool, (key) => this.#isUsed(key))) return false;
    const isShared = isShareable(offered);
    const share = shareOf(offered, capacity?.requests, isShared && !demand.isAdmin ? this.#sharesOf(offered.key) : []);
    if (share === null) return false;
    const next: Pick = { demand, request: demand.name, offered, share: isShared ? share : null };
    const own = this.#picks.filter((pick) => pick.demand.claim === demand.claim);
    if (!isAllowed(demand.claim.spec.devices?.constraints ?? [], own, next)) return false;
    this.#picks.push(next);
    return true;
  }

  #isFree(demand: Demand, offered: OfferedDevice): boolean {
    if (demand.isAdmin) {
      return !this.#picks.some((pick) => pick.demand.claim === demand.claim && pick.offered.key === offered.key);
    }
    return isShareable(offered) || !this.#isUsed(offered.key);
  }

  #isUsed(key: string): boolean {
    return (
      this.#holdersOf(key).length > 0 ||
      this.#picks.some(({ demand, offered }) => !demand.isAdmin && offered.key === key)
    );
  }

  #sharesOf(key: string): readonly Share[] {
    const picked = this.#picks.filter(({ demand, offered }) => !demand.isAdmin && offered.key === key);
    return [
      ...this.#holdersOf(key).map(({ consumedCapacity = {} }) => consumedCapacity),
      ...picked.map(({ share }) => share ?? {}),
    ];
  }

  #selectedBy(demand: Demand): readonly Offer[] {
    const known = this.#selected.get(demand);
    if (known !== undefined) return known;
    const selected = this.#offers.filter(({ pool, offered }) => {
      if (pool.problem !== null) return false;
      const verdict = this.#selection.judge(demand, offered);
      if (verdict.type === 'failed') this.#failure ??= verdict.message;
      return verdict.type === 'chosen';
    });
    this.#selected.set(demand, selected);
    return selected;
  }

  #countOf(claim: ResourceClaim): number {
    return this.#picks.filter(({ demand }) => uidOf(demand.claim) === uidOf(claim)).length;
  }

  get #isOver(): boolean {
    return this.#failure !== null || this.#steps > allocationStepsMax;
  }
}

function isShareable({ device }: OfferedDevice): boolean {
  return device.allowMultipleAllocations === true;
}

/** Returns the number of free devices from `first` on, or `enough` if one of them can be shared. */
function countLeft(
  offers: readonly Offer[],
  first: number,
  enough: number,
  isFree: (offered: OfferedDevice) => boolean,
): number {
  let count = 0;
  for (let index = first; index < offers.length && count < enough; index += 1) {
    const { offered } = offers[index] as Offer;
    if (isShareable(offered)) return enough;
    if (isFree(offered)) count += 1;
  }
  return count;
}

function problemWith({ key, problem }: DevicePool, { claim, name }: Demand): string {
  const state = problem === 'incomplete' ? 'being updated' : 'invalid';
  return `${claimWord(claim)}, request ${name}: asks for all devices, but resource pool ${key} is currently ${state}`;
}

function repels(taint: DeviceTaint, tolerations: readonly DeviceToleration[] = []): boolean {
  const isKnown = taint.effect === 'NoSchedule' || taint.effect === 'NoExecute';
  return isKnown && tolerationOf(taint, tolerations) === undefined;
}
