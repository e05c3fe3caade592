/**
 * Finds the start revision for a watch of the store that is to begin now. A single replica cannot tell the current
 * revision, because it may lag behind, so the watch asks all replicas for a barrier, which is a read of the revision
 * that later writes cannot overtake (../replica/proposer.ts), and takes the first reply. The client holds back its own
 * writes until then, so that no fault can let them overtake the barrier.
 */
import { Observable } from 'rxjs';
import type { AskOutcome } from '../../runtime/actor/flow.ts';
import type { Revision } from '../mvcc/key-value.ts';
import type { StoreRef } from '../protocol/store.ts';
import { requestTimeoutMs } from '../replica/limits.ts';
import type { StoreReply } from '../replica/store-request.ts';
import type { StoreClock, StoreConnection } from './store-connection.ts';

const barrier = { type: 'request', request: { type: 'readRevision', isBarrier: true } } as const;
/** The pause before a replica that has failed is asked again. */
const retryMs = 50;
/** A silent replica is asked again after this time. The earlier request stays open, because it keeps its place. */
const silenceMs = 1_000;

export class WatchStarts {
  readonly #connection: StoreConnection;
  readonly #clock: StoreClock;
  readonly #running: () => readonly StoreRef[];
  /** One for each watch that does not know its start yet. */
  readonly #pending = new Set<Promise<void>>();

  constructor(connection: StoreConnection, clock: StoreClock, running: () => readonly StoreRef[]) {
    this.#connection = connection;
    this.#clock = clock;
    this.#running = running;
  }

  /** Emits the first revision after the subscription, and completes. */
  start$(): Observable<Revision> {
    return new Observable((subscriber) => {
      const pending = new Promise<void>((resolve) => subscriber.add(resolve));
      this.#pending.add(pending);
      const askedAtMs = new Map<StoreRef, number>();
      let cancelTimer = (): void => {};
      const take = (to: StoreRef, outcome: AskOutcome<StoreReply>): void => {
        askedAtMs.delete(to);
        if (outcome.type !== 'reply' || outcome.reply.type !== 'revision') return;
        subscriber.next((outcome.reply.revision + 1) as Revision);
        subscriber.complete();
      };
      const askAll = (): void => {
        const nowMs = this.#clock.monotonicMs();
        for (const to of this.#running()) {
          if (nowMs - (askedAtMs.get(to) ?? -Infinity) < silenceMs) continue;
          askedAtMs.set(to, nowMs);
          this.#connection.ask(to, barrier, requestTimeoutMs).then(
            (outcome) => take(to, outcome),
            (error: unknown) => subscriber.error(error),
          );
        }
        cancelTimer = this.#clock.after(retryMs, askAll);
      };
      askAll();
      return () => {
        cancelTimer();
        this.#pending.delete(pending);
      };
    });
  }

  /** Resolves with true when the present watches know their starts, or with false after `timeoutMs`. Null if all do. */
  known(timeoutMs: number): Promise<boolean> | null {
    if (this.#pending.size === 0) return null;
    return new Promise((resolve) => {
      const cancel = timeoutMs === Infinity ? () => {} : this.#clock.after(timeoutMs, () => resolve(false));
      void Promise.all(this.#pending).then(() => {
        cancel();
        resolve(true);
      });
    });
  }
}
