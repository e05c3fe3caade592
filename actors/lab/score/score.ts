/**
 * `score`: plants known bugs in simulated clusters, and tells which of them the checks of `stress` notice. The clusters
 * run on threads of their own, whose code can have these bugs.
 */

import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { type BugName, bugNames } from '../../../src/base/bugs.ts';
import {
  type BugScore,
  type ControlFailure,
  type ScoreReport,
  scoreReport,
} from '../../../src/tools/lab/score/score-report.ts';
import { prepareOutputFolder } from '../../io/output-file.ts';
import { WorkerPool } from '../../io/worker-pool.ts';
import { packageVersion, writeFailure } from '../engine/failure-file.ts';
import { checkArguments, scoreOptions } from '../lab-calls.ts';
import type { SeenRun, SightingTask } from './sighting.ts';

export interface ScoreOptions {
  /** The bugs to look for. Default: all. */
  readonly bugs?: readonly BugName[];
  /** The number of seeds for each bug. The first violation ends them. Default: 20. */
  readonly seeds?: number;
  /** The number of seeds without a bug, in which nothing must be violated. Default: 20. */
  readonly control?: number;
  /** The number of threads. Default: one for each processor. */
  readonly threads?: number;
  /** The folder for the files of runs that fail without a bug. Default: the working directory. */
  readonly folder?: string;
  /** Is called when the result for a bug is known. */
  readonly onProgress?: (score: BugScore) => void;
}

const seedsDefault = 20;
/** A bug can cause a loop that sends no messages and does not end. This is ten times as long as other runs take. */
const runMaxMs = 120_000;

/** Rejects with ClusterOptionsError for invalid options. */
export async function score(options: ScoreOptions = {}): Promise<ScoreReport> {
  checkArguments({ options: [options, scoreOptions] });
  prepareOutputFolder(options.folder ?? '');
  const { bugs = bugNames, seeds = seedsDefault, control = seedsDefault, onProgress = () => {} } = options;
  const pool = new WorkerPool('#workers/score', options.threads ?? availableParallelism());
  const run = (task: SightingTask): Promise<SeenRun | null> =>
    pool.run<SightingTask, SeenRun | null>('sightingOf', task, runMaxMs).catch((error: Error) => {
      if (error.name !== 'AbortError') throw error;
      return { seen: { seed: task.seed, by: 'cluster', claim: 'a run ends' }, failure: null };
    });
  const told = (found: BugScore): BugScore => {
    onProgress(found);
    return found;
  };
  try {
    const [planted, failures] = await Promise.all([
      Promise.all(bugs.map(async (bug) => told(await firstSighting(bug, seeds, run)))),
      controlFailures(control, run, options.folder ?? ''),
    ]);
    const clean = control === 0 ? [] : [told({ bug: null, seeds: control, seen: failures[0]?.seen ?? null })];
    return scoreReport([...planted, ...clean], failures);
  } finally {
    pool.close();
  }
}

type Run = (task: SightingTask) => Promise<SeenRun | null>;

async function firstSighting(bug: BugName, seeds: number, run: Run): Promise<BugScore> {
  for (let seed = 1; seed <= seeds; seed += 1) {
    const found = await run({ bug, seed });
    if (found !== null) return { bug, seeds: seed, seen: found.seen };
  }
  return { bug, seeds, seen: null };
}

/** Each file is written as soon as its run has failed, because a thousand seeds take long. */
async function controlFailures(seeds: number, run: Run, folder: string): Promise<readonly ControlFailure[]> {
  const failuresOf = async (seed: number): Promise<readonly ControlFailure[]> => {
    const found = await run({ bug: null, seed });
    if (found === null) return [];
    const { seen, failure } = found;
    if (failure === null) return [{ seen, file: null }];
    const file = writeFailure(join(folder, `score-${seed}.json`), { version: packageVersion(), ...failure });
    return [{ seen, file }];
  };
  return (await Promise.all(Array.from({ length: seeds }, (_, index) => failuresOf(index + 1)))).flat();
}
