/**
 * Clients that compete for locks or for leadership. The holder writes under its fence, and these writes prove who held
 * the lock at what time. Some holders write once more after they have released the lock, like a write that was late: to
 * the store, or through an API server.
 */

import { utf8 } from '../../../../src/base/bytes.ts';
import { putOperation } from '../../../../src/store/mvcc/transaction.ts';
import { fenced } from '../../../../src/store/replica/recipes/election.ts';
import { checkHoldings, type Holding } from '../../../../src/tools/lab/stress/holdings.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import { type Finding, findingOf } from '../../../../src/tools/lab/stress/verdict.ts';
import type { WorkloadInvariant } from '../../../../src/tools/lab/stress/workload-invariant.ts';
import { buildRequest } from '../../../cluster/api/build-request.ts';
import type { Held } from '../../../cluster/api/coordination.ts';
import type { Cluster } from '../../../cluster/cluster.ts';
import { attempt } from '../../attempt.ts';
import type { Workload, WorkloadContext } from '../context.ts';

type Win = (cluster: Cluster, name: string, contender: string) => Promise<Held>;

const contendersPerLock = 4;
/** How long the others wait after a holder has died or was disconnected. */
const ttlSeconds = 2;
const writesMax = 4;
const workMs = 20;
const lateWriteChance = 0.2;

export class Holders implements Workload {
  readonly #context: WorkloadContext;
  readonly #claim: string;
  readonly #win: Win;
  readonly #holdings: Holding[] = [];
  #written = 0;
  readonly #fenced: WorkloadInvariant;

  /** Returns the workload for locks. */
  static locks(context: WorkloadContext): Holders {
    return new Holders(context, 'one holder at a time', (cluster, name) => cluster.acquireLock(name, { ttlSeconds }));
  }

  /** Returns the workload for elections. */
  static elections(context: WorkloadContext): Holders {
    return new Holders(context, 'one leader at a time', (cluster, name, candidate) =>
      cluster.winElection(name, candidate, { ttlSeconds }),
    );
  }

  private constructor(context: WorkloadContext, claim: string, win: Win) {
    this.#context = context;
    this.#claim = claim;
    this.#win = win;
    context.openClients();
    this.#fenced = context.invariant('nobody writes without the lock');
  }

  async operate(client: number): Promise<OutcomeKind> {
    const { name, prefix } = this.#context;
    const cluster = this.#context.clusterOf(client);
    const lock = `${prefix}-${Math.floor(client / contendersPerLock)}`;
    const won = await this.#context.measure(() => this.#win(cluster, lock, `${name}-${client}`));
    if (won.type !== 'done') return won.type;
    const { fence } = won.value;
    const fromMs = cluster.nowMs();
    const holding: Holding = {
      lock,
      holder: `${name}-${client}`,
      fence: fence.createRevision,
      fromMs,
      untilMs: fromMs,
      firstRevision: 0,
      lastRevision: 0,
    };
    this.#holdings.push(holding);
    await this.#work(holding, won.value, client);
    const released = await attempt(() => won.value.release());
    if (released.type === 'done' && this.#context.randomOf(client).chance(lateWriteChance)) {
      const isToStore = this.#context.randomOf(client).chance(0.7);
      const late = await (isToStore ? this.#write(holding, won.value, client) : this.#request(won.value, client));
      if (late !== null) this.#fenced.note(`${holding.holder} wrote to ${lock} after it had released the lock`);
    }
    return won.type;
  }

  async judge(): Promise<readonly Finding[]> {
    const { name } = this.#context;
    return [findingOf(name, this.#claim, checkHoldings(this.#holdings)), this.#fenced.finding()];
  }

  async clear(): Promise<void> {
    const locks = new Set(this.#holdings.map(({ lock }) => lock));
    for (const lock of locks) await this.#context.cluster.store.delete(workKey(lock));
    await this.#context.removeOwn('configmaps');
  }

  /** Writes a few times, until the store refuses. After a refusal, another client may hold the lock. */
  async #work(holding: Holding, held: Held, client: number): Promise<void> {
    const cluster = this.#context.clusterOf(client);
    const random = this.#context.randomOf(client);
    const writes = random.integer(1, writesMax);
    for (let count = 0; count < writes; count += 1) {
      const sentMs = cluster.nowMs();
      const revision = await this.#write(holding, held, client);
      if (revision === null) return;
      holding.untilMs = sentMs;
      holding.lastRevision = revision;
      if (holding.firstRevision === 0) holding.firstRevision = holding.lastRevision;
      await cluster.sleep(random.fraction() * workMs);
    }
  }

  /** Writes under the fence of a holder. Resolves with the revision, or null if the write was not accepted. */
  async #write({ lock, holder }: Holding, { fence }: Held, client: number): Promise<number | null> {
    this.#written += 1;
    const put = putOperation(workKey(lock), utf8(`${holder} ${this.#written}`));
    const transaction = fenced(fence, { compares: [], success: [put], failure: [] });
    const written = await attempt(() => this.#context.clusterOf(client).store.transaction(transaction));
    return written.type === 'done' && written.value.succeeded ? written.value.revision : null;
  }

  /**
   * Sends a request of any writing verb under a fence, as controllers do. Resolves with null if it was not accepted.
   */
  async #request({ fence }: Held, client: number): Promise<unknown> {
    const { api } = this.#context.clusterOf(client);
    const verb = this.#context.randomOf(client).pick(['create', 'update', 'patch', 'delete'] as const);
    this.#written += 1;
    const name = `${this.#context.prefix}-${this.#written}`;
    const object = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name, labels: { stress: this.#context.prefix } },
    };
    const body = { data: { isLate: 'yes' }, ...object };
    const details = {
      create: { body },
      update: { name, body },
      patch: { name, body, patch: 'merge' },
      delete: { name },
    } as const;
    const written = await attempt(async () => {
      const { info } = await api.referenceOf('configmaps/');
      if (verb !== 'create') await api.create(object);
      return api.request({ ...buildRequest(verb, info, {}, details[verb]), fence });
    });
    return written.type === 'done' ? written.value : null;
  }
}

function workKey(lock: string): string {
  return `${lock}/work`;
}
