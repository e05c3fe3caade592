/** The results of the benchmark `user-bugs` that are the same on every machine. The manual has its table from them. */
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { Deadline, realTime } from '../src/waiting/deadline.ts';
import { waitUntil } from '../src/waiting/wait-until.ts';

export const recordPath = 'benchmarks/user-bugs.tsv';
const header = 'program\tseed\truns\tresult';
const lockMs = 10_000;

export interface SearchResult {
  readonly program: string;
  readonly seed: number;
  /** The runs until the first failure, or all runs if there was none. */
  readonly runs: number;
  /** False too if the search has ended with another failure than the planted one. */
  readonly isFound: boolean;
}

export function readRecord(path = recordPath): SearchResult[] {
  const [, ...lines] = readFileSync(path, 'utf8').trim().split(/\r?\n/);
  return lines.map((line) => {
    const [program = '', seed, runs, result] = line.split('\t');
    return { program, seed: Number(seed), runs: Number(runs), isFound: result === 'found' };
  });
}

/** Replaces the row of this program and seed. Other processes can record at the same time. */
export async function record(result: SearchResult, path = recordPath): Promise<void> {
  const lock = `${path}.lock`;
  if ((await waitUntil(new Deadline(realTime, lockMs), () => tryToLock(lock))) === null)
    throw new Error(`${lock} exists; remove it if no other process is recording`);
  try {
    const lines = [...readRecord(path).filter((row) => !isSameSearch(row, result)), result]
      .toSorted((one, other) => one.program.localeCompare(other.program, 'en') || one.seed - other.seed)
      .map((row) => [row.program, row.seed, row.runs, row.isFound ? 'found' : 'missed']);
    writeFileSync(`${lock}/draft`, `${[header, ...lines.map((cells) => cells.join('\t'))].join('\n')}\n`);
    renameSync(`${lock}/draft`, path);
  } finally {
    rmSync(lock, { recursive: true });
  }
}

/** Returns a text that lists the searches whose runs differ from the record, or null. */
export function differenceText(results: readonly SearchResult[], recorded: readonly SearchResult[]): string | null {
  const differing = results.flatMap((result) => {
    const { program, seed } = result;
    const expected = resultText(recorded.find((row) => isSameSearch(row, result)));
    const actual = resultText(result);
    return actual === expected
      ? []
      : [{ program, line: `  ${program}, seed ${seed}: ${actual}; recorded: ${expected}` }];
  });
  if (differing.length === 0) return null;
  const programs = [...new Set(differing.map(({ program }) => program))].join(' ');
  return [
    `These searches differ from ${recordPath}:`,
    ...differing.map(({ line }) => line),
    'If the change is intended, record them again with the Node.js of the stage `bugs`, and run `npm run docs`:',
    `  USER_BUGS_RECORD=write USER_BUGS_TRACES=no USER_BUGS_BASELINE=no npm run bench -- user-bugs ${programs}`,
  ].join('\n');
}

function tryToLock(folder: string): boolean {
  try {
    mkdirSync(folder);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

function isSameSearch(one: SearchResult, other: SearchResult): boolean {
  return one.program === other.program && one.seed === other.seed;
}

function resultText(result: SearchResult | undefined): string {
  if (result === undefined) return 'nothing';
  return result.isFound ? `found in run ${result.runs}` : `missed in ${result.runs} runs`;
}
