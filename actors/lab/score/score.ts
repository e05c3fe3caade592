/**
 * `score`: plants known bugs in simulated clusters, and tells which of them the checks of `stress` notice. The clusters
 * run on threads of their own, whose code can have these bugs.
 */
import { availableParallelism } from 'node:os';
import { type BugName, bugNames } from '../../../src/base/bugs.ts';
import {
  type BugScore,
  type ScoreReport,
  type Sighting,
  scoreReport,
} from '../../../src/tools/lab/score/score-report.ts';
import { checkBugs } from '../../cluster/options/bug-options.ts';
import { WorkerPool } from '../../io/worker-pool.ts';
import type { SightingTask } from './sighting.ts';

export interface ScoreOptions {
  /** The bugs to look for. Default: all. */
  readonly bugs?: readonly BugName[];
  /** The number of seeds for each bug. The first violation ends them. Default: 20. */
  readonly seeds?: number;
  /** The number of seeds without a bug, in which nothing must be violated. Default: 20. */
  readonly control?: number;
  /** The number of threads. Default: one for each processor. */
  readonly threads?: number;
  /** Is called when the result for a bug is known. */
  readonly onProgress?: (score: BugScore) => void;
}

const seedsDefault = 20;
/** A bug can cause a loop that sends no messages and does not end. This is ten times as long as other runs take. */
const runMaxMs = 120_000;

/** Rejects with ClusterOptionsError for an unknown bug. */
export async function score(options: ScoreOptions = {}): Promise<ScoreReport> {
  const { bugs = bugNames, seeds = seedsDefault, control = seedsDefault, onProgress = () => {} } = options;
  checkBugs(bugs);
  const pool = new WorkerPool('#workers/score', options.threads ?? availableParallelism());
  const run = (task: SightingTask): Promise<Sighting | null> =>
    pool.run<SightingTask, Sighting | null>('sightingOf', task, runMaxMs).catch((error: Error) => {
      if (error.name !== 'AbortError') throw error;
      return { seed: task.seed, by: 'cluster', claim: 'a run ends' };
    });
  const told = (found: BugScore): BugScore => {
    onProgress(found);
    return found;
  };
  try {
    const planted = bugs.map(async (bug) => told(await firstSighting(bug, seeds, run)));
    const clean = control === 0 ? [] : [controlRuns(control, run).then(told)];
    return scoreReport(await Promise.all([...planted, ...clean]));
  } finally {
    pool.close();
  }
}

type Run = (task: SightingTask) => Promise<Sighting | null>;

async function firstSighting(bug: BugName, seeds: number, run: Run): Promise<BugScore> {
  for (let seed = 1; seed <= seeds; seed += 1) {
    const seen = await run({ bug, seed });
    if (seen !== null) return { bug, seeds: seed, seen };
  }
  return { bug, seeds, seen: null };
}

async function controlRuns(seeds: number, run: Run): Promise<BugScore> {
  const runs = Array.from({ length: seeds }, (_, index) => run({ bug: null, seed: index + 1 }));
  const seen = (await Promise.all(runs)).find((sighting) => sighting !== null);
  return { bug: null, seeds, seen: seen ?? null };
}
