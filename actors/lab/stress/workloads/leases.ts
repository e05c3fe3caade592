/**
 * Keeps keys alive by renewing their leases. A key must exist for as long as the store has promised with its last
 * answer, and must be gone some time after the last renewal.
 */
import { emptyBytes } from '../../../../src/base/bytes.ts';
import { prefixRange } from '../../../../src/store/mvcc/key-range.ts';
import type { LeaseId } from '../../../../src/store/mvcc/key-value.ts';
import { putOperation } from '../../../../src/store/mvcc/transaction.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import { type Finding } from '../../../../src/tools/lab/stress/verdict.ts';
import type { WorkloadInvariant } from '../../../../src/tools/lab/stress/workload-invariant.ts';
import type { Workload, WorkloadContext } from '../context.ts';

/** As short as possible: a new leader of the store gives each lease its full time again, which hides a wrong end. */
const ttlSeconds = 1;
const keysPerLease = 2;
/** The clocks of a store can be faster, so only a part of the time counts. */
const certainMs = (ttlSeconds * 1_000) / 2;
const renewals = 8;
const pauseMs = 200;
const endedClaim = 'a key is gone when its lease has ended';

export class Leases implements Workload {
  readonly #context: WorkloadContext;
  readonly #kept: WorkloadInvariant;
  #made = 0;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#kept = context.invariant('a key exists while its lease is renewed');
  }

  async operate(client: number): Promise<OutcomeKind> {
    const { cluster, prefix } = this.#context;
    this.#made += 1;
    const name = `${prefix}/${client}-${this.#made}`;
    const granted = await this.#context.measure(async () => {
      const sentMs = cluster.nowMs();
      const lease = await cluster.store.grantLease(ttlSeconds);
      const success = Array.from({ length: keysPerLease }, (_, key) =>
        putOperation(`${name}/${key}`, emptyBytes, { lease }),
      );
      await cluster.store.transaction({ compares: [], success, failure: [] });
      return { lease, sentMs };
    });
    if (granted.type === 'done') await this.#keep(name, granted.value);
    return granted.type;
  }

  async judge(): Promise<readonly Finding[]> {
    const { cluster, prefix } = this.#context;
    const ended = await this.#context.eventually(endedClaim, async () => {
      const [left] = (await cluster.store.range(prefixRange(`${prefix}/`))).keyValues;
      return left === undefined ? null : `${left.key} still exists`;
    });
    return [this.#kept.finding(), ended];
  }

  /** Renews the lease a few times, and looks after each pause whether its keys exist. */
  async #keep(name: string, { lease, sentMs }: { readonly lease: LeaseId; readonly sentMs: number }): Promise<void> {
    const { cluster, signal } = this.#context;
    let promisedMs = sentMs;
    for (let count = 0; count < renewals && !signal.aborted; count += 1) {
      await cluster.sleep(pauseMs);
      const read = await this.#context.measure(() => cluster.store.range(prefixRange(`${name}/`)));
      const sinceMs = cluster.nowMs() - promisedMs;
      if (read.type === 'done' && read.value.count < keysPerLease) {
        if (sinceMs < certainMs) this.#kept.note(`${name} was gone ${Math.round(sinceMs)} ms after a renewal`);
        return;
      }
      const renewalMs = cluster.nowMs();
      const renewed = await this.#context.measure(() => cluster.store.keepLease(lease));
      if (renewed.type === 'done') promisedMs = renewalMs;
    }
  }
}
