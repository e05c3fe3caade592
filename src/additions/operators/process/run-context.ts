/**
 * The state that the parts of one operator run share (its options, cluster, clock and records), and helpers that wait
 * on the run's clock. A run plays the user's scenario once, in a new cluster; see operator-run.ts.
 */

import type { Cluster } from '../../../cluster/cluster.ts';
import type { ClusterCertificates } from '../../../cluster/topology/identity.ts';
import type { AnyObject } from '../../../kubernetes/api/object-meta.ts';
import type { NameMask } from '../../../lab/controllers/core/random-names.ts';
import { Deadline, type WaitClock } from '../../../waiting/deadline.ts';
import { clearInterval, setInterval } from '../../../waiting/real-timers.ts';
import { waitUntil } from '../../../waiting/wait-until.ts';
import type { Activity } from '../core/activity.ts';
import type { Election } from '../core/election.ts';
import type { Comparison } from '../core/end-state.ts';
import type { Installation, TlsFiles } from '../core/installation.ts';
import type { Noise } from '../core/noise.ts';
import type { ObjectHistory } from '../core/object-history.ts';
import type { Trace } from '../core/trace.ts';
import type { ProgramCrashOptions } from '../program-options.ts';
import type { ReadStep } from './scenario.ts';

type Completed =
  | 'program'
  | 'programs'
  | 'replicas'
  | 'cluster'
  | 'quietMs'
  | 'settleMs'
  | 'namespace'
  | 'isolate'
  | 'ignore'
  | 'jobs';

/** The options of all runs, with their defaults, and with what the runs without faults have shown. */
export interface OperatorSetup extends Required<Pick<ProgramCrashOptions, Completed>> {
  readonly scenario: readonly ReadStep[];
  readonly prepare: readonly AnyObject[] | ((cluster: Cluster) => unknown);
  readonly manifests: readonly AnyObject[];
  readonly installation: Installation;
  readonly certificates: ClusterCertificates;
  /** The certificate of the operator's webhooks. */
  readonly servingFiles: TlsFiles;
  /** The longest time that probes need to restart a program that hangs. */
  readonly probeMs: number;
  readonly check: ProgramCrashOptions['check'] | undefined;
  /** Ends the run. Its result then says nothing. */
  readonly signal: AbortSignal | undefined;
  /** Null in the first runs without faults, from which the reference is built. */
  readonly reference: Reference | null;
}

/** How the scenario goes without faults. */
export interface Reference {
  readonly compare: Comparison;
  /** Masks texts such as `secrets default/shop`. */
  readonly maskTarget: NameMask;
  /**
   * For each step from 0: the longest time without progress before an object changed, for example because of a delayed
   * requeue.
   */
  readonly pausesMs: readonly number[];
  readonly durationMs: number;
  /** The names of the probes that have passed. Only these are run. */
  readonly probes: ReadonlySet<string>;
  /** The differences that also occur without faults. More are added during the search. */
  readonly noise: Noise;
}

export interface RunContext {
  readonly setup: OperatorSetup;
  readonly cluster: Cluster;
  readonly clock: RunClock;
  readonly trace: Trace;
  readonly history: ObjectHistory;
  /** In the time of `clock`. */
  readonly activity: Activity;
  /** With a single replica, it never has a leader. */
  readonly election: Election;
  readonly warnings: Set<string>;
  /** For each probe: null if it has passed, or else why it has not. */
  readonly probes: Map<string, string | null>;
  /** Why the run cannot go on, or null. */
  error: unknown;
}

/** How long an operator or a pod may take to start. */
export const startMs = 30_000;
const tickMs = 50;

/** The clock of a run. It stands still while this process is blocked, because the operator gets no responses then. */
export class RunClock implements WaitClock {
  nowMs = 0;
  readonly #waiting: (() => void)[] = [];
  readonly #timer = setInterval(() => {
    this.nowMs += tickMs;
    for (const wake of this.#waiting.splice(0)) wake();
  }, tickMs);

  monotonicMs(): number {
    return this.nowMs;
  }

  async sleep(durationMs: number): Promise<void> {
    for (let ticks = Math.ceil(durationMs / tickMs); ticks > 0; ticks -= 1) await this.tick();
  }

  tick(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  stop(): void {
    clearInterval(this.#timer);
  }
}

/** Resolves with true as soon as the condition holds, or with false after the time. Rejects if the run has ended. */
export async function until(context: RunContext, condition: () => boolean, timeoutMs: number): Promise<boolean> {
  const check = (): boolean => {
    throwIfEnded(context);
    return condition();
  };
  return (await waitUntil(new Deadline(context.clock, timeoutMs), check, () => tickMs)) !== null;
}

/** Waits for a function of the user, which need not ever return. Rejects like the function, or if the run has ended. */
export async function untilReturned(context: RunContext, call: () => unknown): Promise<void> {
  const work = Promise.resolve().then(call);
  let isDone = false;
  const done = (): void => {
    isDone = true;
  };
  work.then(done, done);
  await until(context, () => isDone, Infinity);
  await work;
}

export function throwIfEnded({ error, setup }: RunContext): void {
  if (error !== null) throw error;
  setup.signal?.throwIfAborted();
}
