/**
 * Read-modify-write of one key, as in kube-apiserver's `GuaranteedUpdate`. A write compares the revision that its value
 * was computed from, so it has no effect if it arrives after another write. It is followed by another attempt only if
 * the store has replied that the comparison failed. The value of the key cannot tell whether a write without a reply
 * was applied, because another client may have written the same value.
 */
import { shown } from '../../base/argument-checks.ts';
import { assert } from '../../base/assert.ts';
import { utf8 } from '../../base/bytes.ts';
import { timedOutText } from '../../base/wait-messages.ts';
import { Deadline } from '../../waiting/deadline.ts';
import { singleKey } from '../mvcc/key-range.ts';
import { type KeyValue, noLease, type Revision } from '../mvcc/key-value.ts';
import { putOperation, rangeQuery, type Transaction, type TransactionResult } from '../mvcc/transaction.ts';
import type { StoreClock } from './store-connection.ts';
import { invalidRequest, StoreRequestError } from './store-request-error.ts';
import { type QueuedUpdate, UpdateQueue } from './update-queue.ts';

/**
 * Returns the new value of a key. It gets what `get` returns, which is undefined for a missing key. It is called again
 * after each conflict, so it should have no side effects. If it throws, nothing is written.
 */
export type ValueChange = (found: KeyValue | undefined) => string | Uint8Array | Promise<string | Uint8Array>;

type Committed = TransactionResult & { readonly revision: Revision };

export interface KeyUpdate {
  readonly key: string;
  readonly change: ValueChange;
  readonly timeoutMs: number;
  /** With false, the time behind other updates of this client does not count while the store serves them. */
  readonly isTimeoutFixed: boolean;
  /** The replica that the caller has chosen. It may be silent, so these updates have a queue of their own. */
  readonly replica?: string | undefined;
  readonly read: (timeoutMs: number) => Promise<KeyValue | undefined>;
  /** Runs a transaction at most once. Resolves with null if a fence has refused it. */
  readonly write: (transaction: Transaction, timeoutMs: number) => Promise<Committed | null>;
}

type Outcome =
  | { readonly type: 'done'; readonly written: KeyValue | null }
  | { readonly type: 'conflict'; readonly found: KeyValue | undefined };

const late = Symbol('late');
const behindOthers = "this client's earlier updates of the key did not end in time";

/** The updates of one client. */
export class KeyUpdates {
  readonly #clock: StoreClock;
  readonly #queues = new Map<string, UpdateQueue>();

  constructor(clock: StoreClock) {
    this.#clock = clock;
  }

  /** Resolves with the key as it was written, or with null if a fence has refused the write. */
  async run(update: KeyUpdate): Promise<KeyValue | null> {
    const name = `${update.replica ?? ''}\0${update.key}`;
    const queue = this.#queues.get(name) ?? new UpdateQueue(this.#clock);
    this.#queues.set(name, queue);
    const attempts = new Attempts(update, this.#clock, queue);
    queue.size += 1;
    try {
      return await attempts.run();
    } finally {
      queue.leave(attempts);
      queue.size -= 1;
      if (queue.size === 0) this.#queues.delete(name);
    }
  }
}

/** The steps of one update, which share a deadline. */
class Attempts implements QueuedUpdate {
  readonly deadline: Deadline;
  readonly isDeadlineFixed: boolean;
  readonly #update: KeyUpdate;
  readonly #clock: StoreClock;
  readonly #queue: UpdateQueue;
  #conflicts = 0;
  #wasOvertaken = false;
  /** How long the change took before the update was first overtaken. */
  #changeMs = 0;

  constructor(update: KeyUpdate, clock: StoreClock, queue: UpdateQueue) {
    this.#update = update;
    this.#clock = clock;
    this.#queue = queue;
    this.deadline = new Deadline(clock, update.timeoutMs);
    this.isDeadlineFixed = update.isTimeoutFixed;
  }

