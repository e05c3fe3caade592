/** Counts the operations of one stress workload and their latencies by outcome, in total and for the last interval. */
import { Latencies, type LatencySummary } from '../../reports/core/latencies.ts';

/**
 * The outcome of an operation.
 * - `done`: acknowledged.
 * - `conflict`: another client was faster.
 * - `refused`: it definitely had no effect.
 * - `unclear`: indeterminate, so it may have taken effect.
 * - `late`: the expected result did not arrive in time.
 * - `failed`: an error that a client should never see.
 * - `seen`: a change that reached a watcher, with its delay.
 */
export type OutcomeKind = 'done' | 'conflict' | 'refused' | 'unclear' | 'late' | 'failed' | 'seen';

export type OutcomeFigures = Partial<Readonly<Record<OutcomeKind, LatencySummary>>>;

/** The operations of a workload in the last half second. */
export interface MeterReading {
  /** Completed operations per second. */
  readonly rate: number;
  readonly outcomes: OutcomeFigures;
}

export class Meter {
  readonly #all = new Map<OutcomeKind, Latencies>();
  #recent = new Map<OutcomeKind, Latencies>();
  readonly #onAdd: ((kind: OutcomeKind, ms: number) => void) | undefined;

  constructor(onAdd?: (kind: OutcomeKind, ms: number) => void) {
    this.#onAdd = onAdd;
  }

  add(kind: OutcomeKind, ms: number): void {
    this.#onAdd?.(kind, ms);
    for (const latencies of [this.#all, this.#recent]) {
      const known = latencies.get(kind) ?? new Latencies();
      latencies.set(kind, known);
      known.add(ms);
    }
  }

  countOf(kind: OutcomeKind): number {
    return this.#all.get(kind)?.count ?? 0;
  }

  total(elapsedMs: number): MeterReading {
    return readingOf(this.#all, elapsedMs);
  }

  /** Returns the figures since the last call, which was `elapsedMs` ago, and starts again. */
  takeRecent(elapsedMs: number): MeterReading {
    const reading = readingOf(this.#recent, elapsedMs);
    this.#recent = new Map();
    return reading;
  }
}

/** Returns the result as which a report draws and counts an outcome. */
export function resultOf(kind: OutcomeKind): 'done' | 'unclear' | 'failed' {
  return kind === 'done' || kind === 'unclear' ? kind : 'failed';
}

export function outcomeText(kind: OutcomeKind): string {
  return kind === 'unclear' ? 'indeterminate' : kind;
}

function readingOf(latencies: ReadonlyMap<OutcomeKind, Latencies>, elapsedMs: number): MeterReading {
  const outcomes = Object.fromEntries([...latencies].map(([kind, each]) => [kind, each.summary()])) as OutcomeFigures;
  return { rate: elapsedMs > 0 ? ((outcomes.done?.count ?? 0) * 1_000) / elapsedMs : 0, outcomes };
}
