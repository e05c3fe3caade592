/**
 * The send queue of one watch. It holds frames (encoded watch events), and sends them as the client grants credit,
 * which is the number of stream items that it is ready to receive. The initial state may have any size, but the number
 * of events that wait behind it is limited: a client that falls too far behind is disconnected, and can resume its
 * watch.
 */

import { assert } from '../../../../base/assert.ts';
import { emptyBytes } from '../../../../base/bytes.ts';
import type { ApiStreamItem } from '../../../../kubernetes/protocol/apiserver.ts';
import type { Effect } from '../../../../runtime/actor/effect.ts';
import type { StreamId } from '../../../../runtime/actor/input.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import type { CacheEvent } from '../../objects/cache/watch-cache.ts';
import { bookmarkFrame, type Form, formOfLaterEvents } from '../../objects/calls/form.ts';
import { type Frame, jsonContentType, type WatchPlan } from '../../objects/calls/handler-result.ts';
import { chunkBytesMax, watchQueueBytesMax, watchQueueEventsMax } from '../../objects/limits.ts';
import type { OpenRequest } from '../metrics/request-metrics.ts';
import type { SharedChunks } from './shared-chunks.ts';

/** Fewer sent frames stay in the queue while others wait; see `#forgetSent`. */
const forgottenFramesMin = 256;
/**
 * The number of chunks of initial state that a watch sends in one turn of the actor. Without this limit, a newly
 * elected controller manager, which opens many watches at once, would hold up all other requests.
 */
const initialChunksMax = 2;
/** A list of one of the cluster's own actors is long if it has this many objects; see long-lists.ts. */
const longListFramesMin = 256;
/** A long list waits for others in one flush for this many of its objects, which is about twice as long as it takes. */
const framesPerWait = 16;
/** One in 2^5 objects ends a chunk, so long lists that differ in a few objects have equal chunks again after them. */
const chunkEndBits = 5;

/** Stands for the last frame of a list. It is greater than all keys. */
export const listEnd = '\uffff';

interface Flushed {
  readonly effects: readonly Effect[];
  /** The stream has ended. */
  readonly isOver: boolean;
}

export class Watcher {
  readonly stream: StreamId;
  /** The plan without the initial frames, which would otherwise stay in memory as long as the watch. */
  readonly plan: Omit<WatchPlan, 'frames'>;
  readonly counted: OpenRequest;
  /** The form of the next event. */
  #form: Form;
  #credit: number;
  /** The credit that the client granted when it opened the watch. */
  readonly #window: number;
  /** True if the next frame is large and was announced. It is sent when all credit is back. */
  #isAnnounced = false;
  #isHeadSent = false;
  /** The first `#sent` frames have been sent, the others wait. */
  #queue: Frame[];
  #sent = 0;
  /** The number of frames in the queue that belong to the initial state. */
  #initial: number;
  readonly #isLongList: boolean;
  /** The number of flushes in which the list may still wait for others. */
  #waitsLeft: number;
  #liveBytes = 0;
  #hasOverflowed = false;
  /** The revision of the last event or bookmark in the queue. */
  #revision: number;
  /** The events that wait for a conversion webhook, and all later events. */
  #held: CacheEvent[] = [];

  constructor(stream: StreamId, { frames, ...plan }: WatchPlan, credit: number, counted: OpenRequest) {
    this.stream = stream;
    this.plan = plan;
    this.counted = counted;
    this.#form = plan.form;
    this.#credit = credit;
    this.#window = credit;
    this.#queue = [...frames];
    this.#initial = frames.length;
    this.#isLongList = plan.isInternal && frames.length >= longListFramesMin;
    this.#waitsLeft = Math.ceil(frames.length / framesPerWait);
    this.#revision = plan.revision;
  }

  grant(messages: number): void {
    this.#credit += messages;
  }

  /** The event that must be converted before any later event is sent. */
  get held(): CacheEvent | undefined {
    return this.#held[0];
  }

  hold(event: CacheEvent): void {
    this.#held.push(event);
    if (this.#held.length > watchQueueEventsMax) this.#hasOverflowed = true;
  }

  /**
   * Removes the first held event and queues its frame. `frame` is undefined if the client's selection excludes the
   * event.
   */
  release(frame: Uint8Array | undefined): void {
    const event = this.#held.shift();
    if (event !== undefined && frame !== undefined) this.push(frame, event.revision);
  }

  /** Drops the held events. */
  abandon(): void {
    this.#held = [];
  }

  /** True if the rest of the initial state waits for the next turn, and not for the client. */
  get isPaced(): boolean {
    return this.#canSend && this.#sent < this.#initial;
  }

  /** The key of the next object or `listEnd`, if this is a long list and the client is ready for more. */
  get listedKey(): string | undefined {
    if (!this.#isLongList || !this.isPaced) return undefined;
    return this.#isAtListEnd ? listEnd : listedOf(this.#queue[this.#sent] as Frame)?.key;
  }

  get #isAtListEnd(): boolean {
    return this.#sent === this.#initial - 1;
  }

  get #canSend(): boolean {
    return this.#isAnnounced ? this.#credit === this.#window : this.#credit > 0;
  }

