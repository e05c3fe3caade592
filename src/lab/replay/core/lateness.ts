/**
 * Computes how much later than usual each message arrives because of faults, for the message log of a run. A message
 * also waits for delayed earlier ones between the same two actors.
 */
import type { Disturbance } from '../../../runtime/host/faults/link-faults.ts';
import type { SentMessage } from '../../../runtime/host/inspector.ts';

export class Lateness {
  /** The time until which the messages from one actor to another wait. */
  readonly #waitsUntilMs = new Map<string, number>();

  /** Returns the delay of a message in addition to the usual latency, or 0. Must be called for each message. */
  of({ from, to, atMs }: Pick<SentMessage, 'from' | 'to' | 'atMs'>, { copies, delayMs, reorder }: Disturbance): number {
    if (copies === 0) return 0;
    if (reorder) return delayMs;
    const pair = `${from} ${to}`;
    const lateMs = Math.max(delayMs, (this.#waitsUntilMs.get(pair) ?? 0) - atMs);
    if (lateMs > 0) this.#waitsUntilMs.set(pair, atMs + lateMs);
    return lateMs;
  }

  /** Forgets the messages of a member that was killed. */
  forget(member: string): void {
    for (const pair of this.#waitsUntilMs.keys())
      if (pair.startsWith(`${member}/`) || pair.startsWith(`${member} `)) this.#waitsUntilMs.delete(pair);
  }
}
