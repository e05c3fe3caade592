/**
 * A stash, as in Akka: the part of a mailbox in which an actor keeps the messages that it cannot handle yet. Their size
 * is counted, so that the mailbox's limit includes them.
 */
import { RingBuffer } from '../../base/ring-buffer.ts';
import { mailboxInputsMax } from './limits.ts';

export class Stash<Message> {
  /** The size of the input that the actor is taking, which is the only one that it can stash. Its mailbox sets it. */
  inputBytes = 0;
  readonly #entries = new RingBuffer<{ readonly message: Message; readonly bytes: number }>(mailboxInputsMax);
  #bytes = 0;

  get length(): number {
    return this.#entries.length;
  }

  get bytes(): number {
    return this.#bytes;
  }

  isFull(): boolean {
    return this.#entries.isFull();
  }

  push(message: Message): void {
    if (this.#entries.push({ message, bytes: this.inputBytes })) this.#bytes += this.inputBytes;
  }

  shift(): Message | undefined {
    const entry = this.#entries.shift();
    this.#bytes -= entry?.bytes ?? 0;
    return entry?.message;
  }

  *[Symbol.iterator](): IterableIterator<Message> {
    for (const { message } of this.#entries) yield message;
  }
}
