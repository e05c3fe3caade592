/**
 * Tracks the open exchanges of an actor, which are its outgoing asks and its subscriptions. This class assigns their
 * ids, and passes each reply or stream item to the code that waits for it. `FlowRunner`, `Interactions` and step
 * machines use it.
 */
import type { Effect } from './effect.ts';
import { type StreamEndReason, sendFailures } from './failure.ts';
import type { AskOutcome } from './flow.ts';
import type { InputBody } from './input.ts';
import type { AskRequest, StreamRequest } from './messages.ts';
import type { ThrownError } from './thrown.ts';

export interface StreamReader<Item = unknown> {
  item(item: Item): readonly Effect[];
  ended(reason: StreamEndReason, cause?: ThrownError): readonly Effect[];
}

export type ExchangeInput = Extract<InputBody, { type: 'reply' | 'askFailed' | 'item' | 'ended' }>;

export type AskEffect = Extract<Effect, { type: 'ask' }>;
export type SubscribeEffect = Extract<Effect, { type: 'subscribe' }>;

type OutcomeReader = (outcome: AskOutcome<unknown>) => readonly Effect[];

const nothing: readonly Effect[] = [];

export class Exchanges {
  readonly #asks = new Map<number, OutcomeReader>();
  readonly #streams = new Map<number, StreamReader>();
  #lastId = 0;

  /** Returns the effect that sends the request. The outcome is passed to `onEnd`. */
  ask<Reply>(
    { to, body, timeoutMs, isReliable }: AskRequest<Reply>,
    onEnd: (outcome: AskOutcome<Reply>) => readonly Effect[],
  ): AskEffect {
    // The cast is safe, because the receiver replies as its protocol says, and `Reply` comes from that protocol.
    const effect = { type: 'ask', to, id: this.openAsk(onEnd as OutcomeReader), body, timeoutMs } as const;
    return isReliable === true ? { isReliable, ...effect } : effect;
  }

  /** Returns the effect that opens the stream. The items and the end are passed to `reader`. */
  subscribe<Item>({ to, body, credit, isReliable }: StreamRequest<Item>, reader: StreamReader<Item>): SubscribeEffect {
    const effect = { type: 'subscribe', to, id: this.openStream(reader), body, credit } as const;
    return isReliable === true ? { isReliable, ...effect } : effect;
  }

  /** Returns the id for an `ask` effect. The outcome is passed to `onEnd`. */
  openAsk(onEnd: OutcomeReader): number {
    this.#lastId += 1;
    this.#asks.set(this.#lastId, onEnd);
    return this.#lastId;
  }

  /** Returns the id for a `subscribe` effect. The items and the end are passed to `reader`. */
  openStream(reader: StreamReader): number {
    this.#lastId += 1;
    this.#streams.set(this.#lastId, reader);
    return this.#lastId;
  }

  /** Closes an exchange. Later replies are dropped. Returns false if the exchange had already ended. */
  close(id: number): boolean {
    return this.#asks.delete(id) || this.#streams.delete(id);
  }

  /** Ends all exchanges: asks fail as cancelled, and streams end for `reason`. Returns the resulting effects. */
  endAll(reason: StreamEndReason = 'completed'): readonly Effect[] {
    const asks = [...this.#asks.values()];
    const streams = [...this.#streams.values()];
    this.#asks.clear();
    this.#streams.clear();
    return [
      ...asks.flatMap((onEnd) => onEnd({ type: 'failed', failure: sendFailures.cancelled })),
      ...streams.flatMap((reader) => reader.ended(reason)),
    ];
  }

  /** Passes a reply to the code that waits for it, and returns the resulting effects. */
  take(input: ExchangeInput): readonly Effect[] {
    switch (input.type) {
      case 'item':
        return this.#streams.get(input.id)?.item(input.body) ?? nothing;
      case 'ended': {
        const reader = this.#streams.get(input.id);
        this.#streams.delete(input.id);
        return reader?.ended(input.reason, input.cause) ?? nothing;
      }
      case 'reply':
        return this.#onReply(input.id, { type: 'reply', reply: input.body });
      case 'askFailed':
        return this.#onReply(input.id, { type: 'failed', failure: input.failure });
    }
  }

  #onReply(id: number, outcome: AskOutcome<unknown>): readonly Effect[] {
    const onEnd = this.#asks.get(id);
    this.#asks.delete(id);
    return onEnd?.(outcome) ?? nothing;
  }
}
