/**
 * The base class of all stress workloads. A workload has clients that repeat an operation while faults happen, and
 * invariants about what they see and about the final state. `run.ts` calls `begin`, then `operate` again and again, and
 * finally `results`.
 */

import { map, Subscription } from 'rxjs';
import { Random } from '../../base/random.ts';
import type { ApiClient } from '../../cluster/api/api-client.ts';
import { StatusError } from '../../cluster/api/api-client.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { workingMasters } from '../../cluster/topology/working-masters.ts';
import type { KubernetesObject, NewObject } from '../../kubernetes/api/kubernetes-object.ts';
import type { ObjectMeta } from '../../kubernetes/api/object-meta.ts';
import { prefixRange } from '../../store/mvcc/key-range.ts';
import { Exemptions } from '../checks/core/exemptions.ts';
import { feedsCaughtUp, type KeyChange, keyChangeOf, keys$ } from '../checks/invariants/feed.ts';
import type { ModelCheck } from '../checks/model-check.ts';
import { type Attempt, attempt, poll, unlessAbsent } from '../common/attempt.ts';
import type { OperationListener } from '../reports/core/picture/recording.ts';
import { gapsOf } from './core/evidence/rule.ts';
import type { LongestGap } from './core/longest-gap.ts';
import type { Kind } from './core/manifests.ts';
import { manifest } from './core/manifests.ts';
import { Meter, type OutcomeKind, outcomeText, resultOf } from './core/meter.ts';
import type { CheckResult, Finding, Stuck } from './core/verdict.ts';
import { WorkloadInvariant } from './core/workload-invariant.ts';
import { Histories, type HistoryOptions } from './histories.ts';
import type { IncidentLog } from './incident-log.ts';
import type { FailedOperation } from './maintenance-watch.ts';

/** How long the final reads and the final state may take. A minute is enough for nodes that are restarted. */
export const maxWaitMs = 60_000;
/** The object is gone or has changed, its version is too old, a budget forbids it, or nobody can serve. */
const expectedCodes: ReadonlySet<number> = new Set([404, 409, 410, 429, 503]);
const explained = /fault plan|no (member|master) /;

/** Returns whether the API has refused a request for a reason that neither a fault nor a race explains. */
function isOddStatus(error: Error): error is StatusError {
  return error instanceof StatusError && !expectedCodes.has(error.status.code ?? 0) && !explained.test(error.message);
}

/** What a run gives to one of its workloads. */
export interface WorkloadContext
  extends Pick<Workload, 'cluster' | 'name' | 'prefix' | 'clients' | 'signal' | 'hasConverged'> {
  readonly seed: number;
  readonly log: IncidentLog;
  readonly history: HistoryOptions;
  /** Null on real threads. */
  readonly model: ModelCheck | null;
  /** Resolves with what is known of the object that a violation names, or with null. */
  readonly explain: (violation: string) => Promise<Stuck | null>;
  readonly onViolation: (finding: Finding) => void;
  readonly onOperation?: OperationListener | undefined;
}

export abstract class Workload {
  readonly cluster: Cluster;
  readonly name: string;
  /** The prefix for the names of all objects and keys of the workload, such as `stress-42-0`. */
  readonly prefix: string;
  readonly clients: number;
  /** Aborted when clients must not start new operations. */
  signal: AbortSignal;
  /** Waits until the cluster has converged. Resolves with false if it does not, which the verdict then reports. */
  readonly hasConverged: () => Promise<boolean>;
  readonly isSimulated: boolean;
  readonly meter = new Meter((kind, ms) => {
    if (kind !== 'seen')
      this.#context.onOperation?.(this.name, ms, { text: outcomeText(kind), result: resultOf(kind) });
  });
  readonly histories: Histories;
  /** Its watches. They end with the run. */
  readonly subscriptions = new Subscription();
  /** The downtime. Set when the clients start. */
  gap: LongestGap | null = null;
  /** What the faults of the run exempt. Set when they have ended. */
  exemptions = new Exemptions(null, () => 0);
  /** The first operation that has not served its client. Undefined for the built-in workloads. */
  firstFailure: FailedOperation | null | undefined;
  readonly #context: WorkloadContext;
  readonly #invariants: WorkloadInvariant[] = [];
  readonly #random: readonly Random[];
  readonly #servers = new Map<string, ApiClient>();
  readonly #kinds = new Set<string>();
  #made = 0;
  #lostFeed: string | null = null;

