/**
 * Runs clients on a cluster while faults happen. When all faults have ended, compares the replies that the clients got
 * with the state of the cluster. All times are in the time of the cluster, and all random numbers are seeded, so a
 * simulated run can be repeated with its seed.
 */

import { writeFile } from 'node:fs/promises';
import { ReplaySubject } from 'rxjs';
import { Cluster } from '../../cluster/cluster.ts';
import { checkAgainstTable } from '../../cluster/options/check-options.ts';
import { type ClusterOptions, ClusterOptionsError } from '../../cluster/options/options.ts';
import { prepareOutputFile } from '../../platform/io/files/output-file.ts';
import { checkArguments } from '../common/argument-checks.ts';
import { replayAdvice } from '../engine/core/failure.ts';
import type { Trial } from '../engine/core/trial.ts';
import { violationsOf } from '../engine/core/violation.ts';
import { checkSavable, testOf, writeFailure } from '../engine/failure-file.ts';
import { runTrial, type TrialObserver } from '../engine/run-trial.ts';
import type { SubjectResult } from '../engine/subject.ts';
import { RunRecorder } from '../recorder/run-recorder.ts';
import { withoutChecks } from '../reports/core/picture/recording.ts';
import { stressPage } from '../reports/core/stress-page.ts';
import { reportHtml } from '../reports/report-html.ts';
import { runContained } from '../user-code/stray-errors.ts';
import { pathOfModule, type TestModule } from '../user-code/test-module.ts';
import { type StressVerdict, withAdvice } from './core/verdict.ts';
import { hasBuiltInWorkloads } from './layers.ts';
import { type StressOptions, stressOptions, testOptions } from './options.ts';
import { StressRun } from './run.ts';
import { clusterOptionsOf, completeTest, runWorkloads, type TestOptions } from './workloads-subject.ts';

/**
 * Runs a stress test on a running cluster. Resolves with a verdict, even if checks fail. Rejects for invalid options,
 * or if the cluster cannot be used.
 * @example console.log((await stress({ masters: 3, workloads: ['locks'], seconds: 5 })).text);
 */
export function stress(cluster: Cluster, options: StressOptions): Promise<StressVerdict>;
/** Starts a cluster with any options of `Cluster.start`, runs the stress test, and stops the cluster. */
export function stress(options: StressOptions & ClusterOptions): Promise<StressVerdict>;
/** The same, with the options from the default export of a module. Options that you pass directly override them. */
export function stress(options: TestModule & Partial<StressOptions> & ClusterOptions): Promise<StressVerdict>;
export async function stress(
  given: Cluster | (Partial<TestModule & StressOptions> & ClusterOptions),
  options: StressOptions = { workloads: [] },
): Promise<StressVerdict> {
  if (given instanceof Cluster) {
    checkArguments({ options: [options, stressOptions] });
    if (options.failureFile !== undefined)
      throw new ClusterOptionsError(
        'failureFile cannot be used with a running cluster: pass the cluster options to stress instead',
      );
    const reported = await withReport(options, ({ onCluster, onFaultTime, onOperation }) => {
      const run = new StressRun(given, options, { trialFaults: null, endsEarly: false, onFaultTime, onOperation });
      onCluster?.(given);
      return runWorkloads(given, options, run);
    });
    return reported.verdict;
  }
  checkArguments({ options: [given, testOptions] });
  const { module = null, ...own } = given;
  const { failureFile } = given;
  if (failureFile !== undefined && given.simulated === undefined && module === null)
    throw new ClusterOptionsError(
      'failureFile (--save) needs a simulated run, because only those can be replayed: add simulated: { seed: 1 } (--simulated)',
    );
  if (failureFile !== undefined) checkSavable(failureFile, given);
  const moduleErrors$ = new ReplaySubject<unknown>();
  const load = (): Promise<TestOptions> => completeTest(module, own);
  const complete = await (module === null ? load() : runContained((error) => moduleErrors$.next(error), load));
  const seed = checkAgainstTable(clusterOptionsOf(complete)).simulated?.seed ?? null;
  // A simulated run loads its module again, so that the module and its packages begin in the simulation.
  const test =
    seed === null || module === null || complete.fakeTimers === false
      ? { module: null, options: { ...complete } }
      : { module: pathOfModule(module), options: own };
  const trial: Trial = { seed, subject: 'workloads', ...test, steps: [] };
  const { verdict, trace } = await withReport(complete, (observer) =>
    runTrial(trial, test.module === null ? { ...observer, moduleErrors$ } : observer),
  );
  const [violation] = violationsOf(verdict);
  if (violation === undefined || trace === null) return verdict;
  if (failureFile !== undefined) {
    const { servers } = verdict;
    const file = writeFailure(failureFile, { trial: { ...trial, ...testOf(given) }, trace, violation, servers });
    return withAdvice(verdict, replayAdvice(file));
  }
  return canShrink(complete) ? withAdvice(verdict, shrinkingAdvice) : verdict;
}

const aftermathMs = 3_000;

/** Writes a page with the picture and the verdict of a run, if a file is given. */
async function withReport<Result extends SubjectResult>(
  test: StressOptions,
  run: (observer: TrialObserver) => Promise<Result>,
): Promise<Result> {
  const { reportFile: file } = test;
  if (file === undefined) return run({});
  prepareOutputFile(file);
  const recorders: RunRecorder[] = [];
  let cluster: Cluster;
  const result = await run({
    onCluster: (started) => void (cluster = started),
    // The picture begins with the load, as the times in the verdict do.
    onFaultTime: (isOpen) => isOpen && recorders.push(new RunRecorder(cluster.inspection, { targets: true })),
    onOperation: (...operation) => recorders[0]?.noteOperation(...operation),
  }).finally(() => recorders[0]?.close());
  const { seconds } = result.verdict;
  const pictures = recorders.map((recorder) => {
    const recording = withoutChecks(recorder.recording(), seconds);
    // Without built-in workloads, the other lanes have the lab's requests, such as those for the targets of faults.
    const clients = recording.clients.filter(({ name }) => hasBuiltInWorkloads(test) || !name.startsWith('client at '));
    // A failing check is retried for a minute, which would leave little room for the load.
    return { ...recording, clients, lastedMs: Math.min(recording.lastedMs, seconds * 1_000 + aftermathMs) };
  });
  await writeFile(file, reportHtml(stressPage(result.verdict, pictures)));
  return result;
}

const shrinkingAdvice =
  'To find a minimal fault plan that still fails, use shrink(plan, fails) of threemaster/lab; see docs/reference/workloads.md';

function canShrink({ faults }: TestOptions): boolean {
  return typeof faults === 'object';
}
