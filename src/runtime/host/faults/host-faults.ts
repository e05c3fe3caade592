/**
 * The types of the injected faults that affect a thread's own clock, disks, processor and actors. The cluster sends
 * them to the host of every thread. The faults of links between threads are in link-faults.ts.
 */

import type { ClockFault } from '../host-clock.ts';
import type { ActorFaultRule } from './actor-faults.ts';
import type { DiskFault } from './faulty-disk.ts';
import type { ProcessorFault } from './slow-processor.ts';

/**
 * A fault in which the host answers some requests to an actor with a fixed reply, so that the actor never sees them.
 */
export interface Refusal {
  /** The path of the actor. */
  readonly of: string;
  /** The probability that a request with one of these verbs gets the reply. */
  readonly chance: number;
  readonly verbs: readonly string[];
  readonly reply: unknown;
}

/** The streams that an actor serves are late, each by a time between two limits. */
export interface StreamLag {
  /** The path of the actor. */
  readonly of: string;
  readonly minMs: number;
  readonly maxMs: number;
}

export interface HostFaults {
  readonly actors?: readonly ActorFaultRule[];
  readonly lags?: readonly StreamLag[];
  readonly refusals?: readonly Refusal[];
  readonly clocks: readonly ClockFault[];
  readonly disks: readonly DiskFault[];
  readonly processors: readonly ProcessorFault[];
}

export const noHostFaults: HostFaults = { clocks: [], disks: [], processors: [] };
