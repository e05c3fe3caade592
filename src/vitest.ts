/**
 * The entry `threemaster/vitest`: a cluster for each test or for a file. If a test fails, the events of its cluster and
 * the path of its trace are printed. `fuzzTest` runs a fuzz search as a test.
 *
 *   const test = clusterTest({ masters: 3, simulated: { seed: 1 } });
 *   test('another master takes over', async ({ cluster }) => { ... });
 */

import './additions/lab.ts';
import { join, parse, relative } from 'node:path';
import { beforeEach, type RunnerTask, type TestAPI, type TestError, test, vi } from 'vitest';
import { callback, either, exactFields, listOf, numberFrom, oneOf, text } from './base/argument-checks.ts';
import { timerDelayMs } from './base/timer-limit.ts';
import { checkStartOptions } from './cluster/options/check-options.ts';
import { type StartOptions } from './cluster/options/options.ts';
import { requireOption } from './cluster/options/options-error.ts';
import { checkArguments } from './lab/common/argument-checks.ts';
import { replayVariable } from './lab/engine/core/trial.ts';
import type { LabTest } from './lab/fuzz/setups.ts';
import { errorText } from './lab/reports/core/format.ts';
import { Timeline } from './lab/reports/timeline.ts';
import { watchActorCrashes } from './lab/stress/actor-crashes.ts';
import { IncidentLog } from './lab/stress/incident-log.ts';
import { Cluster } from './platform/cluster/node-platform.ts';

export interface ClusterFixtures {
  readonly cluster: Cluster;
  /** The events since the start of the test. Printed if the test fails. */
  readonly timeline: Timeline;
}

export interface ClusterTestOptions {
  /** With `file`, all tests of a file share one cluster and its objects. Default: `test`. */
  readonly scope?: 'test' | 'file';
  /**
   * The timeout of each test, without the start of its cluster, which has limits of its own. Default: 60 s, or the
   * timeout that is configured in Vitest.
   */
  readonly timeoutMs?: number;
  /**
   * The crashes of actors that need no fault, by the names that the failure of a test prints, such as
   * `actor worker crashed with TypeError`. Any other crash fails its test, unless a fault explains it.
   */
  readonly accept?: readonly string[];
}

/** On a busy machine, Vitest's own default would end many tests early. */
const timeoutMsDefault = 60_000;
const timeoutMsOfVitest = 5_000;
/** A start that is stuck fails by itself, with its reason. This limit is for the other automatic fixtures of a test. */
const setupTimeoutMs = 15 * 60_000;

/**
 * Returns Vitest's `test` with a running cluster in its context. Throws ClusterOptionsError for invalid options.
 * @example const test = clusterTest({ masters: 3, simulated: { seed: 1 } });
 */
export function clusterTest(
  options: StartOptions = {},
  testOptions: ClusterTestOptions = {},
): TestAPI<ClusterFixtures> {
  checkStartOptions(options);
  requireOption(
    '',
    exactFields({}, { scope: oneOf('test', 'file'), timeoutMs: numberFrom(0), accept: listOf(text()) }),
    testOptions,
  );
  const { scope = 'test', accept = [], timeoutMs: wantedMs = configuredTimeoutMs() } = testOptions;
  const timeoutMs = timerDelayMs(wantedMs);
  vi.setConfig({ testTimeout: timeoutMs, hookTimeout: timeoutMs });
  startClustersBeforeTests();
  // The tests that share a cluster also share its faults.
  const logs = new WeakMap<Cluster, IncidentLog>();
  return test.extend<ClusterFixtures>({
    cluster: [
      // Vitest reads from the parameters which fixtures this one needs: none.
      // oxlint-disable-next-line no-empty-pattern
      async ({}, use) => {
        await using cluster = await Cluster.start(options);
        await use(cluster);
      },
      { scope },
    ],
    timeline: [
      async ({ cluster, task, onTestFailed }, use) => {
        using timeline = new Timeline(cluster);
        const page: string[] = [];
        onTestFailed(() => {
          console.error([`Cluster timeline of "${task.name}":`, timeline.toText(), ...page].join('\n'));
        });
        // Vitest keeps the errors of earlier attempts.
        const errorCount = task.result?.errors?.length ?? 0;
        const log = logs.get(cluster) ?? watchCrashes(cluster, accept);
        logs.set(cluster, log);
        log.clear();
        await use(timeline);
        const crash = crashOf(log);
        // `onTestFailed` is called after the cluster has stopped, which is too late for this.
        const error = task.fails ? undefined : (task.result?.errors?.[errorCount] ?? crash);
        if (error !== undefined) page.push(await savePage(task, error, cluster, timeline));
        if (crash !== undefined) throw crash;
      },
      { auto: true },
    ],
  });
}

/** Records the crashes of actors until the cluster stops. */
function watchCrashes(cluster: Cluster, accept: readonly string[]): IncidentLog {
  const log = new IncidentLog(cluster, { accept });
  log.watch();
  watchActorCrashes(cluster.inspection, log);
  return log;
}

