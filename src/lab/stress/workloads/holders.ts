/**
 * The built-in stress workloads `locks` and `elections`, whose clients compete for locks or for leadership, by
 * themselves or through an actor. The holder writes under its fence (its fencing token), and these writes prove who
 * held the lock at what time. Their outcomes are compared with the history of the store.
 *
 * Some holders write once more after they have released the lock, like a write that was late: to the store, or through
 * an API server. Each new holder also checks that those before it know of their loss.
 */

import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { utf8 } from '../../../base/bytes.ts';
import { Random } from '../../../base/random.ts';
import type { RequestDetails } from '../../../cluster/api/build-request.ts';
import { buildRequest } from '../../../cluster/api/build-request.ts';
import type { LockHandle } from '../../../cluster/api/coordination.ts';
import { WaitTimeoutError } from '../../../cluster/api/wait-timeout-error.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { putOperation } from '../../../store/mvcc/transaction.ts';
import { type Fence, fenced } from '../../../store/replica/recipes/election.ts';
import { overlapping, unknownFaults } from '../../checks/core/exemptions.ts';
import type { Attempt } from '../../common/attempt.ts';
import { attempt, hadNoEffect } from '../../common/attempt.ts';
import { type AppliedWrite, checkFenceOrder, checkOutcomes, type WriteOutcome } from '../core/fenced-writes.ts';
import { checkHoldings, type Holding } from '../core/holdings.ts';
import { configMaps } from '../reader.ts';
import { Workload } from '../workload.ts';
import type { HoldingActor, HoldRequest } from './holding-actor.ts';

const contendersPerLock = 4;
/** How long the others wait after a holder has died or was disconnected. */
const ttlSeconds = 2;
const writesMax = 4;
const workMs = 20;
const lateWriteChance = 0.4;
const actors = 2;
const actorChance = 0.4;
/** An actor waits for the lock and for a write that fails, each for a limited time. */
const actorTimeoutMs = 10_000;

/** A holder that has not been notified of a loss, and has not begun to release. */
interface PresumedHolder {
  readonly holding: Holding;
  readonly cluster: Cluster;
}

export class Locks extends Workload {
  readonly #clusters = this.openClients().map(({ cluster }) => cluster);
  readonly #exclusive = this.invariant(`one ${this.role} at a time`);
  readonly #fenced = this.invariant('nobody writes without the lock');
  readonly #reported = this.invariant(`a ${this.role} is told of its loss before the next one takes over`);
  readonly #once = this.invariant('a fenced write is applied at most once, and as its reply says');
  readonly #outcomes = new Map<string, WriteOutcome>();
  readonly #history: AppliedWrite[] = [];
  readonly #holdings: Holding[] = [];
  readonly #presumedHolders = new Set<PresumedHolder>();
  /** Takeovers from a holder that had not been told. */
  readonly #unannouncedTakeovers: { readonly last: Holding; readonly next: Holding }[] = [];

  protected get role(): string {
    return 'holder';
  }

  protected win(cluster: Cluster, lock: string, _contender: string): Promise<LockHandle> {
    return cluster.acquireLock(lock, { ttlSeconds });
  }

  protected get actorCall(): HoldRequest['call'] {
    return 'lock$';
  }

