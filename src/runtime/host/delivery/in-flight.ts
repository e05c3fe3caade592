/**
 * The messages that were on a slow link when their sender's thread died. They still arrive, as packets do that have
 * left their machine, and the news of the death stays behind them, as the end of a TCP connection does. The next
 * incarnation has a new connection, so its messages can overtake them. Only in simulation.
 */
import { must } from '../../../base/assert.ts';
import { isStopRequest } from '../../actor/control.ts';
import type { HostClock } from '../host-clock.ts';
import { type Dispatch, dispatchEnvelope } from './dispatch.ts';
import { operation } from './envelope.ts';
import type { InFlightMessage } from './transport.ts';

const { tell, cancel, reply, askFailed, item, ended } = operation;
const lasting: ReadonlySet<number> = new Set([tell, cancel, reply, askFailed, item, ended]);

/** Subscriptions, watches and supervision are state of a link, and end with it. */
function outlivesSender({ envelope }: InFlightMessage): boolean {
  if (envelope[0] !== operation.ask) return lasting.has(envelope[0]);
  return !(isStopRequest(envelope[6]) && envelope[6].isFromOwner);
}

/** Calls `run` in a turn of the host. */
type After = (delayMs: number, run: () => void) => void;

/** The messages of dead threads that are on their way to one host. */
export class InFlight {
  readonly #tables: Dispatch;
  readonly #clock: HostClock;
  readonly #after: After;
  /** By the path of the sender. */
  readonly #senders = new Map<string, { messages: number; readonly waiting: (() => void)[] }>();

  constructor(tables: Dispatch, clock: HostClock, after: After) {
    this.#tables = tables;
    this.#clock = clock;
    this.#after = after;
  }

  /** Returns what this host leaves behind when its own thread dies. */
  takeRemains(): { readonly messages: readonly InFlightMessage[]; readonly lastAsk: number } {
    const { transport, asks } = this.#tables;
    const messages = transport.takeInFlight(this.#clock.now().monotonicMs).filter(outlivesSender);
    return { messages, lastAsk: asks.lastAsk };
  }

  /** Announces a message of the dead `thread`. Returns the function that must be called when it arrives. */
  expect(thread: string, message: InFlightMessage): () => void {
    const sender = this.#senders.get(message.from) ?? { messages: 0, waiting: [] };
    this.#senders.set(message.from, sender);
    sender.messages += 1;
    return () => this.#after(0, () => this.#arrive(thread, message));
  }

  /** Calls `run` after the last message from `path` has arrived, or at once if there is none. */
  behind(path: string, run: () => void): void {
    const sender = this.#senders.get(path);
    if (sender === undefined) run();
    else sender.waiting.push(run);
  }

  #arrive(thread: string, message: InFlightMessage): void {
    const { from, envelope, length } = message;
    const { transport, asks } = this.#tables;
    transport.inspector?.arrived?.(thread, [message]);
    // Its link is gone, so the message counts in no window.
    dispatchEnvelope(this.#tables, { peer: thread, messages: 0, bytes: 0 }, envelope, length);
    // Nobody else is left to cancel the ask at its deadline.
    if (envelope[0] === operation.ask) this.#after(envelope[5], () => asks.receiveCancel(thread, envelope[4]));
    const sender = must(this.#senders.get(from), 'a message in flight was announced');
    sender.messages -= 1;
    if (sender.messages > 0) return;
    this.#senders.delete(from);
    for (const run of sender.waiting) run();
  }
}
