/**
 * Serves the streams of clients that read container logs, for fake and for real containers. Flow control is by credit:
 * each stream gets only as many messages as its client has granted. A stream that follows the log also gets new lines.
 */

import { assert } from '../../base/assert.ts';
import type { LogOptions } from '../../kubernetes/protocol/runtime.ts';
import type { Effect } from '../../runtime/actor/effect.ts';
import type { StreamId } from '../../runtime/actor/input.ts';
import type { LogPosition, LogRing } from '../kubelet/log-ring.ts';

/** A log, and whether it can still grow. */
export interface LogView {
  readonly ring: LogRing;
  readonly isRunning: boolean;
}

interface Reader {
  readonly containerId: string;
  readonly ring: LogRing;
  readonly options: LogOptions;
  /**
   * The end for a stream without `follow`. It is the end of the log when the stream was opened, because the log may
   * grow all the time.
   */
  readonly endAt: number;
  position: LogPosition;
  /** True if the client has received the beginning of a line, but not its end. */
  isInLine: boolean;
  credit: number;
  bytesLeft: number;
}

/** Returns the log of a container, or undefined if there is none. */
export type ViewOf = (containerId: string) => LogView | undefined;

const chunkBytesMax = 32 * 1024;

export class LogReaders {
  readonly #readers = new Map<StreamId, Reader>();
  readonly #viewOf: ViewOf;

  constructor(viewOf: ViewOf) {
    this.#viewOf = viewOf;
  }

  /** True if a stream follows a log and has credit. */
  get areFollowing(): boolean {
    return [...this.#readers.values()].some(({ options, credit }) => options.follow && credit > 0);
  }

  open(stream: StreamId, containerId: string, options: LogOptions, credit: number): readonly Effect[] {
    const view = this.#viewOf(containerId);
    if (view === undefined) return [{ type: 'end', stream, reason: 'rejected' }];
    const position = view.ring.start(options);
    const bytesLeft = options.limitBytes ?? Number.POSITIVE_INFINITY;
    const endAt = options.follow ? Number.POSITIVE_INFINITY : view.ring.end;
    const reader = { containerId, ring: view.ring, options, endAt, position, isInLine: false, credit, bytesLeft };
    this.#readers.set(stream, reader);
    view.ring.readers.add(reader);
    return this.#read(stream);
  }

  /** Returns null if the stream does not read a log. */
  grant(stream: StreamId, messages: number): readonly Effect[] | null {
    const reader = this.#readers.get(stream);
    if (reader === undefined) return null;
    reader.credit += messages;
    return this.#read(stream);
  }

  close(stream: StreamId): void {
    const reader = this.#readers.get(stream);
    reader?.ring.readers.delete(reader);
    this.#readers.delete(stream);
  }

  /** Must be called when the log of a container has grown or ended. */
  changed(containerId: string): readonly Effect[] {
    const streams = [...this.#readers].filter(([, reader]) => reader.containerId === containerId);
    return streams.flatMap(([stream]) => this.#read(stream));
  }

  /** Must be called when any log may have grown. */
  advance(): readonly Effect[] {
    return [...this.#readers.keys()].flatMap((stream) => this.#read(stream));
  }

  #read(stream: StreamId): readonly Effect[] {
    const reader = this.#readers.get(stream);
    if (reader === undefined) return [];
    // A slow reader still gets the rest of the log of a container that was removed, as from an open file.
    const { ring, isRunning } = this.#viewOf(reader.containerId) ?? { ring: reader.ring, isRunning: false };
    const effects: Effect[] = [];
    const end = Math.min(ring.end, reader.endAt);
    while (reader.credit > 0 && reader.position < end && reader.bytesLeft > 0) {
      const { timestamps, stream: wanted } = reader.options;
      const { bytes, next, isOpen } = ring.read(reader.position, timestamps, chunkBytesMax, wanted, reader.isInLine);
      assert(next > reader.position, 'a reader of a log moves on', { position: reader.position, next });
      reader.position = next;
      reader.isInLine = isOpen;
      // All new lines belong to the other output stream.
      if (bytes.length === 0) continue;
      reader.credit -= 1;
      const allowed = bytes.subarray(0, Math.min(bytes.length, reader.bytesLeft));
      reader.bytesLeft -= allowed.length;
      effects.push({ type: 'emit', stream, body: { bytes: allowed } });
    }
    const isDone = reader.bytesLeft <= 0 || (reader.position >= end && !(reader.options.follow && isRunning));
    return isDone ? this.#finish(stream, effects) : effects;
  }

  #finish(stream: StreamId, effects: readonly Effect[]): readonly Effect[] {
    this.close(stream);
    return [...effects, { type: 'end', stream, reason: 'completed' }];
  }
}
