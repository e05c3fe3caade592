/**
 * Durations in the format of Go, which messages of Kubernetes contain: `10s`, `1m20s`, `5m0s`, `1.5s`, `150ms`.
 */

/** Formats milliseconds like time.Duration.String in Go. */
export function goDuration(ms: number): string {
  if (ms === 0) return '0s';
  if (ms < 0) return `-${goDuration(-ms)}`;
  if (ms < 1) return `${Number((ms * 1_000).toFixed(3))}µs`;
  if (ms < 1_000) return `${Number(ms.toFixed(6))}ms`;
  const hours = Math.floor(ms / 3_600_000);
  const minutes = Math.floor(ms / 60_000) % 60;
  const seconds = `${Number(((ms % 60_000) / 1_000).toFixed(9))}s`;
  return hours > 0 ? `${hours}h${minutes}m${seconds}` : minutes > 0 ? `${minutes}m${seconds}` : seconds;
}

/** Go counts nanoseconds in 64 bits, which is about 292 years. */
const durationMsMax = 2 ** 63 / 1e6;

const unitMs: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3,
  μs: 1e-3,
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
};

/**
 * Parses a duration like time.ParseDuration in Go, such as `1h2m3.5s` or `-300ms`. Returns milliseconds, or undefined
 * for an invalid text.
 */
export function parseGoDuration(text: string): number | undefined {
  const [, sign, parts] =
    /^([+-]?)((?:(?:\d+(?:\.\d*)?|\.\d+)(?:ns|us|\u00b5s|\u03bcs|ms|s|m|h))+|0)$/.exec(text) ?? [];
  if (parts === undefined) return undefined;
  let totalMs = 0;
  for (const [, amount, unit] of parts.matchAll(/([\d.]+)([a-z\u00b5\u03bc]+)/g))
    totalMs += Number(amount) * (unitMs[unit ?? ''] ?? 0);
  // In floating point, `1.15m` is a little less than 69 s.
  const roundedMs = Number(totalMs.toFixed(6));
  return sign === '-' ? -roundedMs : roundedMs;
}

/** Returns the error message of Go for a duration, or null. Unlike `parseGoDuration`, it also checks the range. */
export function goDurationProblem(text: string): string | null {
  const isValid = (part: string): boolean => Math.abs(parseGoDuration(part) ?? Number.NaN) <= durationMsMax;
  if (isValid(text)) return null;
  const quoted = JSON.stringify(text);
  for (const [, amount = '', unit = ''] of text.replace(/^[+-]/, '').matchAll(/(\d*\.?\d*)([^\d.]*)/g)) {
    if (!/\d/.test(amount)) break;
    if (unit === '') return `time: missing unit in duration ${quoted}`;
    if (!Object.hasOwn(unitMs, unit)) return `time: unknown unit ${JSON.stringify(unit)} in duration ${quoted}`;
    if (!isValid(amount + unit)) break;
  }
  return `time: invalid duration ${quoted}`;
}
