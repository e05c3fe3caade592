/** Parses durations that people type. */

const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };

const part = /(\d+(?:\.\d+)?)(ms|s|m|h)/gy;

/** Returns the milliseconds of `500ms`, `5s`, `1.5m`, `1m30s`. Returns null for other strings and for zero. */
export function parseDurationMs(text: string): number | null {
  const parts = [...text.matchAll(part)];
  if (parts.map(([whole]) => whole).join('') !== text) return null;
  const durationMs = parts.reduce((sum, [, amount, unit = '']) => sum + Number(amount) * (unitMs[unit] ?? 0), 0);
  return durationMs > 0 && Number.isFinite(durationMs) ? durationMs : null;
}
