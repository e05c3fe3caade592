/**
 * Tracks the progress of store replicas that replay their write-ahead logs at startup, and reports it to the user. The
 * waits of a start use it to tell a slow start from one that hangs.
 */

import { memberOf } from '../../runtime/actor/address.ts';
import type { FabricClock } from '../../runtime/fabric/fabric.ts';
import type { LogEntry } from '../../runtime/host/cell.ts';
import { isStoreReport, replayingMessage } from '../../store/protocol/store.ts';

/** How often the progress is reported to the user. */
const tellEveryMs = 2_000;

export class ReplayProgress {
  readonly #fabric: FabricClock;
  readonly #progress: (text: string) => void;
  readonly #readBytes = new Map<string, number>();
  #reportedAtMs: number;
  #progressAtMs = Number.NEGATIVE_INFINITY;

  constructor(fabric: FabricClock, progress: (text: string) => void) {
    this.#fabric = fabric;
    this.#progress = progress;
    this.#reportedAtMs = fabric.monotonicMs();
  }

  /** Returns when a store last made progress, in the cluster's time. */
  get progressAtMs(): number {
    return this.#progressAtMs;
  }

  /** Processes a log entry. Returns whether the entry reports the progress of a store. */
  take(entry: LogEntry): boolean {
    if (!isStoreReport(entry, replayingMessage)) return false;
    this.#readBytes.set(memberOf(entry.actor), entry.fields.readBytes);
    this.#progressAtMs = this.#fabric.monotonicMs();
    if (this.#progressAtMs - this.#reportedAtMs < tellEveryMs) return true;
    this.#reportedAtMs = this.#progressAtMs;
    const parts = [...this.#readBytes].map(([master, bytes]) => `${Math.round(bytes / 1e6)} MB by ${master}`);
    this.#progress(`reading the logs of the store: ${parts.toSorted().join(', ')}`);
    return true;
  }
}
