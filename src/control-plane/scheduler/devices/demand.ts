/**
 * Prepares the device requests of a ResourceClaim for the scheduler's device search. A `Demand` is one way to satisfy a
 * request (its `exactly`, or one entry of `firstAvailable`), with its DeviceClass looked up.
 */
import type { DeviceClass } from '../../../kubernetes/kinds/deviceclass/types.ts';
import type { DeviceDemand } from '../../../kubernetes/kinds/devices/types.ts';
import type {
  DeviceRequest,
  ExactDeviceRequest,
  ResourceClaim,
} from '../../../kubernetes/kinds/resourceclaim/types.ts';

export interface Demand {
  readonly claim: ResourceClaim;
  /** `request`, or `request/alternative`. */
  readonly name: string;
  readonly asked: DeviceDemand;
  readonly isAdmin: boolean;
  readonly deviceClass: DeviceClass;
}

/** A list of alternatives for each request, in order of preference. */
export type Demands = readonly (readonly Demand[])[];

/** Returns the demands of a claim, or an error message if a DeviceClass does not exist. */
export function demandsOf(claim: ResourceClaim, classOf: (name: string) => DeviceClass | undefined): Demands | string {
  const demands: (readonly Demand[])[] = [];
  for (const request of claim.spec.devices?.requests ?? []) {
    const alternatives: Demand[] = [];
    for (const [name, asked] of alternativesOf(request)) {
      const deviceClass = classOf(asked.deviceClassName);
      if (deviceClass === undefined) return `request ${name}: device class ${asked.deviceClassName} does not exist`;
      const isAdmin = (asked as ExactDeviceRequest).adminAccess === true;
      alternatives.push({ claim, name, asked, isAdmin, deviceClass });
    }
    demands.push(alternatives);
  }
  return demands;
}

function alternativesOf({ name, exactly, firstAvailable = [] }: DeviceRequest): readonly [string, DeviceDemand][] {
  if (exactly !== undefined) return [[name, exactly]];
  return firstAvailable.map((alternative) => [`${name}/${alternative.name}`, alternative]);
}