  constructor(context: WorkloadContext) {
    const { cluster, name, clients, seed } = context;
    this.#context = context;
    this.cluster = cluster;
    this.name = name;
    this.prefix = context.prefix;
    this.clients = clients;
    this.signal = context.signal;
    this.hasConverged = context.hasConverged;
    this.isSimulated = context.model !== null;
    this.histories = new Histories(() => cluster.nowMs(), context.history);
    this.#random = Array.from({ length: clients }, (_, client) => new Random(seed, name, client));
  }

  /** Creates what must exist before the first operation. */
  async begin(): Promise<void> {}

  /** Does one operation for a client, and resolves with its outcome. Errors that faults explain are not thrown. */
  abstract operate(client: number, random: Random): Promise<{ readonly type: OutcomeKind }>;

  /** Checks the final state, after all clients and faults have ended. */
  protected async judge(): Promise<void> {}

  /** Judges the workload, and resolves with the results of its checks. */
  async results(): Promise<readonly CheckResult[]> {
    await this.judge();
    const linearizable = await this.histories.finish(this.name);
    const gap = this.whyUntested();
    return [
      ...this.#invariants.flatMap((invariant) => invariant.results()),
      ...(linearizable === null ? [] : [linearizable]),
      ...gapsOf('work', this.name, gap === null ? [] : [gap]),
    ];
  }

  whyUntested(): string | null {
    if (this.meter.countOf('done') === 0) return 'none of its operations succeeded';
    const isSkipped = this.#invariants.length > 0 && this.#invariants.every(({ isApplied }) => !isApplied);
    return isSkipped ? 'none of its checks was applied' : null;
  }

  /** Removes the objects of `own`, and the keys with the prefix. */
  async clear(): Promise<void> {
    for (const kind of this.#kinds)
      for (const { metadata } of await this.listOwn(kind)) await this.remove(`${kind}/${metadata.name}`);
    const range = prefixRange(`${this.prefix}/`);
    const deletion = { type: 'deleteRange', range, previous: false } as const;
    await this.cluster.store.transaction({ compares: [], success: [deletion], failure: [] });
  }

  /** Returns a new invariant of this workload, which the verdict will list. */
  invariant(text: string): WorkloadInvariant {
    const { onViolation } = this.#context;
    const invariant = new WorkloadInvariant(this.name, text, () => this.cluster.nowMs(), onViolation);
    this.#invariants.push(invariant);
    return invariant;
  }

  /** Makes an invariant about the final state, which may take some time to hold. It is undecided without a reply. */
  async eventually(claim: string, problemOf: () => Promise<string | null>, withinMs = maxWaitMs): Promise<void> {
    const invariant = this.invariant(claim);
    const readProblem = async (): Promise<string | null> => {
      const found = await this.read(problemOf);
      if (found === null) invariant.doubt = 'the cluster does not respond';
      return found?.value ?? null;
    };
    const problem = await this.settle(readProblem, withinMs);
    const hasWaited = problem !== null && withinMs > 0 && !this.subscriptions.closed;
    const stuck = hasWaited ? await this.#context.explain(problem) : null;
    if (stuck === null) invariant.conclude(problem);
    else invariant.note(problem, { stuck });
  }

  /** Polls until there is no problem, by default for up to a minute. Resolves with the last problem, or null. */
  settle(problemOf: () => Promise<string | null> | string | null, withinMs = maxWaitMs): Promise<string | null> {
    return poll(this.cluster, problemOf, (problem) => problem === null || this.subscriptions.closed, withinMs);
  }

  /** Reads the final state, with repeated attempts for a minute. Null if the cluster did not respond. */
  async read<T>(run: () => Promise<T>): Promise<{ readonly value: T } | null> {
    const isOver = ({ type }: Attempt<T>): boolean => type === 'done' || type === 'failed' || this.subscriptions.closed;
    const outcome = await poll(this.cluster, () => attempt(run), isOver, maxWaitMs);
    if (outcome.type === 'failed') throw outcome.error;
    return outcome.type === 'done' ? outcome : null;
  }

  /** Runs one operation and counts it by its outcome, which `revise` can change. */
  async measure<T>(
    run: () => Promise<T>,
    revise = (outcome: Attempt<T>) => outcome,
    isComplete = (): boolean => true,
  ): Promise<Attempt<T>> {
    const startMs = this.cluster.nowMs();
    const outcome = revise(await attempt(run));
    const endMs = this.cluster.nowMs();
    this.meter.add(outcome.type, endMs - startMs);
    if (outcome.type !== 'done' && outcome.type !== 'conflict') return outcome;
    // An operation that has ignored a failed request has tested something, but its user was not served.
    if (isComplete()) this.gap?.note(endMs);
    else this.gap?.noteService(endMs);
    return outcome;
  }

  /** Like `measure`. An error that no fault explains violates the invariant. */
  async request(invariant: WorkloadInvariant, run: () => Promise<unknown>): Promise<Attempt<unknown>> {
    const outcome = await this.measure(run);
    if (outcome.type === 'done') return outcome;
    const { type, error } = outcome;
    if (type === 'unclear') return outcome;
    if (isOddStatus(error) || (type === 'failed' && !explained.test(error.message)))
      invariant.note(`a request failed with ${error}`);
    return outcome;
  }

  /** Passes on the existing keys with a prefix, and then their changes. In simulation, no fault can keep them back. */
  follow(prefix: string, next: (change: KeyChange) => void): void {
    const error = (cause: unknown): void => {
      this.#lostFeed = String(cause);
    };
    const changes$ = this.#context.model?.changesOf(prefix).pipe(map(keyChangeOf)) ?? keys$(this.cluster, prefix);
    this.subscriptions.add(changes$.subscribe({ next, error }));
  }

  /** Waits until `follow` has passed on all that was committed. If that fails, all claims are undecided. */
  async catchUp(): Promise<boolean> {
    const isReached = this.isSimulated || (await this.read(() => feedsCaughtUp(this.cluster))) !== null;
    const doubt = this.#lostFeed ?? (isReached ? null : 'the store does not respond');
    for (const invariant of this.#invariants) invariant.doubt ??= doubt;
    return doubt === null;
  }

  /** Returns the cluster as each client sees it. Faults can pause or cut off such a client by itself. */
  protected openClients(onServed?: () => void): readonly { readonly name: string; readonly cluster: Cluster }[] {
    // One operation can last for the whole run, as that of a leader does.
    const onReply = (reply: unknown): void => {
      const { type, status = 0 } = (reply ?? {}) as { readonly type?: string; readonly status?: number };
      if (type === 'failed' || status >= 500) return;
      this.gap?.noteService(this.cluster.nowMs());
      onServed?.();
    };
    return this.#random.map(() => {
      const { name, cluster, close } = this.cluster.inspection.openClient({ onReply });
      this.subscriptions.add(close);
      return { name, cluster };
    });
  }

