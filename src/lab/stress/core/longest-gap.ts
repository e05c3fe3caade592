/** Measures the downtime of a stress workload: the longest time in which none of its operations succeeded. */
export class LongestGap {
  #lastMs: number;
  #servedMs: number;
  #longestMs = 0;
  /** The part of the current gap in which no operation could have succeeded. */
  #exemptedMs = 0;
  #avoidableMs = 0;

  constructor(startMs: number) {
    this.#lastMs = startMs;
    this.#servedMs = startMs;
  }

  /** An operation succeeded. */
  note(nowMs: number): void {
    this.#longestMs = this.upTo(nowMs);
    this.#lastMs = nowMs;
    this.noteService(nowMs);
  }

  /** A request succeeded, although its operation goes on. This only ends the gap of `avoidableUpTo`. */
  noteService(nowMs: number): void {
    this.#avoidableMs = this.avoidableUpTo(nowMs);
    this.#servedMs = nowMs;
    this.#exemptedMs = 0;
  }

  /** For this time, the faults left no way to serve. */
  exemption(durationMs: number): void {
    this.#exemptedMs += durationMs;
  }

  /** Like `upTo`, but without the exempted time of each gap. */
  avoidableUpTo(nowMs: number): number {
    return Math.max(this.#avoidableMs, nowMs - this.#servedMs - this.#exemptedMs);
  }

  /** Returns the longest gap, including the one that lasts until now. */
  upTo(nowMs: number): number {
    return Math.max(this.#longestMs, nowMs - this.#lastMs);
  }
}
