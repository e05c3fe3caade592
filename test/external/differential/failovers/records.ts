/** The recorded rounds of each side, in recorded/SIDE.jsonl. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { Findings } from './probe.ts';

export const sides = ['real', 'threads', 'simulation'] as const;
export type Side = (typeof sides)[number];

type Line = readonly [scenario: string, findings: Findings, versions?: string];

const fileOf = (side: Side): string => `test/external/differential/failovers/recorded/${side}.jsonl`;

function linesOf(side: Side): readonly Line[] {
  const text = existsSync(fileOf(side)) ? readFileSync(fileOf(side), 'utf8') : '';
  return (text.match(/.+/g) ?? []).map((line) => JSON.parse(line));
}

export function recorded(side: Side, scenario: string): readonly Findings[] {
  return linesOf(side).flatMap(([name, findings]) => (name === scenario ? [findings] : []));
}

/** Returns the seeds of the drawn scenarios that the real programs have run. */
export function recordedSeeds(): readonly number[] {
  const seeds = linesOf('real').flatMap(([name]) => /^seed (\d+):/.exec(name)?.[1] ?? []);
  return [...new Set(seeds)].map(Number).sort((a, b) => a - b);
}

/** Returns the versions of the real programs that have run these scenarios. */
export function recordedVersions(scenarios: readonly string[]): readonly string[] {
  return [...new Set(linesOf('real').flatMap(([name, , versions]) => (scenarios.includes(name) && versions) || []))];
}

/** Replaces the rounds of a scenario. Only the real side has `versions`. */
export function record(side: Side, scenario: string, rounds: readonly Findings[], versions?: string): void {
  const added = rounds.map((each): Line => (versions === undefined ? [scenario, each] : [scenario, each, versions]));
  const lines = [...linesOf(side).filter(([name]) => name !== scenario), ...added];
  const rounded = (_: string, value: unknown) => (typeof value === 'number' ? Math.round(value) : value);
  writeFileSync(fileOf(side), lines.map((line) => `${JSON.stringify(line, rounded)}\n`).join(''));
}
