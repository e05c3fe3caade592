/**
 * Serializes the updates of each object within one API server. Otherwise concurrent updates would all start from the
 * same version and all but one would be retried, so the work would grow with the square of the number of clients. The
 * update at the head of an object's queue "has the turn", and starts from its predecessor's result. Updates are
 * pipelined: one can pass on the turn as soon as it has sent its transaction. The next one then builds on this
 * uncommitted version (a draft), and its transaction succeeds only if the draft was written. If another API server
 * writes in between, the transaction fails and the update is retried.
 */
import { assert } from '../../../../base/assert.ts';
import { type Flow, waitFor } from '../../../../runtime/actor/flow.ts';
import type { CacheEntry } from '../cache/cache-entry.ts';
import { openWritesMax } from '../limits.ts';

/** A version of the object. `draft` has its stored bytes until its transaction has succeeded, and is then null. */
export interface TurnVersion {
  readonly entry: CacheEntry;
  readonly draft: Uint8Array | null;
}

interface Queue {
  /** The signals of the changes, in the order of their turns. The first one has its turn now. */
  readonly signals: string[];
  /** The last version of a turn. */
  latest: TurnVersion | null;
  /** The number of changes that have passed their turn on and whose transactions are not answered yet. */
  open: number;
}

export class WriteQueue {
  readonly #queues = new Map<string, Queue>();
  #given: string[] = [];
  #lastTurn = 0;

  /** Returns the turn of a change of `key`. The change must call `end` when it ends, fails or is cancelled. */
  of(key: string): WriteTurn {
    return new WriteTurn(this, key);
  }

  /** Returns the signals of the changes whose turns have come since the last call. */
  takeSignals(): readonly string[] {
    const given = this.#given;
    if (given.length > 0) this.#given = [];
    return given;
  }

  join(key: string): { readonly signal: string; readonly queue: Queue } {
    this.#lastTurn += 1;
    const signal = `turn-${this.#lastTurn}`;
    const queue = this.#queues.get(key) ?? { signals: [], latest: null, open: 0 };
    queue.signals.push(signal);
    this.#queues.set(key, queue);
    return { signal, queue };
  }

  leave(key: string, signal: string): void {
    const queue = this.#queues.get(key);
    const index = queue?.signals.indexOf(signal) ?? -1;
    assert(queue !== undefined && index !== -1, 'a change leaves its queue once', { key, signal });
    queue.signals.splice(index, 1);
    const [next] = queue.signals;
    if (next !== undefined && index === 0) this.#given.push(next);
    this.tidy(key, queue);
  }

  /** Removes a queue that nobody needs any more. */
  tidy(key: string, { signals, open }: Queue): void {
    if (signals.length === 0 && open === 0) this.#queues.delete(key);
  }
}

export class WriteTurn {
  readonly #turns: WriteQueue;
  readonly #key: string;
  #ticket: { readonly signal: string; readonly queue: Queue } | null = null;
  /** The draft with which this change has passed its turn on, until its transaction is answered. */
  #passed: { readonly queue: Queue; readonly version: TurnVersion } | null = null;

  constructor(turns: WriteQueue, key: string) {
    this.#turns = turns;
    this.#key = key;
  }

  /** Waits for the turn if the change does not have it already. Returns whether other changes came first. */
  *take(): Flow<boolean> {
    if (this.#ticket !== null) return false;
    this.#ticket = this.#turns.join(this.#key);
    const { signal, queue } = this.#ticket;
    if (queue.signals[0] === signal) return queue.latest !== null;
    yield* waitFor(signal);
    assert(queue.signals[0] === signal, 'one change of a key at a time', { key: this.#key });
    return true;
  }

  /** The last version of a turn of this queue; null if there is none, or if its transaction has failed. */
  get latest(): TurnVersion | null {
    return this.#ticket?.queue.latest ?? null;
  }

  /**
   * Lets the next change begin before the transaction of this one is answered. Call `written` or `failed` after the
   * response. `draft` is only called if a change waits.
   */
  pass(draft: () => TurnVersion): void {
    const joined = this.#ticket;
    if (joined === null || joined.queue.signals.length === 1 || joined.queue.open >= openWritesMax) return;
    const { queue, signal } = joined;
    const version = draft();
    queue.latest = version;
    queue.open += 1;
    this.#passed = { queue, version };
    this.#ticket = null;
    this.#turns.leave(this.#key, signal);
  }

  /** Passes the written version on to the next change. `entry` is only called if it is needed. */
  written(entry: () => CacheEntry | null): void {
    const passed = this.#passed;
    const held = this.#ticket?.queue;
    const isAwaited = passed === null ? (held?.signals.length ?? 0) > 1 : passed.queue.latest === passed.version;
    const queue = passed?.queue ?? held;
    if (queue !== undefined && isAwaited) {
      const known = entry();
      queue.latest = known === null ? null : { entry: known, draft: null };
    }
    this.#onReply();
  }

  /**
   * Tells that the transaction has failed, and with it all that build on its draft. The change keeps its turn if it has
   * not passed it on.
   */
  failed(): void {
    const queue = this.#passed?.queue ?? this.#ticket?.queue;
    if (queue !== undefined) queue.latest = null;
    this.#onReply();
  }

  /** Ends the turn. `take` begins a new one. Has no effect if there is no turn. */
  end(): void {
    if (this.#passed !== null) this.failed();
    if (this.#ticket === null) return;
    const { signal } = this.#ticket;
    this.#ticket = null;
    this.#turns.leave(this.#key, signal);
  }

  #onReply(): void {
    if (this.#passed === null) return;
    const { queue } = this.#passed;
    this.#passed = null;
    queue.open -= 1;
    assert(queue.open >= 0, 'a transaction is answered once', { key: this.#key });
    this.#turns.tidy(this.#key, queue);
  }
}
