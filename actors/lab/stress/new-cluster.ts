/** A stress run on a new cluster, which is stopped afterwards. `stress`, `again` and `hunt` use it. */
import type { Inspector } from '../../../src/runtime/host/inspector.ts';
import type { RecordedRequests } from '../../../src/tools/lab/crashes/crash-point.ts';
import type { FaultPlan } from '../../../src/tools/lab/faults/plan.ts';
import type { StressVerdict } from '../../../src/tools/lab/stress/verdict.ts';
import { Cluster, partsOf, startInspected } from '../../cluster/cluster.ts';
import type { ClusterOptions } from '../../cluster/options/options.ts';
import { checkOptions, type StressOptions } from './options.ts';
import { StressRun } from './run.ts';

interface SearchOptions {
  /** The run ends at its first violation, and leaves its objects behind. For `hunt` and `score`. */
  readonly endsEarly?: boolean;
}

export type TestOptions = StressOptions & ClusterOptions & SearchOptions;

export interface Looks {
  /** Sees all messages of a simulated cluster. */
  readonly inspector?: Inspector;
  /** Faults at messages, in addition to those of the options. */
  readonly placed?: FaultPlan | null;
  /** Ends the run at once. Its verdict then says nothing. */
  readonly signal?: AbortSignal;
  /** Is called before the clients start. */
  readonly onCluster?: (cluster: Cluster) => void;
}

export interface FinishedRun {
  readonly verdict: StressVerdict;
  /** The digest of all messages between threads. Null on real threads. */
  readonly trace: string | null;
  /** The requests and watches of a tested controller. */
  readonly asked?: RecordedRequests;
}

/** Rejects with ClusterOptionsError for invalid options, and with FaultPlanError for an invalid plan. */
export async function stressNewCluster(options: TestOptions, looks: Looks = {}): Promise<FinishedRun> {
  const { inspector, placed = null, signal, onCluster } = looks;
  checkOptions(options);
  const own = clusterOptionsOf(options);
  const cluster = inspector === undefined ? await Cluster.start(own) : await startInspected(own, inspector);
  try {
    onCluster?.(cluster);
    const run = new StressRun(cluster, options, { placed, endsEarly: options.endsEarly ?? false });
    signal?.addEventListener('abort', () => run.end());
    const verdict = await run.run();
    return { verdict, trace: partsOf(cluster).fabric.traceHash() };
  } finally {
    await cluster.stop();
  }
}

/** Removes the options that `Cluster.start` does not know. */
function clusterOptionsOf(given: TestOptions): ClusterOptions {
  const own: Readonly<Record<Exclude<keyof (StressOptions & SearchOptions), 'seed'>, true>> = {
    workloads: true,
    seconds: true,
    faults: true,
    invariants: true,
    onProgress: true,
    historyFile: true,
    outageMaxMs: true,
    keepHistory: true,
    failureFile: true,
    endsEarly: true,
  };
  return Object.fromEntries(Object.entries(given).filter(([name]) => !(name in own)));
}
