/**
 * Runs a function of the user as a workload. The function is called repeatedly. An error that a cluster cannot cause is
 * a finding.
 */

import type { Random } from '../../../../src/base/random.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import type { Finding } from '../../../../src/tools/lab/stress/verdict.ts';
import type { WorkloadInvariant } from '../../../../src/tools/lab/stress/workload-invariant.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { clientBehind } from '../../../cluster/cluster.ts';
import type { Attempt } from '../../attempt.ts';
import { attempt } from '../../attempt.ts';
import type { TimerOwner } from '../../timers/timer-scope.ts';
import { asTimerOwner } from '../../timers/timer-scope.ts';
import type { Workload, WorkloadContext } from '../context.ts';
import type { KeyAnswer, KeyCall } from '../histories.ts';

export interface OwnWorkloadContext {
  readonly cluster: Cluster;
  /** The number of the client, from 0. */
  readonly client: number;
  /** Seeded random numbers. */
  readonly random: Random;
  /** Aborted at the end of the run. The current call should then end. */
  readonly signal: AbortSignal;
  /**
   * Runs and records a call that reads or writes one value. All recorded calls together must be linearizable. Returns
   * the result of the call, and fails like the call.
   */
  readonly record: <Answer extends KeyAnswer>(call: KeyCall, run: () => Promise<Answer>) => Promise<Answer>;
}

/** Does one operation and resolves. Errors of the cluster are counted. Any other error is reported as a finding. */
export type OwnWorkload = (context: OwnWorkloadContext) => Promise<unknown>;

export class Own implements Workload {
  readonly #context: WorkloadContext;
  readonly #run: OwnWorkload;
  readonly #invariant: WorkloadInvariant;

  constructor(context: WorkloadContext, run: OwnWorkload) {
    this.#context = context;
    this.#run = run;
    this.#invariant = context.invariant('nothing went wrong');
    context.histories.allowEarlierValues();
    context.openClients();
  }

  async operate(client: number): Promise<OutcomeKind> {
    const { signal, histories, name } = this.#context;
    const cluster = this.#context.clusterOf(client);
    const random = this.#context.randomOf(client);
    const record: OwnWorkloadContext['record'] = (call, run) => histories.record(`${name}-${client}`, call, run);
    const owner: TimerOwner = {
      whenRunning: () => clientBehind(cluster).whenRunning(),
      onError: (error) => void attempt(() => Promise.reject(error)).then((outcome) => this.#judge(outcome)),
    };
    const run = (): Promise<unknown> => this.#run({ cluster, client, random, signal, record });
    const outcome = await this.#context.measure(() => asTimerOwner(owner, run));
    this.#judge(outcome);
    return outcome.type;
  }

  #judge(outcome: Attempt<unknown>): void {
    if (outcome.type === 'failed' && outcome.error.name !== 'AbortError') this.#invariant.note(String(outcome.error));
  }

  async judge(): Promise<readonly Finding[]> {
    return [this.#invariant.finding()];
  }
}
