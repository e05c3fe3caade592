/**
 * Values that are a number or a string: ports by number or name, amounts or percentages. Models apimachinery
 * pkg/util/intstr.
 */

export type IntOrString = number | string;

export function isPercentage(value: IntOrString): boolean {
  return typeof value === 'string' && /^\d+%$/.test(value);
}

/**
 * Returns `value` as a number. A percentage is computed from `total`. Returns undefined if `value` is neither a number
 * nor a percentage.
 */
export function scaledValue(value: IntOrString, total: number, rounding: 'up' | 'down'): number | undefined {
  if (typeof value === 'number') return value;
  if (!isPercentage(value)) return undefined;
  // Validation sets no limit on the digits, and an infinite percentage of 0 would be NaN.
  const share = (Math.min(Number(value.slice(0, -1)), Number.MAX_SAFE_INTEGER) * total) / 100;
  return rounding === 'up' ? Math.ceil(share) : Math.floor(share);
}
