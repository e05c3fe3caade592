/** The subject of a trial is what it tests: workloads, a controller, a program, or the figures of a cluster. */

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
  /** Works with a cluster that has just started, and resolves when the result is judged. */
  run(cluster: Cluster, context: SubjectContext): Promise<SubjectResult>;
}

export interface SubjectContext {
  /** The uncaught errors of a module that was loaded before the trial, in real time. */
  readonly moduleErrors$?: Observable<unknown> | undefined;
  /** The faults of the cluster, which begin when the subject does. */
  readonly faults: FaultPlan | null;
  /** True if the trial also has faults of single messages. */
  readonly changesMessages?: boolean | undefined;
  /** Lets the test of a service run without the audit of the cluster. Whoever sets this audits the run if it fails. */
  readonly trustsCluster?: boolean | undefined;
  readonly onOperation?: OperationListener | undefined;
  /** Ends the run at once. Its result then says nothing. */
  readonly signal: AbortSignal;
  /** Takes what happens to the subject, for the trace of the run. */
  readonly tell: (about: string, text: string) => void;
  /** The scope in which the test was loaded, if it was. */
  readonly scope?: TestScope | undefined;
  /** Is notified when the time for faults begins, and when it is over. */
  readonly onFaultTime?: ((isOpen: boolean) => void) | undefined;
}

export interface SubjectResult {
  readonly verdict: StressVerdict;
  /** The test has used more than the store. The verdict then counts only if the trial had all layers. */
  readonly needsAllLayers?: boolean;
  /** What a controller did. Absent for other subjects. */
  readonly controller?: { readonly run: CrashRun; readonly requests: RecordedRequests };
}
