/**
 * The dead letters of a host, which are the messages that it could not deliver. It counts them by reason, and keeps the
 * newest ones for inspection.
 */
import { RingBuffer } from '../../../base/ring-buffer.ts';
import { deadLettersKept } from '../../actor/limits.ts';

export type DeadLetterReason =
  | 'noSuchActor'
  | 'noRoute'
  | 'mailboxFull'
  | 'displaced'
  | 'earlierIncarnation'
  | 'lateReply'
  | 'actorEnded'
  | 'unhandled';

export interface DeadLetter {
  readonly reason: DeadLetterReason;
  readonly to: string;
  readonly from: string;
  readonly type: string;
}

export interface CountedLetter extends DeadLetter {
  readonly count: number;
}

/** Adds up equal dead letters. */
export class LetterCounts {
  readonly #letters = new Map<string, DeadLetter & { count: number }>();

  add({ reason, to, from, type }: DeadLetter, count: number): void {
    const key = `${reason} ${to} ${from} ${type}`;
    const known = this.#letters.get(key);
    if (known === undefined) this.#letters.set(key, { reason, to, from, type, count });
    else known.count += count;
  }

  /** Returns the counts, and begins again. */
  take(): readonly CountedLetter[] {
    if (this.#letters.size === 0) return none;
    const letters = [...this.#letters.values()];
    this.#letters.clear();
    return letters;
  }
}

const none: readonly CountedLetter[] = [];

export class DeadLetters {
  /**
   * The letters that have not been reported to the cluster yet. Late replies and stream items are left out, because a
   * receiver may give up on them at any time.
   */
  readonly unreported = new LetterCounts();
  readonly #counts = new Map<DeadLetterReason, number>();
  readonly #newest = new RingBuffer<DeadLetter>(deadLettersKept);

  add(letter: DeadLetter): void {
    this.#counts.set(letter.reason, (this.#counts.get(letter.reason) ?? 0) + 1);
    if (letter.reason !== 'lateReply' && letter.reason !== 'earlierIncarnation') this.unreported.add(letter, 1);
    if (this.#newest.isFull()) this.#newest.shift();
    this.#newest.push(letter);
  }

  counts(): Readonly<Record<string, number>> {
    return Object.fromEntries(this.#counts);
  }

  /** Returns the newest dead letters, the oldest of them first. */
  newest(): readonly DeadLetter[] {
    return [...this.#newest];
  }
}
