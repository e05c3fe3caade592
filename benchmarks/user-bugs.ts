/**
 * Measures how many runs `fuzz` needs to find the bug of each program in benchmarks/user-bugs, and whether the trace
 * shows its cause. `npm run bench -- user-bugs [PROGRAM...]`. README.md describes the programs and the variables.
 */

import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { FaultPlan } from '../src/index.ts';
import { type FuzzOptions, fuzz, replay } from '../src/lab.ts';
import { childrenCpuMs, needPostgres } from './postgres.ts';
import { MissingProgramError, needProgram } from './programs.ts';
import { runsWithRandomFaults } from './random-faults.ts';
import type { Figure } from './statistics.ts';
import { differenceText, readRecord, record, type SearchResult } from './user-bugs-record.ts';

const programsFolder = 'benchmarks/user-bugs';
const search = { failuresMax: 1, threads: 1 };
const fixedRuns = Number(process.env['USER_BUGS_FIXED_RUNS'] ?? 300);
const hasTraces = process.env['USER_BUGS_TRACES'] !== 'no';
const recordMode = process.env['USER_BUGS_RECORD'];

/** Of the searches with the seeds from 1 to `seeds`, `needed` must find the bug within `runs`. */
interface Aim {
  readonly runs: number;
  readonly seeds: number;
  readonly needed: number;
}

const usualAim: Aim = { runs: 100, seeds: 3, needed: 3 };
/** These bugs need two faults at the right moments. */
const aims: Readonly<Record<string, Aim>> = {
  twophase: { runs: 200, seeds: 6, needed: 6 },
  paxos: { runs: 100, seeds: 6, needed: 4 },
  votes: { runs: 300, seeds: 6, needed: 4 },
  ballots: { runs: 300, seeds: 3, needed: 2 },
};

interface Finding extends SearchResult {
  /** The CPU time of the runs, without the shrinking. */
  readonly cpuSeconds: number;
  readonly showsCause: boolean;
}

interface ProgramResult {
  readonly name: string;
  readonly findings: readonly Finding[];
  readonly meetsAim: boolean;
  /** The outcome of the fixed variant, or null if it was not fuzzed. */
  readonly fixed: string | null;
}

interface UserBug {
  readonly buggy: string;
  readonly fixed: string;
  /** A fault plan that shows the bug with any seed. */
  readonly faults: FaultPlan;
  /** The length of a run with that plan, in place of the test's own. */
  readonly seconds?: number | undefined;
  /** False if some seeds show the bug without a fault. */
  readonly needsFaults?: boolean | undefined;
  /** Tells the violation that the planted bug causes from others. */
  readonly symptom: RegExp;
  /** A trace shows the cause if it matches all of these. */
  readonly cause: readonly RegExp[];
}

export function userBugNames(): string[] {
  return readdirSync(programsFolder)
    .flatMap((file) => /^([\w-]+)\.mjs$/.exec(file)?.[1] ?? [])
    .sort();
}

/** The programs with a database need packages from the folder PUBLISHED, which `.ci/published` fills. */
export function hasPackages(name: string): boolean {
  return !/^(?:etcd|postgres|redis)-/.test(name) || process.env['PUBLISHED'] !== undefined;
}

/** Throws MissingProgramError. */
function needPrograms(names: readonly string[]): void {
  const lacking = names.filter((name) => !hasPackages(name));
  if (lacking.length > 0)
    throw new MissingProgramError(
      `the packages of ${lacking.join(', ')} are missing: run ".ci/published FOLDER" and set PUBLISHED=FOLDER, or name other programs`,
    );
  if (names.some((name) => name.startsWith('postgres-'))) needPostgres();
  if (names.some((name) => name.startsWith('redis-'))) needProgram('redis-server');
}

/** Loads a program, and replaces each `@label` in its `cause` with the source location that traces print. */
export async function loadUserBug(name: string): Promise<UserBug> {
  const buggy = `${programsFolder}/${name}.mjs`;
  const { cause, ...exported }: UserBug = await import(pathToFileURL(resolve(buggy)).href);
  const lines = readFileSync(buggy, 'utf8').split(/\r?\n/);
  const locationOf = (label: string): string => {
    const index = lines.findIndex((line) => line.endsWith(`// ${label}`));
    if (index < 0) throw new Error(`no line of ${buggy} ends with "// ${label}"`);
    return `${name}\\.mjs:${index + 1}\\]`;
  };
  const located = cause.map(({ source, flags }) => new RegExp(source.replace(/@\w+/g, locationOf), flags));
  return { ...exported, buggy, fixed: `${programsFolder}/${name}.fixed.mjs`, cause: located };
}

