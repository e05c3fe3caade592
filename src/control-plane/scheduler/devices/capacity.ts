/**
 * Computes how much of a device a request takes. A device that only one claim can have just has to be large enough. If
 * several claims can share it, each takes a share, rounded up as the driver specifies.
 * Models k8s.io/dynamic-resource-allocation/structured/internal/incubating/consumable_capacity.go.
 */
import { formatQuantity, parseQuantity, type Quantity } from '../../../kubernetes/api/quantity.ts';
import { splitName } from '../../../kubernetes/kinds/devices/selector.ts';
import type { DeviceCapacity } from '../../../kubernetes/kinds/devices/types.ts';
import type { ResourceList } from '../../../kubernetes/kinds/resource-list.ts';
import type { OfferedDevice } from './pools.ts';

/** Amounts by the device's names of its capacities. */
export type Share = Readonly<Record<string, string>>;

const nothing: Quantity = { nanos: 0n, format: 'decimal' };

/** Returns the share that a request takes of a device whose shares `taken` are in use; null if not enough is left. */
export function shareOf(
  offered: OfferedDevice,
  requests: ResourceList = {},
  taken: readonly Share[] = [],
): Share | null {
  const { device, driver } = offered;
  const fullName = (name: string): string => splitName(name, driver).join('/');
  const asked = new Map(Object.entries(requests).map(([name, amount]) => [fullName(name), quantityOf(amount)]));
  const share: Record<string, string> = {};
  for (const [name, capacity] of Object.entries(device.capacity ?? {})) {
    const amount = roundedUp(asked.get(fullName(name)), capacity);
    asked.delete(fullName(name));
    if (amount === null) return null;
    const others = taken.reduce((sum, other) => sum + quantityOf(other[name]).nanos, 0n);
    if (others + amount.nanos > quantityOf(capacity.value).nanos) return null;
    share[name] = formatQuantity(amount);
  }
  // A request for a capacity that the device does not have cannot be met.
  return asked.size === 0 ? share : null;
}

/** Returns the amount, rounded up as the driver specifies; null if it exceeds the largest share. */
function roundedUp(asked: Quantity | undefined, { value, requestPolicy = {} }: DeviceCapacity): Quantity | null {
  const { validRange, validValues = [] } = requestPolicy;
  if (asked === undefined) return quantityOf(requestPolicy.default ?? value);
  if (validValues.length > 0) {
    return validValues.map(quantityOf).find(({ nanos }) => nanos >= asked.nanos) ?? null;
  }
  if (validRange?.min === undefined) return asked;
  const min = quantityOf(validRange.min).nanos;
  const step = quantityOf(validRange.step).nanos;
  const above = asked.nanos > min ? asked.nanos - min : 0n;
  const steps = step > 0n ? ((above + step - 1n) / step) * step : above;
  const nanos = min + steps;
  if (validRange.max !== undefined && nanos > quantityOf(validRange.max).nanos) return null;
  return { ...asked, nanos };
}

function quantityOf(text: string | undefined): Quantity {
  return text === undefined ? nothing : (parseQuantity(text) ?? nothing);
}
