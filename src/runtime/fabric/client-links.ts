/**
 * Applies injected delays and losses to the requests and replies of one client, which is code outside the cluster that
 * calls its servers.
 */

import { type SendFailure, sendFailures } from '../actor/failure.ts';
import type { Fabric } from './fabric.ts';

/** Returns the delay of a message to or from a server, in milliseconds. Infinity if the message is lost. */
export type ClientLinkFault = (server: string, isRequest: boolean) => number;

/** Keeps two messages apart that would otherwise arrive at the same time. */
const gapMs = 0.001;

export class ClientLinks {
  readonly #clock: Pick<Fabric, 'after' | 'monotonicMs'>;
  readonly #faults = new Set<ClientLinkFault>();
  /** The time at which the last delayed message arrives, indexed by direction and server. */
  readonly #arrivalsMs = new Map<string, number>();
  /** Fails each request that still waits for a lost message. */
  readonly #resets = new Set<() => void>();

  constructor(clock: Pick<Fabric, 'after' | 'monotonicMs'>) {
    this.#clock = clock;
  }

  begin(fault: ClientLinkFault): void {
    this.#faults.add(fault);
  }

  /** When the last fault ends, the client notices its losses, as with a connection that is reset. */
  end(fault: ClientLinkFault): void {
    this.#faults.delete(fault);
    if (this.#faults.size === 0) for (const reset of this.#resets) reset();
  }

  /** Returns the delay of a message, or Infinity. As between members, it cannot overtake an earlier one. */
  delayMs(server: string, isRequest: boolean): number {
    if (this.#faults.size === 0 && this.#arrivalsMs.size === 0) return 0;
    const ownMs = [...this.#faults].reduce((sum, fault) => sum + fault(server, isRequest), 0);
    if (ownMs === Infinity) return ownMs;
    const link = `${isRequest} ${server}`;
    const nowMs = this.#clock.monotonicMs();
    const delayMs = Math.max(ownMs, (this.#arrivalsMs.get(link) ?? -Infinity) + gapMs - nowMs);
    if (delayMs > 0) this.#arrivalsMs.set(link, nowMs + delayMs);
    else this.#arrivalsMs.delete(link);
    return delayMs;
  }

  /** Returns the time until all delayed messages have arrived. */
  transitMs(): number {
    const nowMs = this.#clock.monotonicMs();
    return Math.max(nowMs, ...this.#arrivalsMs.values()) - nowMs;
  }

  /**
   * Waits for a message with this delay until `endMs`. Resolves with null if it has arrived, or else with the failure
   * of its request. `onLate` is called if it arrives after that.
   */
  carry(delayMs: number, endMs: number, onLate: () => unknown = () => {}): Promise<SendFailure | null> {
    const remainingMs = Math.max(0, endMs - this.#clock.monotonicMs());
    return new Promise((resolve) => {
      if (delayMs < remainingMs) return void this.#clock.after(delayMs, () => resolve(null));
      const fail = (failure: SendFailure): void => {
        cancel?.();
        this.#resets.delete(reset);
        resolve(failure);
      };
      const reset = (): void => fail(sendFailures.peerFailed);
      const timeOut = (): void => fail(sendFailures.deadlineExceeded);
      const cancel = remainingMs === Infinity ? null : this.#clock.after(remainingMs, timeOut);
      if (delayMs === Infinity) this.#resets.add(reset);
      // A continuation keeps the caller's async context, from which a trace gets the source line of the request.
      else void new Promise<void>((arrive) => void this.#clock.after(delayMs, arrive)).then(onLate);
    });
  }
}
