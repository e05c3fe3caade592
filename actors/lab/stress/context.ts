/** The context of a workload: the cluster, a prefix for names, random numbers, and methods that count operations. */

import { filter, map, Subscription } from 'rxjs';
import { Random } from '../../../src/base/random.ts';
import type { KubernetesObject } from '../../../src/kubernetes/api/kubernetes-object.ts';
import { isNotFound } from '../../../src/kubernetes/api/status-errors.ts';
import { prefixRange } from '../../../src/store/mvcc/key-range.ts';
import type { FaultReport } from '../../../src/tools/lab/faults/report.ts';
import type { LongestGap } from '../../../src/tools/lab/stress/longest-gap.ts';
import type { Meter, OutcomeKind } from '../../../src/tools/lab/stress/meter.ts';
import type { Finding } from '../../../src/tools/lab/stress/verdict.ts';
import { findingOf, unknownFinding } from '../../../src/tools/lab/stress/verdict.ts';
import { WorkloadInvariant } from '../../../src/tools/lab/stress/workload-invariant.ts';
import type { ApiClient } from '../../cluster/api/api-client.ts';
import { StatusError } from '../../cluster/api/api-client.ts';
import { type Cluster, clientOf, runningOf } from '../../cluster/cluster.ts';
import { type Attempt, attempt } from '../attempt.ts';
import type { ModelCheck } from '../checks/model-check.ts';
import { feedsCaughtUp, type KeyChange, keyChangeOf, keys$ } from '../invariants/feed.ts';
import type { Histories } from './histories.ts';

/** How long the final reads and the final state may take. A minute is enough for nodes that are restarted. */
export const patienceMs = 60_000;
const retryMs = 50;
/** The object is gone or has changed, its version is too old, a budget forbids it, or nobody can serve. */
const expectedCodes: ReadonlySet<number> = new Set([404, 409, 410, 429, 503, 504]);
/** The pause between two looks at the final state is this share of the time waited, so that a long wait is cheap. */
const pauseShare = 0.25;

/** A workload: clients that repeat an operation, and a check when they have ended. */
export interface Workload {
  /** Creates what must exist before the first operation. */
  begin?(): Promise<void>;
  /**
   * Does one operation for a client, and resolves with its outcome. Errors that a cluster can return under faults are
   * counted, not thrown.
   */
  operate(client: number): Promise<OutcomeKind>;
  /** Checks the result after all clients have ended. */
  judge(): Promise<readonly Finding[]>;
  /** Ends watches. Is called at the end of each run, also of one that is not judged. */
  close?(): void;
  /** Removes the objects of the workload from the cluster. */
  clear?(): Promise<void>;
}

export class WorkloadContext {
  readonly cluster: Cluster;
  readonly name: string;
  /** The prefix for the names of all objects of the workload, such as `stress-42-locks`. */
  readonly prefix: string;
  readonly clients: number;
  readonly meter: Meter;
  readonly histories: Histories;
  /** Aborted when clients must not start new operations. */
  readonly signal: AbortSignal;
  /** The time without service. Set when the clients start. */
  gap: LongestGap | null = null;
  /** Is called when a claim of `claim` is violated. */
  readonly onViolation: (finding: Finding) => void;
  /** The faults of the run, when they have ended. Null if a function has caused them. */
  faults: FaultReport['faults'] | null = null;
  readonly #model: ModelCheck | null;
  readonly #servers = new Map<string, ApiClient>();
  readonly #feeds = new Subscription();
  /** The error that has ended a feed, or null. */
  #lostFeed: string | null = null;
  #isClosed = false;
  readonly #random: readonly Random[];
  readonly #clients = new Map<number, { readonly cluster: Cluster; readonly close: () => void }>();

  constructor(
    given: Pick<
      WorkloadContext,
      'cluster' | 'name' | 'prefix' | 'clients' | 'meter' | 'histories' | 'signal' | 'onViolation'
    >,
    seed: number,
    model: ModelCheck | null,
  ) {
    this.#model = model;
    this.cluster = given.cluster;
    this.name = given.name;
    this.prefix = given.prefix;
    this.clients = given.clients;
    this.meter = given.meter;
    this.histories = given.histories;
    this.signal = given.signal;
    this.onViolation = given.onViolation;
    this.#random = Array.from({ length: given.clients }, (_, client) => new Random(seed, given.name, client));
  }

  /** Gives all clients their names, in order, so that a plan can name them from its beginning. */
  openClients(): void {
    for (let client = 0; client < this.clients; client += 1) this.clusterOf(client);
  }