  override async begin(): Promise<void> {
    this.follow(`${this.prefix}-`, ({ key, value, revision }) => {
      if (value !== null) this.#history.push({ key, value, revision });
    });
    const module = pathToFileURL(createRequire(import.meta.url).resolve('#workers/holding-actor'));
    for (let index = 0; index < actors; index += 1) await this.cluster.spawn(this.#actorOf(index), module);
  }

  operate(client: number, random: Random): Promise<Attempt<unknown>> {
    const lock = `${this.prefix}-${Math.floor(client / contendersPerLock)}`;
    return random.chance(actorChance) ? this.#holdByActor(client, lock, random) : this.#hold(client, lock, random);
  }

  async #holdByActor(client: number, lock: string, random: Random): Promise<Attempt<unknown>> {
    const name = this.#actorOf(client);
    const writes = Array.from({ length: random.integer(1, writesMax) }, () => ({
      name: this.#planWrite(name),
      isTransaction: random.chance(0.3),
      workMs: random.fraction() * workMs,
    }));
    const request = { call: this.actorCall, lock, key: `${lock}/work`, writes };
    const actor = (this.#clusters[client] as Cluster).actor<HoldingActor>(name);
    const held = await this.measure(async () => {
      const outcomes = await actor.ask('hold', request, { timeoutMs: actorTimeoutMs });
      for (const [index, write] of writes.entries())
        this.#outcomes.set(write.name, outcomes[index] ?? { type: 'refused' });
      if (outcomes.length === 0) throw new WaitTimeoutError(`${name} to acquire ${lock}`, actorTimeoutMs, undefined);
    });
    if (held.type === 'failed') throw held.error;
    return held;
  }

  async #hold(client: number, lock: string, random: Random): Promise<Attempt<LockHandle>> {
    const cluster = this.#clusters[client] as Cluster;
    const holder = `${this.name}-${client}`;
    const won = await this.measure(() => this.win(cluster, lock, holder));
    if (won.type !== 'done') return won;
    const { fence } = won.value;
    const times = { fromMs: cluster.nowMs(), untilMs: cluster.nowMs(), firstRevision: 0, lastRevision: 0 };
    const holding: Holding = { lock, holder, fence: fence.createRevision, ...times };
    this.#holdings.push(holding);
    const presumed = this.#noteHolder({ holding, cluster }, won.value);
    // After a refusal, another client may hold the lock.
    for (let writes = random.integer(1, writesMax); writes > 0; writes -= 1) {
      const sentMs = cluster.nowMs();
      const revision = await this.#write(cluster, holding, won.value, random);
      if (revision === null) break;
      holding.untilMs = sentMs;
      holding.lastRevision = revision;
      holding.firstRevision ||= revision;
      await cluster.sleep(random.fraction() * workMs);
    }
    this.#presumedHolders.delete(presumed);
    if ((await attempt(() => won.value.release())).type !== 'done' || !random.chance(lateWriteChance)) return won;
    const late = await (random.chance(0.6)
      ? this.#write(cluster, holding, won.value, random)
      : this.#request(cluster, fence, random));
    if (late !== null) this.#fenced.note(`${holder} wrote to ${lock} after it had released the lock`);
    return won;
  }

  override async judge(): Promise<void> {
    if (await this.catchUp()) this.#once.conclude(checkOutcomes(this.#outcomes, this.#history));
    this.#exclusive.conclude([...checkHoldings(this.#holdings), ...checkFenceOrder(this.#history)]);
    for (const { last, next } of this.#unannouncedTakeovers) {
      const text = `${next.holder} acquired ${next.lock} at ${next.fromMs.toFixed(1)} ms, while ${last.holder} still believed it held it`;
      // A lease that runs on a fast clock ends early.
      const drift = this.exemptions
        .of(['wrongClockRate'])
        .find(overlapping({ fromMs: last.fromMs, untilMs: next.fromMs }));
      if (drift !== undefined) this.#reported.doubt = `${text}, but ${drift.reason}`;
      else if (this.exemptions.areKnown) this.#reported.conclude(text);
      else this.#reported.doubt = `${text}; ${unknownFaults}`;
    }
  }

  override async clear(): Promise<void> {
    for (let index = 0; index < actors; index += 1) await this.cluster.actor(this.#actorOf(index)).stop();
    for (const key of new Set(this.#history.map((write) => write.key))) await this.cluster.store.delete(key);
    await super.clear();
  }

  /** Notes a new holder. One that is paused cannot be told anything. */
  #noteHolder(presumed: PresumedHolder, held: LockHandle): PresumedHolder {
    const next = presumed.holding;
    for (const { holding: last, cluster } of this.#presumedHolders) {
      if (last.lock !== next.lock) continue;
      if (cluster.inspection.isClientPaused()) this.#reported.skip(`the former ${this.role} was paused`);
      else this.#unannouncedTakeovers.push({ last, next });
    }
    this.#presumedHolders.add(presumed);
    held.signal.addEventListener('abort', () => this.#presumedHolders.delete(presumed));
    return presumed;
  }

  #actorOf(client: number): string {
    return `${this.prefix}-actor-${client % actors}`;
  }

  /** Returns the name of a new write. Its outcome is indeterminate until there is a reply. */
  #planWrite(holder: string): string {
    const name = `write ${this.#outcomes.size + 1} of ${holder}`;
    this.#outcomes.set(name, { type: 'indeterminate' });
    return name;
  }

  /** Writes under a fence, in one of three ways. Resolves with the revision, or null if the write was not accepted. */
  async #write(
    { store }: Cluster,
    { lock, holder }: Holding,
    held: LockHandle,
    random: Random,
  ): Promise<number | null> {
    const name = this.#planWrite(holder);
    const key = `${lock}/work`;
    const value = `${name} under ${held.fence.createRevision}`;
    const transaction = { compares: [], success: [putOperation(key, utf8(value))], failure: [] };
    const revisionOf = ({ succeeded, revision }: { readonly succeeded: boolean; readonly revision: number }) =>
      succeeded ? revision : null;
    const written = await attempt<number | null>(
      random.pick([
        () => held.put(key, value),
        () => held.transaction(transaction).then(revisionOf),
        () => store.transaction(fenced(held.fence, transaction)).then(revisionOf),
      ]),
    );
    const revision = written.type === 'done' ? written.value : null;
    if (revision !== null) this.#outcomes.set(name, { type: 'applied', revision });
    else if (written.type === 'done' || hadNoEffect(written)) this.#outcomes.set(name, { type: 'refused' });
    return revision;
  }

  /** Sends a request of any writing verb under a fence, as controllers do. Resolves with null if it is refused. */
  async #request({ api }: Cluster, fence: Fence, random: Random): Promise<unknown> {
    const verb = random.pick(['create', 'update', 'patch', 'delete'] as const);
    const name = this.nextName();
    const body = this.own('ConfigMap', name, { data: { isLate: 'yes' } });
    const details = {
      create: { body },
      update: { name, body },
      patch: { name, body, patch: 'merge' },
      delete: { name },
    };
    const written = await attempt(async () => {
      if (verb !== 'create') await api.create(this.own('ConfigMap', name));
      return api.request({ ...buildRequest(verb, configMaps, {}, details[verb] as RequestDetails), fence });
    });
    return written.type === 'done' ? written.value : null;
  }
}

export class Elections extends Locks {
  protected override get role(): string {
    return 'leader';
  }

  protected override get actorCall(): HoldRequest['call'] {
    return 'leadership$';
  }

  protected override win(cluster: Cluster, election: string, candidate: string): Promise<LockHandle> {
    return cluster.winElection(election, candidate, { ttlSeconds });
  }
}
