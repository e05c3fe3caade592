/**
 * The interface between `run-trial.ts` and the subject of a trial. A trial is one test run, and its subject is what the
 * run tests: workloads, a controller, an operator process, or a measurement of the cluster.
 */

import type { Observable } from 'rxjs';
import { Cluster } from '../../cluster/cluster.ts';
import type { FaultPlan } from '../../cluster/faults/core/plan.ts';
import type { ClusterOptions } from '../../cluster/options/options.ts';
import type { RecordedRequests } from '../controllers/core/crash-point.ts';
import type { CrashRun } from '../controllers/core/crash-report.ts';
import type { OperationListener } from '../reports/core/picture/recording.ts';
import type { StressVerdict } from '../stress/core/verdict.ts';
import type { TestScope } from '../user-code/test-scope.ts';

export interface TrialSubject {
  readonly cluster: ClusterOptions;
  /** Runs the test on a cluster that has just started, and resolves with the verdict. */
  run(cluster: Cluster, context: SubjectContext): Promise<SubjectResult>;
}

export interface SubjectContext {
  /** The uncaught errors of a module that was loaded before the trial, in real time. */
  readonly moduleErrors$?: Observable<unknown> | undefined;
  /** The faults of the cluster, which begin when the subject does. */
  readonly faults: FaultPlan | null;
  /** True if the trial also has faults of single messages. */
  readonly changesMessages?: boolean | undefined;
  /**
   * Skips the audit (the checks of the cluster's own invariants) when a user's service is tested. A caller that sets
   * this must rerun a failed trial with the audit.
   */
  readonly trustsCluster?: boolean | undefined;
  readonly onOperation?: OperationListener | undefined;
  /** Ends the run at once. Its result is then meaningless. */
  readonly signal: AbortSignal;
  /** Adds an event of the subject, such as a crash, to the trace of the run. */
  readonly addEvent: (about: string, text: string) => void;
  /** The scope in which the test was loaded, if it was. */
  readonly scope?: TestScope | undefined;
  /** Is called with true when the period in which faults can be injected begins, and with false when it ends. */
  readonly onFaultTime?: ((isOpen: boolean) => void) | undefined;
}

export interface SubjectResult {
  readonly verdict: StressVerdict;
  /** True if the test used more than the store. The verdict is then valid only if the whole cluster was started. */
  readonly needsAllLayers?: boolean;
  /** What a controller did. Absent for other subjects. */
  readonly controller?: { readonly run: CrashRun; readonly requests: RecordedRequests };
}
