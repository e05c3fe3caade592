/**
 * Counts the messages of dead actors that are still on their way to this thread over a slow link (in-flight.ts). The
 * host uses it to report an actor's death only after the actor's last message has arrived.
 */
import { must } from '../../../base/assert.ts';

export class DeadSenders {
  readonly #senders = new Map<string, { messages: number; readonly waiting: (() => void)[] }>();

  expect(path: string): void {
    const sender = this.#senders.get(path) ?? { messages: 0, waiting: [] };
    this.#senders.set(path, sender);
    sender.messages += 1;
  }

  arrived(path: string): void {
    const sender = must(this.#senders.get(path), 'a message in flight was announced');
    sender.messages -= 1;
    if (sender.messages > 0) return;
    this.#senders.delete(path);
    for (const run of sender.waiting) run();
  }

  /** Calls `run` after the last message from `path` has arrived, or at once if there is none. */
  behind(path: string, run: () => void): void {
    const sender = this.#senders.get(path);
    if (sender === undefined) run();
    else sender.waiting.push(run);
  }
}
