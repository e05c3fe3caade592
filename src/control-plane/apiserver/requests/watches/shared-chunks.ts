/**
 * Deduplicates the stream items that one flush sends to watchers. Many informers watch the same resource, so the same
 * frames (encoded watch events) wait in many queues. These watchers get the same item object, which lets the actor
 * runtime send its bytes only once to each thread.
 */
import { must } from '../../../../base/assert.ts';
import { transientConcat } from '../../../../base/transient-bytes.ts';
import type { ApiStreamItem } from '../../../../kubernetes/protocol/apiserver.ts';

interface Chunk {
  readonly frames: readonly Uint8Array[];
  readonly item: ApiStreamItem;
}

export class SharedChunks {
  /** The last chunk that begins with a frame. */
  readonly #byFirst = new Map<Uint8Array, Chunk>();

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
