/** Parses durations that people type. */

const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };

/** Returns the milliseconds of `500ms`, `5s`, `1.5m`, `1h`. Returns null for other strings and for zero. */
export function parseDurationMs(text: string): number | null {
  const [, amount = '', unit = ''] = /^(\d+(?:\.\d+)?)(ms|s|m|h)$/.exec(text) ?? [];
  const durationMs = Number(amount) * (unitMs[unit] ?? Number.NaN);
  return durationMs > 0 && Number.isFinite(durationMs) ? durationMs : null;
}
