/** The methods of a host that its tables for asks, streams and watches use. Internal to src/runtime. */
import type { CancelTimer } from '../../base/timer-queue.ts';
import type { Overflow } from '../actor/effect.ts';
import type { ClockReading, InputBody } from '../actor/input.ts';
import type { ThrownError } from '../actor/thrown.ts';
import type { Cell } from './cell.ts';
import type { DeadLetterReason } from './dead-letters.ts';
import type { Envelope } from './envelope.ts';
import type { InboundLink } from './mailbox.ts';
import type { Offer } from './outbound-link.ts';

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
    isCut(from: string, to: string): boolean;
  };
  readonly thread: string;
  readonly stamp: ClockReading;
  cellAt(path: string): Cell | undefined;
  /** Returns the crashed actor at `path` while messages wait for its restart. */
  restartingAt(path: string): Cell | undefined;
  /** Returns the error with which the actor at `path` has ended for good, if its role holds messages. */
  crashOf(path: string): ThrownError | undefined;
  /** Returns the thread of `path`, which can be this one, or undefined if the path is unknown. */
  routeOf(path: string): string | undefined;
  deliver(cell: Cell, input: InputBody, arrival?: Arrival): void;
  send(peer: string, from: string, to: string, envelope: Envelope, overflow?: Overflow): Offer;
  after(delayMs: number, run: () => void): CancelTimer;
  addDeadLetter(reason: DeadLetterReason, to: string, from: string, type: string): void;
}
