/**
 * An inspector sees all messages of a simulation, and can delay, drop or duplicate them. The lab uses inspectors to
 * trace runs and to vary them. A run with an inspector that changes nothing is the same as one without. Real threads
 * have no inspector.
 */
import type { MonotonicMs } from '../../base/brand.ts';
import type { Effect } from '../actor/effect.ts';
import type { InputBody } from '../actor/input.ts';
import type { OwnedEnvelope } from './delivery/codec.ts';
import type { Envelope } from './delivery/envelope.ts';
import type { Disturbance } from './faults/link-faults.ts';

/** The hooks that one host calls. They must not change their arguments. */
export interface HostInspector {
  /** Decides what happens to a message that is being sent. `planned` is the decision of the fault rules. */
  readonly sends: (peer: string, from: string, to: string, envelope: Envelope, planned: Disturbance) => Disturbance;
  /** Is called with the messages that arrived from a thread, before their actors get them. */
  readonly arrived?: (peer: string, messages: readonly OwnedEnvelope[]) => void;
  /** Is called before an actor handles an input. */
  readonly handles?: (path: string, input: InputBody) => void;
  /** Is called after an effect of an actor has been carried out, also if no message has come of it. */
  readonly performed?: (path: string, effect: Effect) => void;
}

/** A message that an actor or a host sends. */
export interface SentMessage {
  /** Counts all messages of the simulation, from 1. */
  readonly number: number;
  readonly atMs: MonotonicMs;
  /** The threads of the sender and of the receiver. */
  readonly thread: string;
  readonly peer: string;
  /** The actors. For messages between hosts, the threads. */
  readonly from: string;
  readonly to: string;
  readonly envelope: Envelope;
}

/** The inspector of a whole simulation. */
export interface Inspector {
  /** See HostInspector.sends. */
  sends(message: SentMessage, planned: Disturbance): Disturbance;
  arrived(thread: string, peer: string, messages: readonly OwnedEnvelope[]): void;
  handles(path: string, input: InputBody, nowMs: MonotonicMs): void;
  performed?(path: string, effect: Effect, nowMs: MonotonicMs): void;
  /** Decides how long a batch takes to another thread. `drawnMs` is the random number of the simulation. */
  latencyMs(from: string, to: string, nowMs: MonotonicMs, drawnMs: number): number;
  /**
   * Returns the time at which code that waits for the message with this number continues instead, or null. This is
   * needed because a change to a run gives later messages other numbers.
   */
  momentOf(number: number): number | null;
  /** Decides how long a woken thread waits for its turn. */
  turnDelayMs(thread: string, nowMs: MonotonicMs, drawnMs: number): number;
}