/** Fuzzes the programs among `names`, or all if it has none. Throws if one of them misses its aim or the record. */
export async function benchUserBugs(names: readonly string[]): Promise<Figure[]> {
  if (![undefined, 'write', 'check'].includes(recordMode))
    throw new Error(`USER_BUGS_RECORD is "${recordMode}"; use write or check`);
  const chosen = userBugNames().filter((name) => names.includes(name));
  const programs = chosen.length > 0 ? chosen : userBugNames();
  needPrograms(programs);
  const kept = process.env['USER_BUGS_FOLDER'];
  const root = kept ?? mkdtempSync(join(tmpdir(), 'user-bugs-'));
  const results: ProgramResult[] = [];
  printRow(
    'program',
    'median',
    'worst',
    'random faults',
    'cause in trace',
    'fixed variant',
    'runs (CPU seconds) by seed',
  );
  try {
    for (const name of programs) results.push(await measure(name, root));
  } finally {
    if (kept === undefined) rmSync(root, { recursive: true });
  }
  const findings = results.flatMap((result) => result.findings);
  const checked = results.filter(({ fixed }) => fixed !== null);
  const failed = results.filter(({ meetsAim, fixed }) => !meetsAim || (fixed ?? 'ok') !== 'ok');
  const problems = [
    failed.length > 0 ? `These programs miss their aim: ${failed.map(({ name }) => name).join(', ')}` : null,
    recordMode === 'check' ? differenceText(findings, readRecord()) : null,
  ].filter((problem) => problem !== null);
  if (problems.length > 0) throw new Error(problems.join('\n'));
  return [
    share('meet their aim', results, 'programs', ({ meetsAim }) => meetsAim),
    share('found', findings, 'searches', ({ isFound }) => isFound),
    ...(hasTraces
      ? [share('found, with the cause in the trace', findings, 'searches', (each) => each.showsCause)]
      : []),
    { name: 'all searches', value: findings.reduce((sum, each) => sum + each.cpuSeconds, 0), unit: 's of CPU time' },
    ...(checked.length > 0 ? [share('false alarms', checked, 'programs', ({ fixed }) => fixed === 'violated')] : []),
  ];
}

function share<Item>(name: string, items: readonly Item[], noun: string, counts: (item: Item) => boolean): Figure {
  return { name, value: items.filter(counts).length, unit: `of ${items.length} ${noun}` };
}

async function measure(name: string, root: string): Promise<ProgramResult> {
  const { USER_BUGS_SEEDS, USER_BUGS_FIXED, USER_BUGS_BASELINE } = process.env;
  const program = await loadUserBug(name);
  const aim = aims[name] ?? usualAim;
  const seeds = USER_BUGS_SEEDS?.split(',').map(Number) ?? Array.from({ length: aim.seeds }, (_, index) => index + 1);
  const findings: Finding[] = [];
  const baseline: number[] = [];
  for (const seed of seeds) {
    const folder = join(root, `${name}-${seed}`);
    mkdirSync(folder, { recursive: true });
    const finding = { program: name, seed, ...(await find(program, { seed, runs: aim.runs }, folder)) };
    findings.push(finding);
    if (recordMode === 'write') await record(finding);
    if (USER_BUGS_BASELINE !== 'no')
      baseline.push((await runsWithRandomFaults(program.buggy, seed, aim.runs)) ?? Infinity);
  }
  const ofFixed = { seed: seeds[0] ?? 1, runs: fixedRuns, folder: root, ...search };
  const fixed = USER_BUGS_FIXED === 'yes' ? (await fuzz(program.fixed, ofFixed)).outcome : null;
  const runs = findings.map(runsUntilFound);
  const found = runs.filter(Number.isFinite).length;
  const explained = `${findings.filter(({ showsCause }) => showsCause).length} of ${found}`;
  const summary = [medianOf(runs), Math.max(...runs), medianOf(baseline)].map(runsText);
  printRow(
    name,
    ...summary,
    hasTraces ? explained : '-',
    fixed ?? '-',
    findings.map((each) => `${runsText(runsUntilFound(each))} (${each.cpuSeconds.toFixed(1)})`).join(' '),
  );
  return { name, findings, meetsAim: found * aim.seeds >= aim.needed * seeds.length, fixed };
}

/** Only the first failure counts, as it was before the shrinking, so the runs are the same without traces. */
async function find(
  { buggy, symptom, cause }: UserBug,
  options: FuzzOptions,
  folder: string,
): Promise<Omit<Finding, 'program' | 'seed'>> {
  const startSeconds = usedCpuSeconds();
  const stop = new AbortController();
  let cpuSeconds = 0;
  let found = '';
  const onProgress = (): void => {
    cpuSeconds = usedCpuSeconds() - startSeconds;
    if (found !== '' && !hasTraces) stop.abort();
  };
  const onFound = (text: string): void => void (found ||= text);
  const report = await fuzz(buggy, { folder, onProgress, onFound, signal: stop.signal, ...search, ...options });
  const [failure] = report.failures;
  const isFound = symptom.test(found);
  const result = { runs: report.runs, isFound, cpuSeconds, showsCause: false };
  if (failure !== undefined && !isFound) printRow(`${buggy} has another failure with seed ${options.seed}: ${found}`);
  if (failure === undefined || !isFound || !hasTraces) return result;
  using run = await replay(failure.file);
  const { text } = run.before(run.violation);
  writeFileSync(join(folder, 'trace.txt'), `${text}\n`);
  return { ...result, showsCause: cause.every((pattern) => pattern.test(text)) };
}

/** On Linux, this includes the database servers that have ended. */
function usedCpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6 + (existsSync('/proc/self/stat') ? childrenCpuMs() / 1_000 : 0);
}

function runsUntilFound({ runs, isFound }: Finding): number {
  return isFound ? runs : Infinity;
}

/** Of two middle values, returns the higher one. */
function medianOf(runs: readonly number[]): number | undefined {
  return runs.toSorted((left, right) => left - right)[runs.length >> 1];
}

function runsText(runs: number | undefined): string {
  return runs === Infinity ? 'missed' : String(runs ?? '-');
}

function printRow(...cells: readonly string[]): void {
  const row = cells.map((cell, index) => cell.padEnd(index === 0 ? 24 : 16)).join('');
  process.stdout.write(`${row.trimEnd()}\n`);
}
