/**
 * Applies a trial's changes of single messages (lose, delay or deliver first) to a simulated run, and can reuse the
 * network and scheduling delays of an earlier run. A trial is the description of one run, and an `Inspector` is the
 * hook that the simulator calls for each message. `run-trial.ts` installs one interceptor per run.
 */

import type { MonotonicMs } from '../../../base/brand.ts';
import { operation } from '../../../runtime/host/delivery/envelope.ts';
import type { Disturbance } from '../../../runtime/host/faults/link-faults.ts';
import type { Inspector, SentMessage } from '../../../runtime/host/inspector.ts';
import { type MessageChange, messageOf } from './message-change.ts';
import { DelayPlayer, type RecordedDelays } from './recorded-delays.ts';
import type { TrialPlan } from './trial.ts';
import { messageChanges } from './trial.ts';

export class MessageInterceptor implements Inspector {
  /** Is called with each message, before it is sent. */
  onMessage: (message: SentMessage) => void = () => {};
  /** Is called when a change delays a message. */
  onDelay: (delayMs: number) => void = () => {};
  readonly #changes: ReadonlyMap<number, MessageChange>;
  readonly #delays: DelayPlayer | null;
  readonly #moments: ReadonlyMap<number, number>;
  /** The links whose next batch arrives at once. */
  readonly #hurried = new Set<string>();

  /** Without `delays`, all delays are those that the simulation draws. */
  constructor(trial: TrialPlan, delays: RecordedDelays | null) {
    this.#moments = new Map(trial.moments);
    this.#changes = new Map(messageChanges(trial).map((change) => [messageOf(change), change]));
    this.#delays = delays === null ? null : new DelayPlayer(delays);
  }

  sends(message: SentMessage, planned: Disturbance): Disturbance {
    this.onMessage(message);
    const { number, thread, peer, envelope } = message;
    const change = this.#changes.get(number);
    if (change === undefined) return planned;
    if ('lose' in change) return { ...planned, copies: 0 };
    if ('late' in change) {
      this.onDelay(change.byMs);
      return { ...planned, delayMs: planned.delayMs + change.byMs };
    }
    this.#hurried.add(`${thread} ${peer}`);
    // Only messages without a reply can overtake others of the same sender.
    return { copies: 1, delayMs: 0, reorder: envelope[0] === operation.tell };
  }

  arrived(): void {}

  handles(): void {}

  momentOf(number: number): number | null {
    return this.#moments.get(number) ?? null;
  }

  latencyMs(from: string, to: string, nowMs: MonotonicMs, drawnMs: number): number {
    const link = `${from} ${to}`;
    const usualMs = this.#delays?.delayMs(link, nowMs) ?? drawnMs;
    return this.#hurried.delete(link) ? 0 : usualMs;
  }

  turnDelayMs(thread: string, nowMs: MonotonicMs, drawnMs: number): number {
    return this.#delays?.delayMs(thread, nowMs) ?? drawnMs;
  }
}
