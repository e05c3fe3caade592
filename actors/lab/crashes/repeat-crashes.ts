/** Writes the file of a controller's failure, and repeats its run for `again`. */

import { type CrashPoint, pointsOf, scheduleText } from '../../../src/tools/lab/crashes/crash-point.ts';
import { crashClaim, crashVerdict } from '../../../src/tools/lab/crashes/crash-verdict.ts';
import type { Trial } from '../../../src/tools/lab/engine/failure.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { packageVersion, plainOptions, writeFailure } from '../engine/failure-file.ts';
import type { FinishedRun } from '../stress/new-cluster.ts';
import { pathOfModule } from '../test-module.ts';
import { type CrashModuleOptions, completeOptions } from './options.ts';
import { type CrashLooks, runOnce } from './run-once.ts';
import { inTurn } from './uncaught.ts';

/** Runs the failure again with a new instance of the module, as `again` will, to learn its trace. Returns the path. */
export async function saveCrashes(
  file: string,
  given: CrashModuleOptions,
  points: readonly CrashPoint[],
  seed: number,
): Promise<string> {
  const { trace } = await runOnce(await completeOptions(given), points, seed);
  return writeFailure(file, {
    version: packageVersion(),
    violated: [`controller: ${crashClaim(points)}`],
    seed,
    module: pathOfModule(given.module),
    options: plainOptions(given),
    crashes: scheduleText(points),
    placed: null,
    changes: [],
    moments: [],
    trace,
  });
}

export async function repeatCrashes(test: Trial, looks: CrashLooks): Promise<FinishedRun> {
  const { module, seed, placed } = test;
  const options = await completeOptions({ ...test.options, module: module ?? '' });
  let failing: Promise<unknown> = Promise.resolve();
  const onCluster = (cluster: Cluster): void => {
    looks.onCluster?.(cluster);
    if (placed !== null) failing = cluster.faults.run(placed);
    // The plan ends with the cluster. Its error is thrown after the run, and is not the controller's.
    failing.catch(() => {});
  };
  const points = pointsOf(test);
  const { run, trace, endMs, asked } = await inTurn(() => runOnce(options, points, seed, { ...looks, onCluster }));
  await failing;
  return { verdict: crashVerdict(run, seed, endMs), trace, asked };
}
