/** The longest time in which no operation succeeded. */
export class LongestGap {
  #lastMs: number;
  #longestMs = 0;
  /** The part of the present gap in which no operation could have succeeded. */
  #excusedMs = 0;
  #avoidableMs = 0;

  constructor(startMs: number) {
    this.#lastMs = startMs;
  }

  /** An operation succeeded. */
  note(nowMs: number): void {
    this.#longestMs = this.upTo(nowMs);
    this.#avoidableMs = this.avoidableUpTo(nowMs);
    this.#lastMs = nowMs;
    this.#excusedMs = 0;
  }

  /** For this time, the faults left no way to serve. */
  excuse(durationMs: number): void {
    this.#excusedMs += durationMs;
  }

  /** Like `upTo`, but without the excused time of each gap. */
  avoidableUpTo(nowMs: number): number {
    return Math.max(this.#avoidableMs, nowMs - this.#lastMs - this.#excusedMs);
  }

  /** Returns the longest gap, including the one that lasts until now. */
  upTo(nowMs: number): number {
    return Math.max(this.#longestMs, nowMs - this.#lastMs);
  }
}
