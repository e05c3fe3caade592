/**
 * The callback through which a simulated run learns, for its trace, which messages a fault of a client has delayed or
 * dropped. client-bridge.ts calls it.
 */

/** `body` is that of the request, also for a reply. A lost message has an infinite delay. */
export type ClientFaultListener = (
  body: object,
  hit: { readonly isRequest: boolean; readonly delayMs: number; readonly isOverdue: boolean },
) => void;
