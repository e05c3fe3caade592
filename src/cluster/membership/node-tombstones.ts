/**
 * Writes a tombstone into the store for each removed node. A kubelet's registration can still be in flight when its
 * node is removed, for example in a paused master, and would create the Node object again. The store refuses it if the
 * node has a tombstone.
 */
import { backoffMs } from '../../base/backoff.ts';
import { majorityAdvice, timedOutText } from '../../base/wait-messages.ts';
import { serviceUnavailable } from '../../kubernetes/api/status-errors.ts';
import { requestTimeoutMs } from '../../kubernetes/client/attempts.ts';
import { removedNodesPrefix } from '../../kubernetes/protocol/kubelet.ts';
import type { StoreClient, StoreRequestOptions } from '../../store/client/store-client.ts';
import { StoreRequestError } from '../../store/client/store-request-error.ts';
import { prefixRange } from '../../store/mvcc/key-range.ts';
import { Deadline, type WaitClock } from '../../waiting/deadline.ts';
import { retry } from '../../waiting/retry.ts';
import type { NodeNumbers } from '../topology/core/node-list.ts';
import { nodeIndex } from '../topology/names.ts';

/** A write without a reply is sent again, with a longer limit, because the replica may be paused or its disk slow. */
const firstTimeoutMs = 1_000;
const retryMs = 100;
/** Deletions that are sent together share a write to the disk. */
export const deletionsAtOnce = 50;

export class NodeTombstones {
  readonly #store: StoreClient;
  readonly #clock: WaitClock;

  constructor(store: StoreClient, clock: WaitClock) {
    this.#store = store;
    this.#clock = clock;
  }

  /** Rejects with StatusError, like the deletion of the Node object that follows it. */
  async add(name: string): Promise<void> {
    let attempts = 0;
    const put = (remainingMs: number): Promise<unknown> => {
      const timeoutMs = backoffMs(attempts, firstTimeoutMs, remainingMs, 4);
      attempts += 1;
      return this.#store.put(removedNodesPrefix + name, '', { timeoutMs });
    };
    const isRetryable = (error: unknown): boolean => error instanceof StoreRequestError && error.code !== 'noSpace';
    try {
      await retry(new Deadline(this.#clock, requestTimeoutMs), put, { isRetryable, minMs: retryMs });
    } catch (error) {
      if (!(error instanceof StoreRequestError)) throw error;
      // A full store needs no tombstone: it still allows the deletion of the Node, and refuses the late registration
      // anyway.
      if (error.code === 'noSpace') return;
      const why = `${name} has been stopped, but still has its Node object. ${majorityAdvice}, and remove it again`;
      throw serviceUnavailable(timedOutText(requestTimeoutMs, 'the store to record the removal of a node', why));
    }
  }

  /** Lets a node with this name register again. */
  async remove(name: string): Promise<void> {
    await this.#store.delete(removedNodesPrefix + name);
  }

  /** Removes the tombstones of a machine when it starts, because no request of its last run is left. */
  async clear({ first, end }: NodeNumbers, options: StoreRequestOptions): Promise<void> {
    const { keyValues } = await this.#store.range(prefixRange(removedNodesPrefix), options);
    const own = keyValues.filter(({ key }) => {
      const index = nodeIndex(key.slice(removedNodesPrefix.length));
      return index >= first && index < end;
    });
    while (own.length > 0)
      await Promise.all(own.splice(0, deletionsAtOnce).map(({ key }) => this.#store.delete(key, options)));
  }
}
