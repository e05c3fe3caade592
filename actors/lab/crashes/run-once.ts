/** One run of the scenario of a controller, in a new simulated cluster. */
import type { Inspector } from '../../../src/runtime/host/inspector.ts';
import type { CrashPoint, RecordedRequests } from '../../../src/tools/lab/crashes/crash-point.ts';
import type { CrashRun } from '../../../src/tools/lab/crashes/crash-report.ts';
import type { MessageLog } from '../../../src/tools/lab/replay/message-log.ts';
import { Cluster, partsOf, startInspected } from '../../cluster/cluster.ts';
import { ControllerRun } from './controller-run.ts';
import type { CrashOptions } from './options.ts';
import { whileTakingUncaught } from './uncaught.ts';

/** A controller without requests for this time is done. It is longer than the delay of a late watch. */
const quietMs = 2_000;
const checkAgainMs = 1_000;

export interface Outcome {
  readonly run: CrashRun;
  readonly asked: RecordedRequests;
  /** The digest of all messages between threads, and the time of the cluster at the end. */
  readonly trace: string;
  readonly endMs: number;
}

/** What `again` adds to a run. */
export interface CrashLooks {
  readonly inspector?: Inspector;
  readonly log?: MessageLog | null;
  /** Is called before the test uses the cluster. */
  readonly onCluster?: (cluster: Cluster) => void;
}

export async function runOnce(
  options: CrashOptions,
  points: readonly CrashPoint[],
  seed: number,
  { inspector, log = null, onCluster }: CrashLooks = {},
): Promise<Outcome> {
  const bugs = options.bugs === undefined ? {} : { bugs: options.bugs };
  const own = { ...options.cluster, ...bugs, simulated: { seed } };
  await using cluster = inspector === undefined ? await Cluster.start(own) : await startInspected(own, inspector);
  onCluster?.(cluster);
  await options.prepare?.(cluster);
  const controller = new ControllerRun(cluster, options.controller, points, log);
  const wrong = await whileTakingUncaught(
    (error) => controller.fail(error),
    async () => {
      controller.start();
      const failure = await failureOf('the scenario failed: ', () => options.scenario(cluster));
      return failure ?? judge(options, cluster, controller);
    },
  );
  const { asked, isHit, steps } = controller;
  // Must come before the stop of the cluster, which the controller would notice.
  controller.end();
  const run: CrashRun = { point: points[0] ?? null, points, isHit, steps, wrong };
  return { run, asked, trace: partsOf(cluster).fabric.traceHash() ?? '', endMs: cluster.nowMs() };
}

/**
 * Waits until the controller is done, and returns the error of the check, or null. While the check fails, the
 * controller gets more time.
 */
async function judge(
  { check, settleMs = 10_000 }: CrashOptions,
  cluster: Cluster,
  controller: ControllerRun,
): Promise<string | null> {
  const deadlineMs = cluster.nowMs() + settleMs;
  for (;;) {
    while (controller.quietMs < quietMs && cluster.nowMs() < deadlineMs)
      // Rounds up to whole milliseconds. The clock has fractions, and a very short sleep would not advance it.
      await cluster.sleep(Math.ceil(quietMs - controller.quietMs));
    const wrong = await failureOf('', () => check(cluster));
    if (wrong === null || cluster.nowMs() >= deadlineMs) return wrong;
    await cluster.sleep(checkAgainMs);
  }
}

async function failureOf(prefix: string, run: () => unknown): Promise<string | null> {
  try {
    await run();
    return null;
  } catch (error: unknown) {
    return `${prefix}${error instanceof Error ? error.message : String(error)}`;
  }
}
