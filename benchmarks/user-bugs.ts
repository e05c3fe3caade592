/**
 * Measures how many runs `fuzz` needs to find the bug of each program in benchmarks/user-bugs, and whether the trace
 * shows its cause. `npm run bench -- user-bugs [PROGRAM...]`. README.md describes the programs and the variables.
 */

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { FaultPlan } from '../src/index.ts';
import { fuzz, replay } from '../src/lab/index.ts';
import { runsWithRandomFaults } from './random-faults.ts';
import type { Figure } from './statistics.ts';

const programsFolder = 'benchmarks/user-bugs';
const search = { runs: 100, failuresMax: 1, threads: 1 };

interface UserBug {
  readonly buggy: string;
  readonly fixed: string;
  /** A fault plan that shows the bug with this `seed`. */
  readonly faults: FaultPlan;
  readonly seed: number;
  /** A trace shows the cause if it matches all of these. */
  readonly cause: readonly RegExp[];
}

export function userBugNames(): string[] {
  return readdirSync(programsFolder)
    .flatMap((file) => /^([\w-]+)\.mjs$/.exec(file)?.[1] ?? [])
    .sort();
}

/** Loads a program, and replaces each `@label` in its `cause` with the source location that traces print. */
export async function loadUserBug(name: string): Promise<UserBug> {
  const buggy = `${programsFolder}/${name}.mjs`;
  const { faults, seed, cause }: UserBug = await import(pathToFileURL(resolve(buggy)).href);
  const lines = readFileSync(buggy, 'utf8').split(/\r?\n/);
  const locationOf = (label: string): string => {
    const index = lines.findIndex((line) => line.endsWith(`// ${label}`));
    if (index < 0) throw new Error(`no line of ${buggy} ends with "// ${label}"`);
    return `${name}\\.mjs:${index + 1}\\]`;
  };
  const located = cause.map(({ source, flags }) => new RegExp(source.replace(/@\w+/g, locationOf), flags));
  return { buggy, fixed: `${programsFolder}/${name}.fixed.mjs`, faults, seed, cause: located };
}

/** Fuzzes the programs among `names`, or all programs if it has none. */
export async function benchUserBugs(names: readonly string[]): Promise<Figure[]> {
  const chosen = userBugNames().filter((name) => names.includes(name));
  const programs = chosen.length > 0 ? chosen : userBugNames();
  const seeds = (process.env['USER_BUGS_SEEDS'] ?? '1,2,3').split(',').map(Number);
  const kept = process.env['USER_BUGS_FOLDER'];
  const root = kept ?? mkdtempSync(join(tmpdir(), 'user-bugs-'));
  const counts = { found: 0, explained: 0, alarms: 0, baseline: 0 };
  const checksFixed = process.env['USER_BUGS_FIXED'] === 'yes';
  printRow('program', 'seed', 'runs', 'random faults', 'cause in trace', checksFixed ? 'fixed variant' : '');
  try {
    for (const name of programs) {
      const program = await loadUserBug(name);
      for (const seed of seeds) {
        const folder = join(root, `${name}-${seed}`);
        mkdirSync(folder, { recursive: true });
        const finding = await find(program, seed, folder);
        const fixed = checksFixed ? (await fuzz(program.fixed, { seed, folder, ...search })).outcome : '';
        const baseline = await runsWithRandomFaults(program.buggy, seed, search.runs);
        if (baseline !== null) counts.baseline += 1;
        if (finding !== null) counts.found += 1;
        if (finding?.showsCause) counts.explained += 1;
        if (fixed === 'violated') counts.alarms += 1;
        const shown = finding?.showsCause ? 'yes' : 'no';
        const runs = [finding?.runs, baseline].map((count) => String(count ?? 'missed'));
        printRow(name, String(seed), ...runs, finding === null ? '-' : shown, fixed);
      }
    }
  } finally {
    if (kept === undefined) rmSync(root, { recursive: true });
  }
  const unit = `of ${programs.length * seeds.length} searches`;
  return [
    { name: `found within ${search.runs} runs`, value: counts.found, unit },
    { name: 'found by plain random faults', value: counts.baseline, unit },
    { name: 'found, with the cause in the trace', value: counts.explained, unit },
    ...(checksFixed ? [{ name: 'violations in fixed variants', value: counts.alarms, unit }] : []),
  ];
}

/** Resolves with the result of one search, or with null if it has missed the bug. */
async function find(
  { buggy, cause }: UserBug,
  seed: number,
  folder: string,
): Promise<{ readonly runs: number; readonly showsCause: boolean } | null> {
  const [failure] = (await fuzz(buggy, { seed, folder, ...search })).failures;
  if (failure === undefined) return null;
  using run = await replay(failure.file);
  const { text } = run.before(run.violation);
  writeFileSync(join(folder, 'trace.txt'), `${text}\n`);
  return { runs: failure.firstRun, showsCause: cause.every((pattern) => pattern.test(text)) };
}

function printRow(...cells: readonly string[]): void {
  const row = cells.map((cell) => cell.padEnd(16)).join('');
  process.stdout.write(`${row.trimEnd()}\n`);
}
