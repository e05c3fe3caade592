/**
 * Runs a function of the user as a workload. The function is called repeatedly. An error that a cluster cannot cause is
 * a finding.
 */

import type { Random } from '../../../base/random.ts';
import type { StatusError } from '../../../cluster/api/api-client.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { StoreRequestError } from '../../../store/client/store-request-error.ts';
import type { Attempt } from '../../common/attempt.ts';
import { attempt } from '../../common/attempt.ts';
import { asClient, type Client } from '../../user-code/test-scope.ts';
import { sourceOf } from '../../user-code/user-lines.ts';
import { comparedValues } from '../core/names.ts';
import type { KeyAnswer, KeyCall } from '../histories.ts';
import type { WorkloadContext } from '../workload.ts';
import { isOddStatus, Workload } from '../workload.ts';

export interface OwnWorkloadContext {
  readonly cluster: Cluster;
  /** The number of the client, starting at 0. */
  readonly client: number;
  /** Seeded random numbers. */
  readonly random: Random;
  /** Aborted at the end of the run. The current call should then end. */
  readonly signal: AbortSignal;
  /**
   * Runs and records a call that reads or writes one value. The history of all recorded calls must be linearizable.
   * Resolves or rejects as the call does.
   */
  readonly record: <Reply extends KeyAnswer>(call: KeyCall, run: () => Promise<Reply>) => Promise<Reply>;
}

/**
 * Performs one operation and resolves. Errors from the cluster are counted; any other error is reported as a finding.
 */
export type OwnWorkload = (context: OwnWorkloadContext) => Promise<unknown>;

export class Own extends Workload {
  readonly #run: OwnWorkload;
  readonly #invariant = this.invariant('it throws no error');
  /** The reason in the verdict for each status code. */
  readonly #refusals = new Map<number, string>();
  readonly #clusters = this.openClients();

  constructor(context: WorkloadContext, run: OwnWorkload) {
    super({ ...context, history: { ...context.history, areKeysUsed: true } });
    this.#run = run;
  }

  async operate(client: number, random: Random): Promise<Attempt<unknown>> {
    const { signal, histories, name } = this;
    const cluster = this.#clusters[client] as Cluster;
    const record: OwnWorkloadContext['record'] = (call, run) => histories.record(`${name}-${client}`, call, run);
    const owner: Client = {
      cluster,
      whenRunning: () => cluster.inspection.whenRunning(),
      onError: (error) => void attempt(() => Promise.reject(error)).then((outcome) => this.#take(outcome)),
    };
    const run = (): Promise<unknown> => this.#run({ cluster, client, random, signal, record });
    return this.#take(await this.measure(() => asClient(owner, run)));
  }

  /** The user's objects and keys stay. */
  override async clear(): Promise<void> {}

  #take(outcome: Attempt<unknown>): Attempt<unknown> {
    if (outcome.type === 'done') return outcome;
    const { type, error } = outcome;
    const isInvalid = error instanceof StoreRequestError && error.code === 'invalidRequest';
    if (isInvalid || (type === 'failed' && error.name !== 'AbortError'))
      this.#invariant.note(String(error), { source: sourceOf(error), values: comparedValues(error) });
    else if (type === 'refused' && isOddStatus(error)) this.#skipRefused(error);
    return outcome;
  }

  /** A test may provoke a refusal on purpose, but the rest of that operation has not run. */
  #skipRefused({ status: { code = 0 }, message }: StatusError): void {
    const reason = this.#refusals.get(code) ?? `an operation ended with status ${code}, for example: ${message}`;
    this.#refusals.set(code, reason);
    this.#invariant.skip(reason);
  }
}
