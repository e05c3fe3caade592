/** The recorded rounds of each side, in recorded/SIDE.jsonl. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { Findings } from './probe.ts';

export const sides = ['real', 'threads', 'simulation'] as const;
export type Side = (typeof sides)[number];

type Line = readonly [scenario: string, findings: Findings];

const fileOf = (side: Side): string => `test/differential/failovers/recorded/${side}.jsonl`;

function linesOf(side: Side): readonly Line[] {
  const text = existsSync(fileOf(side)) ? readFileSync(fileOf(side), 'utf8') : '';
  return (text.match(/.+/g) ?? []).map((line) => JSON.parse(line));
}

export function recorded(side: Side, scenario: string): readonly Findings[] {
  return linesOf(side).flatMap(([name, findings]) => (name === scenario ? [findings] : []));
}

/** Replaces the rounds of a scenario. */
export function record(side: Side, scenario: string, rounds: readonly Findings[]): void {
  const lines = [...linesOf(side).filter(([name]) => name !== scenario), ...rounds.map((each) => [scenario, each])];
  const rounded = (_: string, value: unknown) => (typeof value === 'number' ? Math.round(value) : value);
  writeFileSync(fileOf(side), lines.map((line) => `${JSON.stringify(line, rounded)}\n`).join(''));
}
