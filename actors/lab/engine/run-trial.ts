/** Runs a test that is given as plain data, and ends it if its cluster floods itself with messages. */
import type { Inspector } from '../../../src/runtime/host/inspector.ts';
import type { Trial } from '../../../src/tools/lab/engine/failure.ts';
import { floodMessages, type MessageInterceptor } from '../../../src/tools/lab/engine/interceptor.ts';
import type { MessageLog } from '../../../src/tools/lab/replay/message-log.ts';
import { findingOf, verdictOf } from '../../../src/tools/lab/stress/verdict.ts';
import { type Cluster, partsOf } from '../../cluster/cluster.ts';
import { repeatCrashes } from '../crashes/repeat-crashes.ts';
import { type FinishedRun, stressNewCluster, type TestOptions } from '../stress/new-cluster.ts';
import { optionsWithModule } from '../test-module.ts';

export interface TestLooks {
  /** Sees all messages, and passes them to `way`. */
  readonly inspector: Inspector;
  readonly way: MessageInterceptor;
  readonly onCluster: (cluster: Cluster) => void;
  /** Is told what a tested controller does. */
  readonly log?: MessageLog | null;
}

export async function runTest(test: Trial, looks: TestLooks): Promise<FinishedRun> {
  if (test.crashes !== undefined) return repeatCrashes(test, looks);
  const { inspector, way, onCluster } = looks;
  const { module, options, seed, placed } = test;
  const given = { ...(options as Partial<TestOptions>), simulated: { seed } };
  const complete = await optionsWithModule(module === null ? given : { ...given, module });
  return new Promise<FinishedRun>((resolve, reject) => {
    const flooded = new AbortController();
    const begin = (cluster: Cluster): void => {
      way.onFlood = ({ number }) => {
        partsOf(cluster).fabric.afterMessage(number + 1, () => {
          resolve(endFlood(cluster, seed));
          flooded.abort();
        });
      };
      onCluster(cluster);
    };
    stressNewCluster(complete, { inspector, placed, signal: flooded.signal, onCluster: begin }).then(resolve, reject);
  });
}

/** The clients of such a run would wait for a minute of simulated time, which takes hours. */
function endFlood(cluster: Cluster, seed: number): FinishedRun {
  const { fabric } = partsOf(cluster);
  const trace = fabric.traceHash();
  const atMs = cluster.nowMs();
  void fabric.close();
  const claim = `it sends fewer than ${floodMessages} messages a second`;
  const finding = findingOf('cluster', claim, ['the same members send each other messages again and again']);
  const findings = [{ ...finding, seen: [{ atMs, names: [] }] }];
  const nothing = { workloads: [], slowMasters: [], faults: undefined, history: [] };
  return { verdict: verdictOf({ seed, seconds: atMs / 1_000, findings, ...nothing }), trace };
}
