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
  return sign === '-' ? -totalMs : totalMs;
}
