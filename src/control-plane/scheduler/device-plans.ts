/**
 * Devices that are planned for scheduled pods, until the cache of ResourceClaims shows them. Without these plans, two
 * pods could get the same device.
 * Models kubernetes pkg/scheduler/framework/plugins/dynamicresources/dra_manager.go, allocations in flight.
 */

import { assert } from '../../base/assert.ts';
import { uidOf } from '../../kubernetes/api/object-meta.ts';
import { deviceKey } from '../../kubernetes/kinds/devices/device-key.ts';
import type { AllocatedDevice, Allocation, ResourceClaim } from '../../kubernetes/kinds/resourceclaim/types.ts';

export interface DevicePlan {
  readonly claim: ResourceClaim;
  readonly allocation: Allocation;
}

export interface PlannedDevice extends AllocatedDevice {
  /** The uid of the claim that the device is planned for. */
  readonly claimUid: string;
}

const none: readonly never[] = [];

export class DevicePlans {
  readonly #plans = new Map<string, readonly DevicePlan[]>();
  readonly #claims = new Set<string>();
  readonly #devices = new Map<string, readonly PlannedDevice[]>();

  /** Returns the plans for a pod by its uid. */
  get(uid: string): readonly DevicePlan[] {
    return this.#plans.get(uid) ?? none;
  }

  /** Tells whether a claim is being allocated, by its uid. */
  isPlanned(claimUid: string): boolean {
    return this.#claims.has(claimUid);
  }

  /** Returns the plans for a device, by `driver/pool/device`. */
  holders(device: string): readonly PlannedDevice[] {
    return this.#devices.get(device) ?? none;
  }

  /** @internal */
  set(uid: string, plans: readonly DevicePlan[]): void {
    this.delete(uid);
    if (plans.length === 0) return;
    this.#plans.set(uid, plans);
    for (const { claim, allocation } of plans) {
      const claimUid = uidOf(claim);
      assert(!this.#claims.has(claimUid), 'a claim is allocated for one pod at a time', { claimUid, uid });
      this.#claims.add(claimUid);
      for (const device of allocation.devices?.results ?? []) {
        if (device.adminAccess === true) continue;
        const key = deviceKey(device);
        const isFree = device.shareID !== undefined || this.holders(key).length === 0;
        assert(isFree, 'a device that is not shared is planned for one claim', { key, claimUid });
        this.#devices.set(key, [...this.holders(key), { ...device, claimUid }]);
      }
    }
  }

  /** @internal */
  delete(uid: string): void {
    for (const { claim, allocation } of this.get(uid)) {
      const claimUid = uidOf(claim);
      this.#claims.delete(claimUid);
      for (const device of allocation.devices?.results ?? []) {
        const key = deviceKey(device);
        const others = this.holders(key).filter((holder) => holder.claimUid !== claimUid);
        if (others.length > 0) this.#devices.set(key, others);
        else this.#devices.delete(key);
      }
    }
    this.#plans.delete(uid);
  }
}
