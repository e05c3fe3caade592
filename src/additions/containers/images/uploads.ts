/**
 * Tracks the blob uploads in progress at the cluster's built-in image registry (`registry.ts`). For each upload it
 * keeps the size, and the request that is writing to it; only one request can write at a time.
 */
import type { Random } from '../../../base/random.ts';
import { uploadIdCharacters, uploadsMax } from './limits.ts';

export interface Upload {
  readonly id: string;
  readonly repository: string;
  sizeBytes: number;
  /** The request that is writing, or null. */
  exchange: number | null;
}

export class Uploads {
  /** The oldest upload comes first. */
  readonly #open = new Map<string, Upload>();
  readonly #random: Random;

  constructor(random: Random) {
    this.#random = random;
  }

  /**
   * Opens an upload. If there are too many, the oldest idle ones are cancelled and returned in `dropped`. Returns null
   * if all of them are being written.
   */
  open(repository: string): { readonly upload: Upload; readonly dropped: readonly string[] } | null {
    const idle = [...this.#open.values()].filter(({ exchange }) => exchange === null);
    const excess = Math.max(0, this.#open.size + 1 - uploadsMax);
    if (excess > idle.length) return null;
    const dropped = idle.slice(0, excess).map(({ id }) => id);
    for (const id of dropped) this.#open.delete(id);
    const id = this.#random.text(uploadIdCharacters, '0123456789abcdef');
    const upload: Upload = { id, repository, sizeBytes: 0, exchange: null };
    this.#open.set(id, upload);
    return { upload, dropped };
  }

  find(repository: string, id: string): Upload | undefined {
    const upload = this.#open.get(id);
    return upload?.repository === repository ? upload : undefined;
  }

  close({ id }: Upload): void {
    this.#open.delete(id);
  }

  isWriting(exchange: number): boolean {
    return [...this.#open.values()].some((upload) => upload.exchange === exchange);
  }
}

/** Returns the offset of a chunk. Returns null if there is no range; the chunk then continues the upload. */
export function chunkStart(range: string | undefined, length: string | undefined): number | 'malformed' | null {
  if (range === undefined) return null;
  const match = /^(?:bytes )?(\d{1,15})-(\d{1,15})(?:\/(?:\d+|\*))?$/.exec(range);
  if (match === null) return 'malformed';
  const start = Number(match[1]);
  const end = Number(match[2]);
  if (end < start) return 'malformed';
  return length !== undefined && Number(length) !== end - start + 1 ? 'malformed' : start;
}
