/**
 * The built-in stress workload `ranges`. Reads and watches ranges of the store at single replicas, with all options,
 * from old and new revisions and those around a compaction. It sees the writes of the other workloads, and sends
 * transactions of its own. A simulation compares each reply with the log.
 */

import { takeUntil, timer } from 'rxjs';
import { Random } from '../../../base/random.ts';
import { storePath } from '../../../cluster/topology/names.ts';
import { registryPrefix } from '../../../control-plane/apiserver/objects/storage/storage-prefix.ts';
import { everyKey, prefixRange, singleKey } from '../../../store/mvcc/key-range.ts';
import type { Revision } from '../../../store/mvcc/key-value.ts';
import { rangeQuery } from '../../../store/mvcc/transaction.ts';
import { schedulerOf } from '../../checks/invariants/clock.ts';
import { type Attempt, attempt } from '../../common/attempt.ts';
import { drawTransaction } from '../core/draw-transaction.ts';
import { Workload } from '../workload.ts';

const revisionsBack = 60;
const transactionsEach = 2;
/** A client that waited for a paused replica until it is back would not test the others. */
const timeoutMs = 1_500;

export class Ranges extends Workload {
  #revision = 1;
  #compacted = 0;

  async operate(_client: number, random: Random): Promise<Attempt<void>> {
    const { cluster } = this;
    const replica = storePath(random.pick(cluster.inspection.roster.withPart('store')));
    const old = [this.#revision - random.integer(0, revisionsBack), this.#compacted + random.integer(-1, 1)];
    const revision = random.pick([0, this.#revision, ...old.map((each) => Math.max(1, each))]) as Revision;
    const range = random.pick([prefixRange('stress-'), prefixRange(registryPrefix)]);
    const query = rangeQuery(range, { revision, limit: random.integer(1, 8), keysOnly: random.chance(0.2) });
    const outcome = await this.measure(async () => {
      this.#compacted = (
        await cluster.store.request({ type: 'status' }, 'status', { replica, timeoutMs })
      ).status.compactRevision;
      const request = { type: 'range', query, serializable: random.chance(0.5) } as const;
      const { keyValues, revision: newest } = await cluster.store.request(request, 'range', { replica, timeoutMs });
      this.#revision = newest;
      const options = {
        range: random.pick([everyKey, range, ...keyValues.slice(-1).map(({ key }) => singleKey(key))]),
        startRevision: revision,
        previous: random.chance(0.5),
        noPut: random.chance(0.1),
        noDelete: random.chance(0.1),
      };
      const items$ = cluster.inspection.actors.stream(replica, {
        type: 'watch',
        request: { options, progressMs: 150 },
      });
      const end$ = timer(random.pick([50, 300, 1_500]), schedulerOf(cluster));
      this.subscriptions.add(items$.pipe(takeUntil(end$)).subscribe({ error: () => {} }));
    });
    if (outcome.type === 'done') await attempt(() => this.#transact(replica, random));
    return outcome;
  }

  /** A write that keeps the value or the lease of an absent key is refused. */
  async #transact(replica: ReturnType<typeof storePath>, random: Random): Promise<void> {
    const { store } = this.cluster;
    const prefix = `${this.prefix}/`;
    const request = { type: 'range', query: rangeQuery(prefixRange(prefix)), serializable: true } as const;
    const { keyValues } = await store.request(request, 'range', { replica, timeoutMs });
    for (let count = 0; count < transactionsEach; count += 1)
      await attempt(() =>
        store.transaction(drawTransaction(prefix, keyValues, this.nextName(), random), { replica, timeoutMs }),
      );
  }
}