/** Returns an error for the crashes of actors that have no explanation. */
function crashOf(log: IncidentLog): TestError | undefined {
  const texts = log.results([]).flatMap((result) => (result.outcome === 'violated' ? result.details : []));
  // The text has the lines of the user. A stack would only lead here.
  const fields = { name: 'ActorCrash', stack: '' };
  return texts.length === 0 ? undefined : (Object.assign(new Error(texts.join('\n')), fields) as TestError);
}

/** Resolves with a line for the report. Never rejects, because that would add an error to those of the test. */
async function savePage(task: RunnerTask, error: TestError, cluster: Cluster, timeline: Timeline): Promise<string> {
  try {
    const { saveFailedTest } = await import('./lab/replay/failed-test.ts');
    return await saveFailedTest(pageOf(task), { name: task.name, error, cluster, timeline });
  } catch (problem) {
    return `The trace could not be saved: ${errorText(problem)}`;
  }
}

/**
 * Vitest sets up automatic fixtures within the timeout of the first hook, or else within that of the test. With this
 * hook, a start on an overloaded machine does not use up the time of the test.
 */
function startClustersBeforeTests(): void {
  // A hook that runs at the same time would not wait for the fixtures.
  if (vitestConfig()?.sequence?.hooks !== 'parallel') beforeEach(() => {}, setupTimeoutMs);
}

export interface FuzzTestOptions {
  /** The number of runs, however long they take. Default: 100. */
  readonly runs?: number;
  /** The random seed of the search. Default: 1. */
  readonly seed?: number;
  /** The folder for this test's failure files. Default: one in `__failures__` beside the test file. */
  readonly folder?: string;
}

/**
 * Adds a test that fuzzes with random faults, as `fuzz` does. `makeTest` is called for each run, so its local state is
 * reset. A failure is saved, and replayed first from then on. Throws ClusterOptionsError for invalid options.
 * @example fuzzTest('locks exclude', () => ({ masters: 3, workloads: ['locks'] }), { runs: 5 });
 */
export function fuzzTest(
  name: string,
  makeTest: () => LabTest | Promise<LabTest>,
  options: FuzzTestOptions = {},
): void {
  checkArguments({
    name: [name, text()],
    makeTest: [makeTest, either('a function that returns the test, such as () => ({ workloads })', callback)],
    options: [options, exactFields({}, { runs: numberFrom(1), seed: numberFrom(0), folder: text() })],
  });
  // The number of runs limits the search, so that a slow machine does not test less.
  test(name, { timeout: 0 }, async ({ task, signal }) => {
    const replayAddress = process.env[replayVariable];
    if (replayAddress !== undefined)
      return (await import('./lab/engine/vitest-link.ts')).serveTrials(replayAddress, makeTest);
    const { runs = 100, seed = 1, folder = failureFolder(task) } = options;
    const { searchInline } = await import('./lab/fuzz/inline-search.ts');
    const report = await searchInline({
      name,
      vitest: { file: task.file.filepath, titles: titlesOf(task), cwd: process.cwd() },
      makeTest,
      runs,
      seed,
      folder,
      page: pageOf(task),
      signal,
      onNote: console.info,
    });
    // The report has the line of the user. A stack would only lead here.
    if (report !== null) throw Object.assign(new Error(report), { name: 'FuzzFailure', stack: '' });
  });
}

function failureFolder(task: RunnerTask): string {
  const { dir, base } = parse(task.file.filepath);
  return relative('', join(dir, '__failures__', base, fileNameOf(task)));
}

/** Returns the path of a test's page, without the extension. Unlike failure files, pages are not for committing. */
function pageOf(task: RunnerTask): string {
  // Titles can differ only in signs, and a name can have 255 bytes.
  const name = `${[...fileNameOf(task)].slice(-50).join('')}-${task.id}`;
  return join('test-results', task.file.name.replace(/[\\/:]+/g, '-'), name);
}

function titlesOf({ suite, name }: RunnerTask): string[] {
  return [...(suite ? titlesOf(suite) : []), name];
}

function fileNameOf(task: RunnerTask): string {
  const words =
    titlesOf(task)
      .join(' ')
      .match(/[\p{L}\d]+/gu) ?? [];
  return words.join('-').slice(-120);
}

function configuredTimeoutMs(): number {
  const configured = vitestConfig()?.testTimeout ?? timeoutMsOfVitest;
  return configured === timeoutMsOfVitest ? timeoutMsDefault : configured;
}

interface VitestConfig {
  readonly testTimeout?: number;
  readonly sequence?: { readonly hooks?: string };
}

function vitestConfig(): VitestConfig | undefined {
  return (globalThis as { readonly __vitest_worker__?: { readonly config?: VitestConfig } }).__vitest_worker__?.config;
}
