/**
 * The random delays of a simulated run. A changed run uses them again, so that it differs only where the change has an
 * effect. Otherwise, each lost message would give all later messages new delays, and a failure could go away by chance.
 */

/** The `[time, delay]` pairs in time order. The key is the name of a thread, or the two thread names of a link. */
export type RecordedDelays = ReadonlyMap<string, readonly (readonly [atMs: number, delayMs: number])[]>;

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
    const delays = this.#delays.get(name) ?? [];
    let position = this.#positions.get(name) ?? 0;
    while ((delays[position]?.[0] ?? atMs) < atMs) position += 1;
    this.#positions.set(name, position);
    return delays[position]?.[1] ?? null;
  }
}
