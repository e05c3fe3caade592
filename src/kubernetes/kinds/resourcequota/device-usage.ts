/**
 * Computes the maximum number of devices of each DeviceClass that a claim can get.
 * Models kubernetes pkg/quota/v1/evaluator/core/resource_claims.go Usage.
 */
import type { DeviceDemand } from '../devices/types.ts';
import type { ResourceClaim } from '../resourceclaim/types.ts';
import { resultsMax } from '../resourceclaim/validate-status.ts';

/** In a quota, the name of a DeviceClass with this suffix limits the number of its devices. */
export const devicesSuffix = '.deviceclass.resource.k8s.io/devices';

/**
 * Returns the numbers by their names in quotas. Of several alternatives, the highest number is used for each
 * DeviceClass.
 */
export function deviceUsageOf({ spec }: ResourceClaim): ReadonlyMap<string, number> {
  const usage = new Map<string, number>();
  for (const { exactly, firstAvailable = [] } of spec?.devices?.requests ?? []) {
    const most = new Map<string, number>();
    for (const demand of exactly === undefined ? firstAvailable : [exactly]) {
      const name = `${demand.deviceClassName}${devicesSuffix}`;
      most.set(name, Math.max(most.get(name) ?? 0, countOf(demand)));
    }
    for (const [name, count] of most) usage.set(name, (usage.get(name) ?? 0) + count);
  }
  return usage;
}

function countOf({ allocationMode, count = 1 }: DeviceDemand): number {
  // In the API server, a count above 2^53 is a bigint.
  return allocationMode === 'All' ? resultsMax : Number(count);
}