  randomOf(client: number): Random {
    return this.#random[client] as Random;
  }

  /** Returns what spreads the operations of a client with a rate. Without it, they are evenly spaced. */
  arrivalsOf(_client: number): Random | undefined {
    return undefined;
  }

  /** Returns a master with this part for any whole number, each in turn. */
  masterAt(turn: number, part: 'store' | 'apiserver' = 'apiserver'): string {
    const masters = workingMasters(this.cluster.inspection, part);
    return masters[turn % masters.length] ?? '';
  }

  /** Returns a client of the API server of one master. */
  apiOf(master: string): ApiClient {
    const api = this.#servers.get(master) ?? this.cluster.apiOf(master);
    this.#servers.set(master, api);
    return api;
  }

  nextName(): string {
    this.#made += 1;
    return `${this.prefix}-${this.#made}`;
  }

  /** Returns a new object with the label of the workload, by which `listOwn` and `clear` find it. */
  own(kind: Kind, name: string, fields: object = {}, metadata: Partial<ObjectMeta> = {}): NewObject {
    this.#kinds.add(kind.toLowerCase());
    return manifest(kind, { name, ...metadata, labels: { stress: this.prefix, ...metadata.labels } }, fields);
  }

  listOwn<T = KubernetesObject>(resource: string): Promise<readonly T[]> {
    return this.cluster.api.list<T>(resource, { selector: `stress=${this.prefix}` });
  }

  /** Deletes an object if it exists, and its dependents, with repeated attempts. Resolves with false if that fails. */
  async remove(reference: string): Promise<boolean> {
    const body = { propagationPolicy: 'Background' };
    return (await this.read(() => unlessAbsent(this.cluster.api.delete(reference, { body })))) !== null;
  }
}
