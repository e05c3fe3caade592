/**
 * The in-memory log of one container, which `kubectl logs` reads. It is a ring buffer that keeps the most recent lines,
 * up to a limit on lines and on characters.
 */

import { assert } from '../../base/assert.ts';
import type { WallMs } from '../../base/brand.ts';
import { utf8, utf8Text } from '../../base/bytes.ts';
import { RingBuffer } from '../../base/ring-buffer.ts';
import { timestampMicros } from '../../base/time.ts';
import type { LogOptions } from '../../kubernetes/protocol/runtime.ts';

export interface LogLine {
  readonly atMs: WallMs;
  readonly text: string;
  /** The stream to which it was written; absent: the standard output. */
  readonly stream?: LogStream;
  /** True if the line has no newline yet, so the next entry continues it. */
  readonly isOpen?: boolean;
}

type LogStream = NonNullable<LogOptions['stream']>;

export const logLinesMax = 4_096;
const logCharactersMax = 1_048_576;
/** Lines that a reader has not got yet are kept longer, so that it can follow a burst. */
const unreadLinesMax = 1_000_000;
const unreadCharactersMax = 32 * 1_048_576;

/** The number of the next line to read, counted from the first line that was ever written. */
export type LogPosition = number;

export class LogRing {
  /** The open streams. Each moves its own position. */
  readonly readers = new Set<{ readonly position: LogPosition }>();
  readonly #lines = new RingBuffer<LogLine>(unreadLinesMax);
  #characters = 0;
  #written = 0;

  /** How many lines were ever written. */
  get end(): LogPosition {
    return this.#written;
  }

  write(line: LogLine): void {
    if (this.#lines.isFull()) this.#drop();
    this.#lines.push(line);
    this.#written += 1;
    this.#characters += line.text.length;
    while (this.#lines.length > 1 && this.#isTooLong()) this.#drop();
  }

  /** Returns where reading starts under `options`. */
  start({ tailLines, sinceMs }: Pick<LogOptions, 'tailLines' | 'sinceMs'>): LogPosition {
    const oldest = this.#written - this.#lines.length;
    let position = tailLines === null ? oldest : Math.max(oldest, this.#written - tailLines);
    if (sinceMs === null) return position;
    for (; position < this.#written; position += 1) {
      const line = this.#lines.at(position - oldest);
      if (line === undefined || line.atMs >= sinceMs) break;
    }
    return position;
  }

  /**
   * Returns the lines from `position` on as text, at most about `bytesMax` of it, and the position to continue at. A
   * note replaces lines that were dropped meanwhile. If `stream` is given, only stdout or only stderr is read.
   * `isOpen`: the last line has no end yet. Pass it on as `isContinued`, so that the rest of the line gets no timestamp
   * of its own.
   */
  read(
    position: LogPosition,
    timestamps: boolean,
    bytesMax: number,
    stream?: LogStream,
    isContinued = false,
  ): { bytes: Uint8Array; next: LogPosition; isOpen: boolean } {
    const oldest = this.#written - this.#lines.length;
    let next = Math.max(position, oldest);
    let text =
      next === position
        ? ''
        : `${isContinued ? '\n' : ''}[${next - position} lines were dropped, because the log grew faster than it was read]\n`;
    let isOpen = isContinued && next === position;
    while (next < this.#written && text.length < bytesMax) {
      const line = this.#lines.at(next - oldest);
      if (line === undefined) break;
      next += 1;
      if (stream !== undefined && (line.stream ?? 'stdout') !== stream) continue;
      if (timestamps && !isOpen) text += `${nanoTimestamp(line.atMs)} `;
      isOpen = line.isOpen === true;
      text += isOpen ? line.text : `${line.text}\n`;
    }
    return { bytes: utf8(text), next, isOpen };
  }

  /** Returns the end of the log, for a termination message. */
  tail(lines: number, charactersMax: number): string {
    const { bytes } = this.read(this.start({ tailLines: lines, sinceMs: null }), false, charactersMax);
    return utf8Text(bytes).slice(-charactersMax);
  }

  #isTooLong(): boolean {
    if (this.#lines.length <= logLinesMax && this.#characters <= logCharactersMax) return false;
    const oldest = this.#written - this.#lines.length;
    for (const { position } of this.readers) if (position <= oldest) return this.#characters > unreadCharactersMax;
    return true;
  }

  #drop(): void {
    this.#characters -= this.#lines.shift()?.text.length ?? 0;
    assert(this.#characters >= 0, 'a log counts the characters that it holds', { characters: this.#characters });
  }
}

/** The timestamps of container logs have nanoseconds; our clock has microseconds. */
function nanoTimestamp(atMs: WallMs): string {
  return `${timestampMicros(atMs).slice(0, -1)}000Z`;
}