  async run(): Promise<KeyValue | null> {
    await this.#enter();
    // The head does not use what its predecessor has written. That may be out of date, and without the read, a client
    // with many updates would always be faster than the retries of other clients.
    let found = await this.#read();
    for (;;) {
      const value = bytesOf(await this.#changed(found));
      await this.#returnIfOvertaken();
      const outcome = await this.#write(found, value);
      if (outcome.type === 'done') return outcome.written;
      found = (await this.#returnIfOvertaken()) ? await this.#read() : outcome.found;
    }
  }

  async #enter(): Promise<void> {
    if (!(await this.#queue.enter(this, this.#wasOvertaken))) throw this.#timedOut(behindOthers);
  }

  /** Becomes the head of the queue again, and resolves with whether that was necessary. */
  async #returnIfOvertaken(): Promise<boolean> {
    if (this.#queue.isHead(this)) return false;
    // Restart the timeout, once, because the client's own updates have probably invalidated the work so far.
    if (!this.#wasOvertaken && !this.isDeadlineFixed)
      this.deadline.extendTo(this.#clock.monotonicMs() + this.deadline.timeoutMs);
    this.#wasOvertaken = true;
    await this.#enter();
    return true;
  }

  async #read(): Promise<KeyValue | undefined> {
    this.#queue.beginStep(this, 'request');
    const found = await this.#update.read(this.#remainingMs()).catch((error: unknown) => {
      if (!(error instanceof StoreRequestError)) throw error;
      // The store had replied before, so the conflicts have used up the time.
      if (this.#conflicts > 0 && this.deadline.hasPassed) throw this.#timedOut();
      // No write of this update is on its way.
      throw new StoreRequestError({ code: error.code, definite: true, message: error.message });
    });
    this.#queue.progress();
    return found;
  }

  /** Writes the value, unless the key has changed since it was `found`. */
  async #write(found: KeyValue | undefined, value: Uint8Array): Promise<Outcome> {
    const { key, write } = this.#update;
    const range = singleKey(key);
    // A missing key has the revision 0. One that was deleted and created again has a higher revision than before.
    const isUnchanged = { type: 'modRevision', range, operator: '=', operand: found?.modRevision ?? 0 } as const;
    const put = putOperation(key, value, { ignoreLease: found !== undefined });
    const read = { type: 'range', query: rangeQuery(range) } as const;
    this.#queue.beginStep(this, 'request');
    const reply = await write({ compares: [isUnchanged], success: [put], failure: [read] }, this.#remainingMs());
    if (reply === null) return { type: 'done', written: null };
    if (reply.succeeded) {
      this.#queue.progress();
      const { createRevision = reply.revision, version = 0, lease = noLease } = found ?? {};
      const written = { key, value, createRevision, modRevision: reply.revision, version: version + 1, lease };
      return { type: 'done', written };
    }
    const [result] = reply.results;
    assert(result?.type === 'range', 'a conflict reads the key', { key });
    this.#conflicts += 1;
    return { type: 'conflict', found: result.range.keyValues[0] };
  }

  async #changed(found: KeyValue | undefined): Promise<unknown> {
    const changing = this.#update.change(found);
    if (typeof changing === 'string' || changing instanceof Uint8Array) return changing;
    const sinceMs = this.#clock.monotonicMs();
    if (this.#wasOvertaken) this.#queue.beginStep(this, 'repeatedChange', this.#changeMs);
    else this.#queue.beginStep(this, 'change');
    const value = await untilDeadline(Promise.resolve(changing), this.deadline, this.#clock);
    if (value === late) throw this.#timedOut();
    if (!this.#wasOvertaken) this.#changeMs = this.#clock.monotonicMs() - sinceMs;
    return value;
  }

  #remainingMs(): number {
    if (this.deadline.hasPassed) throw this.#timedOut();
    return this.deadline.remainingMs;
  }

  #timedOut(delay = 'the read and the change took too long'): StoreRequestError {
    const isContended = this.#conflicts > 0;
    const cause = isContended ? 'other writes kept changing it' : delay;
    const why = `${cause}. Nothing was written, so you can retry`;
    const message = timedOutText(this.deadline.timeoutMs, `an update of the key ${shown(this.#update.key)}`, why);
    return new StoreRequestError({ code: isContended ? 'conflict' : 'timeout', definite: true, message });
  }
}

/** Settles as `work` does, or resolves with `late` at the deadline. */
function untilDeadline<Result>(
  work: Promise<Result>,
  { remainingMs }: Deadline,
  clock: StoreClock,
): Promise<Result | typeof late> {
  return new Promise((resolve, reject) => {
    const cancel = remainingMs === Infinity ? null : clock.after(Math.ceil(remainingMs), () => resolve(late));
    void work.then(resolve, reject).finally(cancel);
  });
}

function bytesOf(value: unknown): Uint8Array {
  if (typeof value === 'string') return utf8(value);
  if (value instanceof Uint8Array) return new Uint8Array(value);
  throw invalidRequest(`update: change must return a string or a Uint8Array, not ${shown(value)}`);
}
