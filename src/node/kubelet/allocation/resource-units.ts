/** Converts resource amounts, which the kubelet stores in billionths of a unit, to the units that its messages show. */
export const nanosPerUnit = 1_000_000_000n;
const nanosPerMilli = 1_000_000n;

/** Returns the unit in billionths: CPU is shown in thousandths, everything else in whole units. */
export function displayUnitOf(resource: string): bigint {
  return resource === 'cpu' ? nanosPerMilli : nanosPerUnit;
}
