/**
 * Converts a request to slow down members or actors into the faults that hosts carry out. A member is a machine of the
 * cluster. A thread is throttled as a whole if the request covers all its actors.
 */
import { Random } from '../../base/random.ts';
import { isWithin, memberOf } from '../actor/address.ts';
import type { HostFaults } from '../host/faults/host-faults.ts';

/** The duty cycle of a throttled member: it runs for `runMs` out of every `ofMs`. */
export interface Slowness {
  readonly runMs: number;
  readonly ofMs: number;
}

export interface SlownessOptions extends Slowness {
  /** Ends the throttling after this time. Default: it lasts until `resume`. */
  readonly forMs?: number;
}

/** What is throttled for a name: whole threads, and single actors of other threads. */
interface Slowed {
  readonly threads: readonly string[];
  readonly actors: readonly string[];
}

export function slowdown(
  names: readonly string[],
  { runMs, ofMs }: Slowness,
  slowedBy: (name: string) => Slowed,
): Partial<HostFaults> {
  const all = names.map((name) => {
    // Members run at different moments. Otherwise slow members would never wait for each other.
    const shiftMs = ofMs * new Random(0, 'slow processor', memberOf(name)).fraction();
    return { ...slowedBy(name), cycle: { runMs, ofMs, shiftMs } };
  });
  return {
    processors: all.flatMap(({ threads, cycle }) => threads.map((thread) => ({ thread, ...cycle }))),
    actors: all.flatMap(({ actors, cycle }) => actors.map((path) => ({ type: 'slow', path, ...cycle }) as const)),
  };
}

/** Returns whether faults throttle an actor or its thread. */
export function isSlowed({ processors, actors = [] }: HostFaults, thread: string, path: string): boolean {
  return (
    processors.some((fault) => fault.thread === thread) ||
    actors.some((hold) => hold.type === 'slow' && isWithin(path, hold.path))
  );
}
