/**
 * Formats doubles for the CEL functions `string` and `format` as Go does: with its package fmt, and with
 * golang.org/x/text for the locale en_US.
 */

/** Returns the shortest text, as `%g` does: `1.5`, `1e+06`. */
export function shortestText(value: number): string {
  if (!Number.isFinite(value)) return Number.isNaN(value) ? 'NaN' : value > 0 ? '+Inf' : '-Inf';
  if (Object.is(value, -0)) return '-0';
  const text = value.toExponential();
  const exponent = Number(text.split('e')[1]);
  return exponent >= -4 && exponent < 6 ? String(value) : text.replace(/(?<=e.)\d$/, '0$&');
}

/** Returns a string such as `1,234.50`. A half is rounded to an even digit. */
export function fixedText(value: number, decimals: number): string {
  if (!Number.isFinite(value)) return symbolOf(value);
  // Doubling is exact, so this finds the fraction that the double stands for.
  let whole = Math.abs(value);
  let divisor = 1n;
  while (!Number.isInteger(whole)) [whole, divisor] = [whole * 2, divisor * 2n];
  const scaled = BigInt(whole) * 10n ** BigInt(decimals);
  const lower = scaled / divisor;
  const twiceRest = (scaled % divisor) * 2n;
  const isUp = twiceRest > divisor || (twiceRest === divisor && lower % 2n === 1n);
  const digits = String(lower + BigInt(isUp)).padStart(decimals + 1, '0');
  const point = digits.length - decimals;
  const grouped = digits.slice(0, point).replace(/\B(?=(\d{3})+$)/g, ',');
  return `${value < 0 ? '-' : ''}${grouped}${decimals > 0 ? '.' : ''}${digits.slice(point)}`;
}

/** Returns a string such as `3.14×10⁰⁰`, with at least two digits in the exponent. */
export function scientificText(value: number, decimals: number): string {
  if (!Number.isFinite(value)) return symbolOf(value);
  const [mantissa = '', exponent = '0'] = value.toExponential(decimals).split('e');
  const digits = exponent.slice(1).padStart(2, '0');
  const raised = digits.replace(/\d/g, (digit) => '⁰¹²³⁴⁵⁶⁷⁸⁹'.charAt(Number(digit)));
  return `${mantissa}×10${exponent.startsWith('-') ? '⁻' : ''}${raised}`;
}

function symbolOf(value: number): string {
  return String(value).replace('Infinity', '∞');
}
