/** What the parts of one run of a program share. */

import type { Cluster } from '../../cluster/cluster.ts';
import type { ClusterCertificates } from '../../cluster/topology/identity.ts';
import { poll } from '../attempt.ts';
import type { Election } from '../core/programs/election.ts';
import type { Difference } from '../core/programs/end-state.ts';
import type { ObjectChange, ObjectHistory } from '../core/programs/object-history.ts';
import type { Trace } from '../core/programs/trace.ts';
import type { ProgramCrashOptions } from '../crashes/options.ts';
import type { ReadStep } from './scenario.ts';

/** The options of all runs, with their defaults, and with what the runs without faults have shown. */
export interface ProgramSetup
  extends Required<Pick<ProgramCrashOptions, 'program' | 'replicas' | 'cluster' | 'prepare' | 'quietMs' | 'settleMs'>> {
  readonly scenario: readonly ReadStep[];
  readonly certificates: ClusterCertificates;
  /** Ends the run. Its result then says nothing. */
  readonly signal: AbortSignal | undefined;
  /** How long the program is busy with each step, from step 0. A step does not end earlier, so requeues take place. */
  readonly busyMs: readonly number[];
  /** Returns or throws what is wrong in the end of a run. */
  readonly judge: (changes: readonly ObjectChange[], cluster: Cluster) => Promise<readonly Difference[]>;
  /** With true, the program gets its time to correct the problems, but those that remain are no errors. */
  readonly isLenient?: boolean;
}

export interface RunContext {
  readonly setup: ProgramSetup;
  readonly cluster: Cluster;
  readonly trace: Trace;
  readonly history: ObjectHistory;
  /** With a single replica, it never has a leader. */
  readonly election: Election;
  /** When an object has last changed, or a replica has asked for something new. */
  activeMs: number;
  /** Why the run cannot go on, or null. */
  error: unknown;
}

const pollMs = 20;

/** Resolves with true as soon as the condition holds, or with false after the time. Rejects if the run has ended. */
export function until(context: RunContext, condition: () => boolean, timeoutMs: number): Promise<boolean> {
  const look = (): boolean => {
    if (context.error !== null) throw context.error;
    context.setup.signal?.throwIfAborted();
    return condition();
  };
  return poll(context.cluster, look, Boolean, timeoutMs, pollMs);
}
