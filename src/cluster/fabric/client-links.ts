/** The delays and losses of one client's requests and replies. */

/** Returns the delay of a message to or from a server, in milliseconds. Infinity if the message is lost. */
export type ClientLinkFault = (server: string, isRequest: boolean) => number;

/** Keeps two messages apart that would otherwise arrive at the same time. */
const gapMs = 0.001;

export class ClientLinks {
  readonly faults = new Set<ClientLinkFault>();
  /** The time at which the last delayed message arrives, by direction and server. */
  readonly #arrivalsMs = new Map<string, number>();

  /** Returns the delay of a message, or Infinity. As between members, it cannot overtake an earlier one. */
  delayMs(server: string, isRequest: boolean, nowMs: number): number {
    if (this.faults.size === 0 && this.#arrivalsMs.size === 0) return 0;
    const ownMs = [...this.faults].reduce((sum, fault) => sum + fault(server, isRequest), 0);
    if (ownMs === Infinity) return ownMs;
    const link = `${isRequest} ${server}`;
    const delayMs = Math.max(ownMs, (this.#arrivalsMs.get(link) ?? -Infinity) + gapMs - nowMs);
    if (delayMs > 0) this.#arrivalsMs.set(link, nowMs + delayMs);
    else this.#arrivalsMs.delete(link);
    return delayMs;
  }
}
