/**
 * The built-in stress workload `leases`. It keeps keys alive by renewing their leases. A key must exist for as long as
 * the last renewal guarantees, and must be gone some time after that.
 */

import { emptyBytes, utf8 } from '../../../base/bytes.ts';
import { type Random } from '../../../base/random.ts';
import { prefixRange } from '../../../store/mvcc/key-range.ts';
import type { LeaseId } from '../../../store/mvcc/key-value.ts';
import { putOperation } from '../../../store/mvcc/transaction.ts';
import type { Attempt } from '../../common/attempt.ts';
import { Workload } from '../workload.ts';

/** As short as possible: a new leader of the store gives each lease its full time again, which hides a wrong end. */
const ttlSeconds = 1;
const keysPerLease = 2;
/** The clocks of a store can be faster, so only a part of the time counts. */
const certainMs = (ttlSeconds * 1_000) / 2;
const renewals = 8;
const pauseMs = 200;

export class Leases extends Workload {
  readonly #kept = this.invariant('a key exists while its lease is renewed');
  #made = 0;

  async operate(client: number, random: Random): Promise<Attempt<LeaseId>> {
    const { store } = this.cluster;
    this.#made += 1;
    const name = `${this.prefix}/${client}-${this.#made}`;
    const sentMs = this.cluster.nowMs();
    const granted = await this.measure(async () => {
      const lease = await store.grantLease(ttlSeconds);
      const put = (_: unknown, key: number) => putOperation(`${name}/${key}`, emptyBytes, { lease });
      await store.transaction({ compares: [], success: Array.from({ length: keysPerLease }, put), failure: [] });
      // One key moves from lease to lease, and at times has none. Its former leases must not delete it.
      const moved = putOperation(`${this.prefix}/moved`, utf8(name), random.chance(0.7) ? { lease } : {});
      await store.transaction({ compares: [], success: [moved], failure: [] });
      return lease;
    });
    if (granted.type === 'done') await this.#keep(name, granted.value, sentMs);
    return granted;
  }

  override judge(): Promise<void> {
    return this.eventually('a key is gone when its lease has ended', async () => {
      const { keyValues } = await this.cluster.store.range(prefixRange(`${this.prefix}/`));
      const left = keyValues.find(({ key, lease }) => lease !== 0 || !key.endsWith('/moved'));
      return left === undefined ? null : `${left.key} still exists`;
    });
  }

  /** Renews the lease a few times, and looks after each pause whether its keys exist. */
  async #keep(name: string, lease: LeaseId, grantedMs: number): Promise<void> {
    const { cluster } = this;
    let promisedMs = grantedMs;
    for (let count = 0; count < renewals && !this.signal.aborted; count += 1) {
      await cluster.sleep(pauseMs);
      const read = await this.measure(() => cluster.store.range(prefixRange(`${name}/`)));
      const nowMs = cluster.nowMs();
      if (read.type === 'done' && read.value.count < keysPerLease) {
        const sinceMs = Math.round(nowMs - promisedMs);
        return this.#kept.note(sinceMs < certainMs ? `${name} was gone ${sinceMs} ms after a renewal` : null);
      }
      if ((await this.measure(() => cluster.store.keepLease(lease))).type === 'done') promisedMs = nowMs;
    }
  }
}
