/** Parsers for arguments and options. Each throws InvalidArgumentError with the expected form. */

import { InvalidArgumentError } from 'commander';
import type { BugName } from '../../base/bugs.ts';
import { parseDurationMs } from '../../base/duration.ts';
import { clusterOptions } from '../../cluster/core/options/table.ts';
import { count } from '../../cluster/core/options/value-types.ts';
import { parser } from './option-flags.ts';

export function duration(text: string): number {
  const durationMs = parseDurationMs(text);
  if (durationMs === null) throw new InvalidArgumentError('Must be a duration such as 500ms, 5s or 1m.');
  return durationMs;
}

export function wholeNumber(min: number, max: number): (text: string) => number {
  return parser(count(min, max));
}

/** Takes a probability such as `0.2` or `20%`. */
export function probability(text: string): number {
  const [, number = '', percent] = /^(\d+(?:\.\d+)?)(%)?$/.exec(text) ?? [];
  const value = number === '' ? Number.NaN : Number(number) / (percent === undefined ? 1 : 100);
  if (value >= 0 && value <= 1) return value;
  throw new InvalidArgumentError('Must be a probability such as 0.2 or 20%.');
}

/** Takes known bugs of the laboratory, separated by commas. */
export const bugs: (text: string) => readonly BugName[] = parser(clusterOptions.bugs);
