/**
 * Deduplicates the stream items that one flush sends to watchers. Many informers watch the same resource, so the same
 * frames (encoded watch events) wait in many queues. These watchers get the same item object, which lets the actor
 * runtime send its bytes only once to each thread.
 */
import { must } from '../../../../base/assert.ts';
import { transientConcat } from '../../../../base/transient-bytes.ts';
import { watchFrame } from '../../../../kubernetes/http/watch-frame.ts';
import type { ApiStreamItem } from '../../../../kubernetes/protocol/apiserver.ts';
import type { CacheEntry } from '../../objects/cache/cache-entry.ts';
import { type Form, rendered, type TableEnvironment } from '../../objects/calls/form.ts';
import type { Frame } from '../../objects/calls/handler-result.ts';

interface Chunk {
  readonly frames: readonly Uint8Array[];
  readonly item: ApiStreamItem;
}

export class SharedChunks {
  /** The last chunk that begins with a frame. */
  readonly #byFirst = new Map<Uint8Array, Chunk>();
  /** The frames of listed objects, by the key of their form. */
  readonly #listed = new Map<string, Map<CacheEntry, Uint8Array>>();
  readonly #environment: TableEnvironment;

  constructor(environment: TableEnvironment) {
    this.#environment = environment;
  }

  /** Returns the bytes of a frame. An object of a list is rendered once for all watchers with the same form. */
  bytesOf(frame: Frame, form: Form): Uint8Array {
    if (ArrayBuffer.isView(frame)) return frame;
    if (typeof frame === 'function') return frame();
    const known = this.#listed.get(form.key) ?? new Map<CacheEntry, Uint8Array>();
    const bytes = known.get(frame) ?? watchFrame('ADDED', rendered(this.#environment, form, frame.bytes));
    this.#listed.set(form.key, known.set(frame, bytes));
    return bytes;
  }

  /** Joins frames to one item. Returns the same item for the same frames. */
  of(frames: readonly Uint8Array[]): ApiStreamItem {
    const first = must(frames[0], 'a chunk has a frame');
    const known = this.#byFirst.get(first);
    if (known !== undefined && isSame(known.frames, frames)) return known.item;
    const item: ApiStreamItem = { type: 'chunk', bytes: frames.length === 1 ? first : transientConcat(frames) };
    this.#byFirst.set(first, { frames, item });
    return item;
  }
}

function isSame(left: readonly Uint8Array[], right: readonly Uint8Array[]): boolean {
  return left.length === right.length && left.every((frame, index) => frame === right[index]);
}
