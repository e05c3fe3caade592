/** How a simulated run learns of the messages that a fault on a client has hit. */

/** `body` is that of the request, also for a reply. A lost message has an infinite delay. */
export type ClientFaultListener = (
  body: object,
  hit: { readonly isRequest: boolean; readonly delayMs: number; readonly isOverdue: boolean },
) => void;
