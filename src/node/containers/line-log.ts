/**
 * Splits the raw output of a container's program into lines and appends them to the container's log (`LogRing`).
 * Incomplete lines are buffered separately for stdout and stderr, and very long lines are split.
 */
import type { WallMs } from '../../base/brand.ts';
import { concatBytes, emptyBytes, ownBytes, utf8Text } from '../../base/bytes.ts';
import { logLineBytesMax } from '../kubelet/limits.ts';
import { LogRing } from '../kubelet/log-ring.ts';

const newline = 0x0a;

export class LineLog {
  readonly ring: LogRing;
  /** The beginning of a line that is not complete yet. */
  #rest: Record<'stdout' | 'stderr', Uint8Array> = { stdout: emptyBytes, stderr: emptyBytes };

  constructor(ring = new LogRing()) {
    this.ring = ring;
  }

  write(stream: 'stdout' | 'stderr', bytes: Uint8Array, atMs: WallMs): void {
    const all = this.#rest[stream].length === 0 ? bytes : concatBytes([this.#rest[stream], bytes]);
    let start = 0;
    while (start < all.length) {
      const end = all.indexOf(newline, start);
      const length = (end < 0 ? all.length : end) - start;
      if (end < 0 && length < logLineBytesMax) break;
      const part = Math.min(length, logLineBytesMax);
      const isOpen = part < length || end < 0;
      this.#line(stream, all.subarray(start, start + part), atMs, isOpen);
      start += isOpen ? part : part + 1;
    }
    this.#rest[stream] = ownBytes(all.subarray(start));
  }

  /** Must be called when the program has ended. The remaining text becomes the last line, without a line end. */
  end(atMs: WallMs): void {
    for (const stream of ['stdout', 'stderr'] as const) {
      if (this.#rest[stream].length > 0) this.#line(stream, this.#rest[stream], atMs, true);
      this.#rest[stream] = emptyBytes;
    }
  }

  #line(stream: 'stdout' | 'stderr', bytes: Uint8Array, atMs: WallMs, isOpen: boolean): void {
    this.ring.write({ atMs, text: utf8Text(bytes), stream, ...(isOpen ? { isOpen } : {}) });
  }
}