  /** Returns the cluster as one client sees it. Faults can pause or cut off the client by itself. */
  clusterOf(client: number): Cluster {
    const known = this.#clients.get(client);
    if (known !== undefined) return known.cluster;
    const opened = runningOf(this.cluster).openClient({ onReply: (reply) => this.#noteService(reply) });
    const cluster = clientOf(this.cluster, opened.client);
    this.#clients.set(client, { cluster, close: opened.close });
    return cluster;
  }

  get isSimulated(): boolean {
    return this.#model !== null;
  }

  /** Passes on the existing keys with a prefix, and then their changes. In simulation, no fault can keep them back. */
  follow(prefix: string, next: (change: KeyChange) => void): void {
    const error = (cause: unknown): void => {
      this.#lostFeed = String(cause);
    };
    const model = this.#model;
    if (model === null) return this.#feeds.add(keys$(this.cluster, prefix).subscribe({ next, error }));
    for (const keyValue of model.log.range(prefixRange(prefix), model.log.revision))
      next(keyChangeOf({ type: 'put', keyValue, previous: null }));
    const changes$ = model.changes$.pipe(filter(({ keyValue }) => keyValue.key.startsWith(prefix)));
    this.#feeds.add(changes$.pipe(map(keyChangeOf)).subscribe(next));
  }

  /** Waits until `follow` has passed on all that was committed. Resolves with the reason why it has not, or null. */
  async feedsDoubt(): Promise<string | null> {
    const reached = this.#model !== null || (await this.read(() => feedsCaughtUp(this.cluster))) !== null;
    return this.#lostFeed ?? (reached ? null : 'the store does not answer');
  }

  /** Like `measure`. An error that no fault explains violates the invariant. */
  async request(invariant: WorkloadInvariant, run: () => Promise<unknown>): Promise<OutcomeKind> {
    const outcome = await this.measure(run);
    if (outcome.type === 'done') return outcome.type;
    const { type, error } = outcome;
    const isOdd = error instanceof StatusError ? !expectedCodes.has(error.status.code ?? 0) : type === 'failed';
    if (isOdd && !/fault plan|no (member|master) /.test(error.message))
      invariant.note(`a request failed with ${error}`);
    return type;
  }

  /** Returns a client of the API server of one master. */
  apiOf(master: string): ApiClient {
    const api = this.#servers.get(master) ?? this.cluster.apiOf(master);
    this.#servers.set(master, api);
    return api;
  }

  /** Returns a new claim of this workload. */
  invariant(text: string): WorkloadInvariant {
    return new WorkloadInvariant(text, {
      about: this.name,
      nowMs: () => this.cluster.nowMs(),
      onViolation: this.onViolation,
    });
  }

  /** Must be called when the run is over. Ends all waits. */
  close(): void {
    this.#isClosed = true;
    this.#feeds.unsubscribe();
    for (const { close } of this.#clients.values()) close();
  }

  /** Returns the random numbers of one client. */
  randomOf(client: number): Random {
    return this.#random[client] as Random;
  }

  /** Runs one operation and counts it by its outcome. */
  async measure<T>(run: () => Promise<T>): Promise<Attempt<T>> {
    const startMs = this.cluster.nowMs();
    const outcome = await attempt(run);
    this.meter.add(outcome.type, this.cluster.nowMs() - startMs);
    if (outcome.type === 'done' || outcome.type === 'conflict') this.gap?.note(this.cluster.nowMs());
    return outcome;
  }

  /** Reads the final state, with repeated attempts for a minute. Null if the cluster did not answer. */
  async read<T>(run: () => Promise<T>): Promise<{ readonly value: T } | null> {
    const startMs = this.cluster.nowMs();
    for (;;) {
      const outcome = await attempt(run);
      if (outcome.type === 'done') return outcome;
      if (outcome.type === 'failed') throw outcome.error;
      if (!(await this.#pause(startMs, patienceMs))) return null;
    }
  }

  /** Lists the objects of the workload: those whose label `stress` is its prefix. */
  listOwn(resource: string): Promise<readonly KubernetesObject[]> {
    return this.cluster.api.list(resource, { selector: `stress=${this.prefix}` });
  }

  /** Deletes the objects that `listOwn` lists, and the objects that they own. */
  async removeOwn(resource: string): Promise<void> {
    for (const { metadata } of await this.listOwn(resource)) await this.remove(`${resource}/${metadata.name}`);
  }

  /**
   * Deletes an object if it exists, and the objects that it owns, with repeated attempts for a minute. Resolves with
   * false if that failed.
   */
  async remove(reference: string): Promise<boolean> {
    const removed = await this.read(() =>
      this.cluster.api.delete(reference, { body: { propagationPolicy: 'Background' } }).catch((error: unknown) => {
        if (!isNotFound(error)) throw error;
      }),
    );
    return removed !== null;
  }

  /** Waits until there is no fault, by default for up to a minute. Resolves with the last fault, or null. */
  async settle(faultOf: () => Promise<string | null> | string | null, withinMs = patienceMs): Promise<string | null> {
    const startMs = this.cluster.nowMs();
    for (;;) {
      const fault = await faultOf();
      if (fault === null || !(await this.#pause(startMs, withinMs))) return fault;
    }
  }

  /** Judges a claim about the final state, like `settle`. It is undecided if `faultOf` gets no answer for a minute. */
  async eventually(claim: string, faultOf: () => Promise<string | null>, withinMs = patienceMs): Promise<Finding> {
    let isRead = true;
    const fault = await this.settle(async () => {
      const found = await this.read(faultOf);
      isRead = found !== null;
      return found?.value ?? null;
    }, withinMs);
    if (!isRead) return unknownFinding(this.name, claim, 'the cluster does not answer');
    return findingOf(this.name, claim, fault === null ? [] : [fault]);
  }

  /** One operation of a workload can last for the whole run, as that of a leader does. */
  #noteService(reply: unknown): void {
    const { type, status = 0 } = (reply ?? {}) as { readonly type?: string; readonly status?: number };
    if (type !== 'failed' && status < 500) this.gap?.noteService(this.cluster.nowMs());
  }

  /** Waits before the next attempt. Resolves with false if the time is over. */
  async #pause(startMs: number, withinMs: number): Promise<boolean> {
    const waitedMs = this.cluster.nowMs() - startMs;
    if (waitedMs >= withinMs || this.#isClosed) return false;
    await this.cluster.sleep(Math.max(retryMs, Math.min(waitedMs * pauseShare, withinMs - waitedMs)));
    return true;
  }
}
