/**
 * Clients that compete for locks or for leadership. The holder writes under its fence, and these writes prove who held
 * the lock at what time. Some holders write once more after they have released the lock, like a write that was late: to
 * the store, or through an API server. Each new holder also checks that those before it know of their loss.
 */

import { utf8 } from '../../../base/bytes.ts';
import { Random } from '../../../base/random.ts';
import type { RequestDetails } from '../../../cluster/api/build-request.ts';
import { buildRequest } from '../../../cluster/api/build-request.ts';
import type { LockHandle } from '../../../cluster/api/coordination.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { putOperation } from '../../../store/mvcc/transaction.ts';
import { type Fence, fenced } from '../../../store/replica/recipes/election.ts';
import { overlapping, unknownFaults } from '../../checks/core/excuses.ts';
import type { Attempt } from '../../common/attempt.ts';
import { attempt } from '../../common/attempt.ts';
import { checkHoldings, type Holding } from '../core/holdings.ts';
import { configMaps } from '../reader.ts';
import { Workload } from '../workload.ts';

const contendersPerLock = 4;
/** How long the others wait after a holder has died or was disconnected. */
const ttlSeconds = 2;
const writesMax = 4;
const workMs = 20;
const lateWriteChance = 0.2;

/** A holder that has not been notified of a loss, and has not begun to release. */
interface Believer {
  readonly holding: Holding;
  readonly cluster: Cluster;
}

export class Locks extends Workload {
  readonly #clusters = this.openClients();
  readonly #exclusive = this.invariant(`one ${this.role} at a time`);
  readonly #fenced = this.invariant('nobody writes without the lock');
  readonly #reported = this.invariant(`a ${this.role} is told of its loss before the next one takes over`);
  readonly #holdings: Holding[] = [];
  readonly #believers = new Set<Believer>();
  /** Takeovers from a holder that had not been told. */
  readonly #surprises: { readonly last: Holding; readonly next: Holding }[] = [];
  #written = 0;

  protected get role(): string {
    return 'holder';
  }

  protected win(cluster: Cluster, lock: string, _contender: string): Promise<LockHandle> {
    return cluster.acquireLock(lock, { ttlSeconds });
  }

  async operate(client: number, random: Random): Promise<Attempt<LockHandle>> {
    const cluster = this.#clusters[client] as Cluster;
    const lock = `${this.prefix}-${Math.floor(client / contendersPerLock)}`;
    const holder = `${this.name}-${client}`;
    const won = await this.measure(() => this.win(cluster, lock, holder));
    if (won.type !== 'done') return won;
    const { fence } = won.value;
    const times = { fromMs: cluster.nowMs(), untilMs: cluster.nowMs(), firstRevision: 0, lastRevision: 0 };
    const holding: Holding = { lock, holder, fence: fence.createRevision, ...times };
    this.#holdings.push(holding);
    const believer = this.#believe({ holding, cluster }, won.value);
    // After a refusal, another client may hold the lock.
    for (let writes = random.integer(1, writesMax); writes > 0; writes -= 1) {
      const sentMs = cluster.nowMs();
      const revision = await this.#write(cluster, holding, fence);
      if (revision === null) break;
      holding.untilMs = sentMs;
      holding.lastRevision = revision;
      holding.firstRevision ||= revision;
      await cluster.sleep(random.fraction() * workMs);
    }
    this.#believers.delete(believer);
    if ((await attempt(() => won.value.release())).type !== 'done' || !random.chance(lateWriteChance)) return won;
    const late = await (random.chance(0.7)
      ? this.#write(cluster, holding, fence)
      : this.#request(cluster, fence, random));
    if (late !== null) this.#fenced.note(`${holder} wrote to ${lock} after it had released the lock`);
    return won;
  }

  override async judge(): Promise<void> {
    this.#exclusive.conclude(checkHoldings(this.#holdings));
    for (const { last, next } of this.#surprises) {
      const text = `${next.holder} acquired ${next.lock} at ${next.fromMs.toFixed(1)} ms, while ${last.holder} still believed it held it`;
      // A lease that runs on a fast clock ends early.
      const drift = this.excuses
        .of(['wrongClockRate'])
        .find(overlapping({ fromMs: last.fromMs, untilMs: next.fromMs }));
      if (drift !== undefined) this.#reported.doubt = `${text}, but ${drift.reason}`;
      else if (this.excuses.areKnown) this.#reported.conclude(text);
      else this.#reported.doubt = `${text}; ${unknownFaults}`;
    }
  }

  override async clear(): Promise<void> {
    for (const lock of new Set(this.#holdings.map((each) => each.lock)))
      await this.cluster.store.delete(`${lock}/work`);
    await super.clear();
  }

  /** Notes a new holder. One that is paused cannot be told anything. */
  #believe(believer: Believer, held: LockHandle): Believer {
    const next = believer.holding;
    for (const { holding: last, cluster } of this.#believers) {
      if (last.lock !== next.lock) continue;
      if (cluster.inspection.isClientPaused()) this.#reported.skip(`the former ${this.role} was paused`);
      else this.#surprises.push({ last, next });
    }
    this.#believers.add(believer);
    held.signal.addEventListener('abort', () => this.#believers.delete(believer));
    return believer;
  }

  /** Writes under a fence. Resolves with the revision, or null if the write was not accepted. */
  async #write({ store }: Cluster, { lock, holder }: Holding, fence: Fence): Promise<number | null> {
    this.#written += 1;
    const put = putOperation(`${lock}/work`, utf8(`${holder} ${this.#written}`));
    const written = await attempt(() =>
      store.transaction(fenced(fence, { compares: [], success: [put], failure: [] })),
    );
    return written.type === 'done' && written.value.succeeded ? written.value.revision : null;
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

  protected override win(cluster: Cluster, election: string, candidate: string): Promise<LockHandle> {
    return cluster.winElection(election, candidate, { ttlSeconds });
  }
}
