/** Parses durations for `sleep` and `timeout`. */
import { UsageError } from './tool.ts';

const units: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3_600, d: 86_400 };

/** Parses `10`, `0.5`, `2m`, `infinity`. Throws UsageError. */
export function durationMs(text: string): number {
  if (text === 'infinity' || text === 'inf') return Number.POSITIVE_INFINITY;
  const unit = units[text.at(-1) ?? ''];
  const amount = Number(unit === undefined ? text : text.slice(0, -1));
  if (text === '' || !Number.isFinite(amount) || amount < 0) throw new UsageError(`invalid number '${text}'`);
  return amount * (unit ?? 1) * 1_000;
}