  get form(): Form {
    return this.#form;
  }

  /** Queues the frame of an event at `revision`. */
  push(frame: Uint8Array, revision: number): void {
    assert(revision >= this.#revision, 'a watch does not go back');
    this.#form = formOfLaterEvents(this.#form);
    this.#add(frame, revision);
  }

  /** Queues an error, which is the last frame. */
  refuse(frame: Uint8Array): void {
    this.#add(frame, this.#revision);
  }

  #add(frame: Uint8Array, revision: number): void {
    this.#queue.push(frame);
    this.#liveBytes += frame.length;
    this.#revision = revision;
    if (this.isPaced) return;
    const live = this.#queue.length - Math.max(this.#sent, this.#initial);
    if (live > watchQueueEventsMax || this.#liveBytes > watchQueueBytesMax) this.#hasOverflowed = true;
  }

  /**
   * Queues a bookmark if the client wants bookmarks, no other frame waits, and the last frame has an older revision.
   */
  bookmark(revision: number): boolean {
    if (!this.plan.wantsBookmarks || revision <= this.#revision) return false;
    if (this.#sent < this.#queue.length || this.#held.length > 0) return false;
    this.#add(bookmarkFrame(this.plan, revision, false), revision);
    return true;
  }

  /** Sends waiting frames, as far as the client has credit. A long list waits when it has reached the key `until`. */
  flush(chunks: SharedChunks, until?: string): Flushed {
    const effects: Effect[] = [];
    if (this.#hasOverflowed) {
      effects.push({ type: 'end', stream: this.stream, reason: 'overflow' });
      return { effects, isOver: true };
    }
    if (!this.#isHeadSent && this.#credit > 0) {
      this.#isHeadSent = true;
      const { warnings } = this.plan;
      this.#emit(effects, { type: 'head', status: 200, contentType: jsonContentType, headers: {}, warnings });
    }
    for (let count = 0; this.#canSend && this.#sent < this.#queue.length; count += 1) {
      if (count >= initialChunksMax && this.isPaced) break;
      if (this.#waitsAt(until)) break;
      const next = this.#nextFrames(chunks);
      this.#isAnnounced = typeof next === 'number';
      this.#emit(
        effects,
        typeof next === 'number' ? { type: 'chunk', bytes: emptyBytes, nextBytes: next } : chunks.of(next),
      );
    }
    this.#forgetSent();
    if (this.#queue.length > 0) return { effects, isOver: false };
    if (!this.plan.isRefused || !this.#isHeadSent) return { effects, isOver: false };
    effects.push({ type: 'end', stream: this.stream, reason: 'completed' });
    return { effects, isOver: true };
  }

  #waitsAt(until: string | undefined): boolean {
    const key = this.listedKey;
    if (until === undefined || key === undefined || key < until || this.#waitsLeft === 0) return false;
    this.#waitsLeft -= 1;
    return true;
  }

  /**
   * Removes sent frames from the queue. If other frames wait, they have to be copied, so this happens only when
   * at least as many have been sent.
   */
  #forgetSent(): void {
    const waiting = this.#queue.length - this.#sent;
    if (waiting > 0 && this.#sent < Math.max(forgottenFramesMin, waiting)) return;
    this.#queue.splice(0, this.#sent);
    this.#initial = Math.max(0, this.#initial - this.#sent);
    this.#sent = 0;
  }

  /**
   * Takes frames up to the size of one stream item. A larger frame is an item of its own. If it has to be announced
   * first, returns its size.
   */
  #nextFrames(chunks: SharedChunks): readonly Uint8Array[] | number {
    const parts: Uint8Array[] = [];
    let bytes = 0;
    while (this.#sent < this.#queue.length) {
      const queued = this.#queue[this.#sent] as Frame;
      const frame = chunks.bytesOf(queued, this.plan.form);
      if (parts.length > 0 && bytes + frame.length > chunkBytesMax) break;
      if (!this.#isAnnounced && frame.length > (this.plan.chunkBytesMax ?? Infinity)) return frame.length;
      if (this.#sent >= this.#initial) this.#liveBytes -= frame.length;
      parts.push(frame);
      bytes += frame.length;
      this.#sent += 1;
      if (this.#isLongList && (this.#isAtListEnd || endsChunk(queued))) break;
    }
    this.counted.sent(parts.length);
    return parts;
  }

  #emit(effects: Effect[], body: ApiStreamItem): void {
    this.#credit -= 1;
    effects.push({ type: 'emit', stream: this.stream, body });
  }
}

function listedOf(frame: Frame): CacheEntry | undefined {
  return ArrayBuffer.isView(frame) || typeof frame === 'function' ? undefined : frame;
}

function endsChunk(frame: Frame): boolean {
  const listed = listedOf(frame);
  return listed !== undefined && Math.imul(listed.createRevision, 0x9e3779b1) >>> (32 - chunkEndBits) === 0;
}
