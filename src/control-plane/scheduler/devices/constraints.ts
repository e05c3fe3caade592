/**
 * Checks the constraints among the devices of one claim: attributes that must be equal, or different.
 * Models k8s.io/dynamic-resource-allocation/structured/internal/incubating/constraint.go.
 */
import { splitName } from '../../../kubernetes/kinds/devices/selector.ts';
import type { DeviceAttribute } from '../../../kubernetes/kinds/devices/types.ts';
import type { DeviceConstraint } from '../../../kubernetes/kinds/resourceclaim/types.ts';
import type { OfferedDevice } from './pools.ts';

/** A device that is chosen for a request. */
export interface Choice {
  /** `request`, or `request/alternative`. */
  readonly request: string;
  readonly offered: OfferedDevice;
}

/** Tells whether a claim with the devices `chosen` can also have `next`. */
export function isAllowed(constraints: readonly DeviceConstraint[], chosen: readonly Choice[], next: Choice): boolean {
  return constraints.every((constraint) => {
    if (!concerns(constraint, next)) return true;
    const { matchAttribute, distinctAttribute } = constraint;
    const name = matchAttribute ?? distinctAttribute ?? '';
    const own = valueOf(next.offered, name);
    if (own === undefined) return false;
    const others = chosen.filter((choice) => concerns(constraint, choice)).map(({ offered }) => valueOf(offered, name));
    return others.every((other) => (other === own) === (matchAttribute !== undefined));
  });
}

function concerns({ requests = [] }: DeviceConstraint, { request }: Choice): boolean {
  return requests.length === 0 || requests.includes(request) || requests.includes(request.replace(/\/.*/, ''));
}

/** Returns the value with its type, so that equal values have equal strings; undefined if the device has none. */
function valueOf({ device, driver }: OfferedDevice, fullName: string): string | undefined {
  const [domain, name] = splitName(fullName, driver);
  const { attributes = {} } = device;
  const attribute = ownOf(attributes, fullName) ?? (domain === driver ? ownOf(attributes, name) : undefined);
  const [entry] = Object.entries(attribute ?? {});
  return entry === undefined ? undefined : `${entry[0]} ${String(entry[1])}`;
}

function ownOf(attributes: Readonly<Record<string, DeviceAttribute>>, name: string): DeviceAttribute | undefined {
  return Object.hasOwn(attributes, name) ? attributes[name] : undefined;
}
