/**
 * The messages that were on a slow link when their sender's thread died. They still arrive, as packets do that have
 * left their machine, and the notice of the death stays behind them, as the end of a TCP connection does. The next
 * incarnation has a new connection, so its messages can overtake them. Only in simulation.
 */

import { isStopRequest } from '../../actor/control.ts';
import type { HostParts } from '../host-parts.ts';
import { dispatchEnvelope } from './dispatch.ts';
import { operation } from './envelope.ts';
import type { InFlightMessage } from './transport.ts';

const { tell, cancel, reply, askFailed, item, ended } = operation;
const lasting: ReadonlySet<number> = new Set([tell, cancel, reply, askFailed, item, ended]);

/** Subscriptions, watches and supervision are state of a link, and end with it. */
function outlivesSender({ envelope }: InFlightMessage): boolean {
  if (envelope[0] !== operation.ask) return lasting.has(envelope[0]);
  return !(isStopRequest(envelope[6]) && envelope[6].isFromOwner);
}

/** The messages of dead threads that are on their way to one host. */
export class InFlight {
  readonly #parts: HostParts;

  constructor(parts: HostParts) {
    this.#parts = parts;
  }

  /** Returns what this host leaves behind when its own thread dies. */
  takeInFlightState(): { readonly messages: readonly InFlightMessage[]; readonly lastAsk: number } {
    const { kernel, transport, asks } = this.#parts;
    const messages = transport.takeInFlight(kernel.clock.now().monotonicMs).filter(outlivesSender);
    return { messages, lastAsk: asks.lastAsk };
  }

  /** Announces a message of the dead `thread`. Returns the function that must be called when it arrives. */
  expect(thread: string, message: InFlightMessage): () => void {
    const { kernel } = this.#parts;
    kernel.deadSenders.expect(message.from);
    return () => kernel.later(0, () => this.#arrive(thread, message));
  }

  #arrive(thread: string, message: InFlightMessage): void {
    const { from, envelope, length } = message;
    const { kernel, transport, asks } = this.#parts;
    transport.inspector?.arrived?.(thread, [message]);
    // Its link is gone, so the message counts in no window.
    dispatchEnvelope(this.#parts, { peer: thread, messages: 0, bytes: 0 }, envelope, length);
    // Nobody else is left to cancel the ask at its deadline.
    if (envelope[0] === operation.ask) kernel.later(envelope[5], () => asks.receiveCancel(thread, envelope[4]));
    kernel.deadSenders.arrived(from);
  }
}
