/**
 * Searches for failures of a test with all processors. Each run has its own seed and faults, and ends at its first
 * violation. Each failure is reduced to the fewest faults that still cause it, and written to a file for `again`.
 */

import { availableParallelism } from 'node:os';
import { join, parse } from 'node:path';
import { either, exactly, pathOrUrl } from '../../../src/base/argument-checks.ts';
import type { BugName } from '../../../src/base/bugs.ts';
import { Random } from '../../../src/base/random.ts';
import type { Trial } from '../../../src/tools/lab/engine/failure.ts';
import {
  failureLines,
  type HuntFailure,
  type HuntFigures,
  type HuntReport,
  huntReport,
} from '../../../src/tools/lab/fuzz/report.ts';
import type { Search, TriedOut } from '../../../src/tools/lab/fuzz/search.ts';
import { prepareOutputFolder } from '../../io/output-file.ts';
import { packageVersion, writeFailure } from '../engine/failure-file.ts';
import { Runner } from '../engine/trial-pool.ts';
import { checkArguments, huntOptions } from '../lab-calls.ts';
import { pathOfModule } from '../test-module.ts';
import { searchFor } from './setups.ts';
import { type FailedTest, kindOfFailure, smallestFailure } from './smallest-failure.ts';

export interface HuntOptions {
  /** How long to search, in real time. Default: 5. */
  readonly minutes?: number;
  /** Begin no further run after this number. Default: no limit. */
  readonly runsMax?: number;
  /** End after this number of different failures. Default: no limit. */
  readonly failuresMax?: number;
  /** The number of threads. Default: one for each processor. */
  readonly threads?: number;
  /** The seed of the choices. With one thread, the same seed gives the same hunt. Default: 1. */
  readonly seed?: number;
  /** The folder for the files of failures. Default: the working directory. */
  readonly folder?: string;
  /** Known bugs that the clusters have, to see whether the hunt finds them. */
  readonly bugs?: readonly BugName[];
  /** Is called after each run. It must not throw. */
  readonly onProgress?: (figures: HuntFigures) => void;
}

const minutesUsual = 5;

/** A failure that was found, until the end of the hunt. */
interface Found {
  runs: number;
  readonly reduced: Promise<Omit<HuntFailure, 'runs' | 'text'>>;
}

/**
 * `module` exports the options of a test by default, as for `stress` or for a controller of `exploreCrashes`. Null:
 * the built-in workloads. Rejects with ClusterOptionsError for invalid options.
 */
export async function hunt(module: string | URL | null, options: HuntOptions = {}): Promise<HuntReport> {
  checkArguments({
    module: [module, either('a path, a URL or null', pathOrUrl, exactly(null))],
    options: [options, huntOptions],
  });
  prepareOutputFolder(options.folder ?? '');
  const { threads = availableParallelism(), bugs = [] } = options;
  const path = module === null ? null : pathOfModule(module);
  const search = await searchFor(path, bugs, new Random(options.seed ?? 1, 'hunt'));
  const runner = new Runner(threads);
  try {
    return await new Hunt(runner, search, threads, path, options).run();
  } finally {
    runner.close();
  }
}

class Hunt {
  readonly #runner: Runner;
  readonly #options: HuntOptions;
  readonly #threads: number;
  readonly #search: Search;
  /** The beginning of the names of files. */
  readonly #name: string;
  readonly #found = new Map<string, Found>();
  readonly #startedMs = performance.now();
  #newsMs = performance.now();
  #begun = 0;
  #runs = 0;
  #endless = 0;

  constructor(runner: Runner, search: Search, threads: number, path: string | null, options: HuntOptions) {
    this.#runner = runner;
    this.#threads = threads;
    this.#options = options;
    this.#search = search;
    this.#name = path === null ? 'hunt' : parse(path).name;
  }

  async run(): Promise<HuntReport> {
    await Promise.all(Array.from({ length: this.#threads }, () => this.#runTests()));
    const failures = await Promise.all(
      Array.from(this.#found.values(), async ({ runs, reduced }): Promise<HuntFailure> => {
        const failure = { ...(await reduced), runs };
        return { ...failure, text: failureLines(failure) };
      }),
    );
    return huntReport(failures, this.#figures(), this.#search.aims);
  }

  async #runTests(): Promise<void> {
    while (!this.#isOver()) {
      this.#begun += 1;
      const test = this.#search.next();
      const tried = await this.#runner.tryOut(test);
      this.#runs += 1;
      if (tried === null) this.#endless += 1;
      const learning = tried === null ? null : this.#learn(test, tried);
      this.#options.onProgress?.(this.#figures());
      await learning;
    }
  }

  #isOver(): boolean {
    const { minutes = minutesUsual, runsMax = Number.POSITIVE_INFINITY, failuresMax = runsMax } = this.#options;
    const isLate = performance.now() - this.#startedMs >= minutes * 60_000;
    return isLate || this.#begun >= runsMax || this.#found.size >= failuresMax;
  }

  /** A failure is reduced at once, by the thread that has found it. */
  async #learn(test: Trial, tried: TriedOut): Promise<void> {
    if (this.#search.learn(test, tried) > 0) this.#newsMs = performance.now();
    const [violation] = tried.violations;
    if (violation === undefined) return;
    const kind = kindOfFailure(test, violation);
    const known = this.#found.get(kind);
    if (known !== undefined) {
      known.runs += 1;
      return;
    }
    const reduced = this.#reduce({ test, violation, trace: tried.trace }, this.#found.size + 1);
    this.#found.set(kind, { runs: 1, reduced });
    await reduced;
  }

  async #reduce(failed: FailedTest, number: number): Promise<Omit<HuntFailure, 'runs' | 'text'>> {
    const firstRun = this.#runs;
    const { test, trace, violation } = await smallestFailure(this.#runner, failed);
    const { claim, text } = violation;
    const wanted = join(this.#options.folder ?? '', `${this.#name}-${number}.json`);
    const file = writeFailure(wanted, { version: packageVersion(), violated: [claim], ...test, trace });
    return { claim, firstRun, placed: test.placed, ...(test.crashes === undefined ? {} : { wrong: text }), file };
  }

  #figures(): HuntFigures {
    const nowMs = performance.now();
    return {
      seconds: (nowMs - this.#startedMs) / 1_000,
      threads: this.#threads,
      runs: this.#runs,
      endless: this.#endless,
      situations: this.#search.situations,
      quietSeconds: (nowMs - this.#newsMs) / 1_000,
      rare: this.#search.rare,
      failures: this.#found.size,
    };
  }
}
