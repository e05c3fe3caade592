/** The methods of a host that its tables for asks, streams and watches use. Internal to src/runtime. */
import type { CancelTimer } from '../../base/timer-queue.ts';
import type { Overflow } from '../actor/effect.ts';
import type { ClockReading, InputBody } from '../actor/input.ts';
import type { ThrownError } from '../actor/thrown.ts';
import type { Cell } from './cell.ts';
import type { DeadLetterReason } from './delivery/dead-letters.ts';
import type { Envelope } from './delivery/envelope.ts';
import type { InboundLink } from './delivery/mailbox.ts';
import type { Offer } from './delivery/outbound-link.ts';

/** The link that brought a message, and the size of the message in the link's window. */
export interface Arrival {
  readonly link: InboundLink;
  readonly bytes: number;
}

export interface Kernel {
  readonly transport: {
    /** Only in simulation. */
    readonly inspector: object | null;
    inbound(peer: string): InboundLink | undefined;
    isConnected(peer: string): boolean;
    isRestarting(peer: string): boolean;
    isCut(from: string, to: string): boolean;
  };
  /** See in-flight.ts. */
  readonly inFlight: { behind(path: string, run: () => void): void };
  readonly thread: string;
  readonly stamp: ClockReading;
  cellAt(path: string): Cell | undefined;
  /** Returns the crashed actor at `path` while messages wait for its restart. */
  restartingAt(path: string): Cell | undefined;
  /** Returns the error with which the actor at `path` has ended for good, if it is a spawned one. */
  crashOf(path: string, onlyOfStart?: boolean): ThrownError | undefined;
  /** Returns the thread of `path`, which can be this one, or undefined if the path is unknown. */
  routeOf(path: string): string | undefined;
  deliver(cell: Cell, input: InputBody, arrival?: Arrival): void;
  /** Calls `listener` soon after the route of `path` may have changed, until the result is called. */
  followRoute(path: string, listener: () => void): () => void;
  /** Link faults do not affect an exempt envelope, but it stays behind those that they delay. */
  send(peer: string, from: string, to: string, envelope: Envelope, overflow?: Overflow, isExempt?: boolean): Offer;
  after(delayMs: number, run: () => void): CancelTimer;
  addDeadLetter(reason: DeadLetterReason, to: string, from: string, type: string): void;
}
