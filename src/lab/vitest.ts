/**
 * The entry `threemaster/vitest`: a cluster for each test or for a file. If a test fails, the events of its cluster are
 * printed.
 *
 *   const test = clusterTest({ masters: 3, simulated: { seed: 1 } });
 *   test('another master takes over', async ({ cluster }) => { ... });
 */

import { type TestAPI, test, vi } from 'vitest';
import { exactFields, numberFrom, oneOf } from '../base/argument-checks.ts';
import { timerDelayMs } from '../base/timer-limit.ts';
import { type ClusterOptions, checkAgainstTable } from '../cluster/options/options.ts';
import { requireOption } from '../cluster/options/options-error.ts';
import { Cluster } from '../platform/cluster/node-platform.ts';
import { Timeline } from './timeline.ts';

export interface ClusterFixtures {
  readonly cluster: Cluster;
  /** The events since the start of the test. Printed if the test fails. */
  readonly timeline: Timeline;
}

export interface ClusterTestOptions {
  /** With `file`, all tests of a file share one cluster with its objects. Default: `test`. */
  readonly scope?: 'test' | 'file';
  /**
   * The timeout of each test, including the start of its cluster. Default: 60 s, or the timeout that is configured in
   * Vitest.
   */
  readonly timeoutMs?: number;
}

/** On a busy machine, Vitest's own default would end many tests before their cluster is ready. */
const timeoutMsDefault = 60_000;
const timeoutMsOfVitest = 5_000;

/**
 * Returns Vitest's `test` with a running cluster in its context. Throws ClusterOptionsError for invalid options.
 * @example const test = clusterTest({ masters: 3, simulated: { seed: 1 } });
 */
export function clusterTest(
  options: ClusterOptions = {},
  testOptions: ClusterTestOptions = {},
): TestAPI<ClusterFixtures> {
  checkAgainstTable(options);
  requireOption('', exactFields({}, { scope: oneOf('test', 'file'), timeoutMs: numberFrom(0) }), testOptions);
  const { scope = 'test', timeoutMs: wantedMs = configuredTimeoutMs() } = testOptions;
  const timeoutMs = timerDelayMs(wantedMs);
  vi.setConfig({ testTimeout: timeoutMs, hookTimeout: timeoutMs });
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
      async ({ cluster, onTestFailed }, use) => {
        using timeline = new Timeline(cluster);
        onTestFailed(({ task }) => {
          console.error(`What happened to the cluster of "${task.name}":\n${timeline.toText()}`);
        });
        await use(timeline);
      },
      { auto: true },
    ],
  });
}

function configuredTimeoutMs(): number {
  const { __vitest_worker__: worker } = globalThis as {
    readonly __vitest_worker__?: { readonly config?: { readonly testTimeout?: number } };
  };
  const configured = worker?.config?.testTimeout ?? timeoutMsOfVitest;
  return configured === timeoutMsOfVitest ? timeoutMsDefault : configured;
}
