/**
 * The random delays of a simulated run. A changed run uses them again, so that it differs only where the change has an
 * effect. Otherwise, each lost message would give all later messages new delays, and a failure could go away by chance.
 */

/** The delays of one link or thread, in the order of their times. */
interface Delays {
  readonly atMs: Float64Array;
  readonly delaysMs: Float64Array;
}

/** By the name of a thread, or the names of two. */
export type RecordedDelays = ReadonlyMap<string, Delays>;

export class DelayRecorder {
  readonly #recorded = new Map<string, { readonly atMs: number[]; readonly delaysMs: number[] }>();

  add(name: string, atMs: number, delayMs: number): void {
    const delays = this.#recorded.get(name) ?? { atMs: [], delaysMs: [] };
    this.#recorded.set(name, delays);
    delays.atMs.push(atMs);
    delays.delaysMs.push(delayMs);
  }

  delays(): RecordedDelays {
    return new Map(
      Array.from(this.#recorded, ([name, { atMs, delaysMs }]) => [
        name,
        { atMs: Float64Array.from(atMs), delaysMs: Float64Array.from(delaysMs) },
      ]),
    );
  }
}

export class DelayPlayer {
  readonly #delays: RecordedDelays;
  readonly #positions = new Map<string, number>();

  constructor(delays: RecordedDelays) {
    this.#delays = delays;
  }

  /**
   * Returns the delay that the run had at this time, or the next one after it. Null after the last one. Times must not
   * go back.
   */
  delayMs(name: string, atMs: number): number | null {
    const delays = this.#delays.get(name);
    if (delays === undefined) return null;
    let position = this.#positions.get(name) ?? 0;
    while (position < delays.atMs.length && (delays.atMs[position] as number) < atMs) position += 1;
    this.#positions.set(name, position);
    return delays.delaysMs[position] ?? null;
  }
}
