/**
 * Gives what pods do the numbers of messages, so that triggers, traces and replays see it. The bytes stay in the
 * simulated network, and the inspectors get an envelope that describes them.
 */
import type { Fate, Station, TrafficObserver } from '../../node/network/simulated/network.ts';
import { operation } from '../../runtime/host/envelope.ts';
import { undisturbed } from '../../runtime/host/faults.ts';
import type { Universe } from '../../runtime/sim/universe.ts';

export class Announcer {
  readonly #universe: Universe;

  constructor(universe: Universe) {
    this.#universe = universe;
  }

  readonly observe = (): TrafficObserver => ({
    wrote: (from, to, bytes) => {
      this.#universe.trace.addNumber(this.#universe.nowMs);
      this.#universe.trace.addBytes(bytes);
      return this.#tell(from, to, 'bytes', bytes.length);
    },
    ended: (from, to, how) => this.#tell(from, to, how).arrived?.(),
  });

  /** Announces something that happens within a pod. */
  note(pod: Station | undefined, type: 'start' | 'exit' | 'log' | 'sync' | 'lost', text: string): void {
    if (pod !== undefined) this.#tell(pod, pod, type, text).arrived?.();
  }

  #tell({ name: from }: Station, { name: to }: Station, type: string, message?: unknown): Fate {
    if (from === null || to === null) return { isLost: false, delayMs: 0 };
    const { messages } = this.#universe;
    const envelope = [operation.tell, to, from, 0, { type, message }] as const;
    const { copies, delayMs } = messages.hostInspector(from).sends(to, from, to, envelope, undisturbed);
    const arrived = (): void => messages.hostInspector(to).arrived?.(from, [{ envelope, length: 0 }]);
    return { isLost: copies === 0, delayMs, arrived };
  }
}
