/**
 * Keeps the images that the runtime `simulated` has "pulled" for its fake containers. They only have names and sizes,
 * no files, and they are never removed.
 */
import { normalizeImageName } from '../../../kubernetes/kinds/pod/image-name.ts';
import type { RuntimeImage } from '../../../kubernetes/protocol/runtime.ts';

export class SimulatedImages {
  readonly #newId: () => string;
  /** By name, including the tag or digest. */
  readonly #byName = new Map<string, RuntimeImage>();

  constructor(newId: () => string) {
    this.#newId = newId;
  }

  /** Returns the id of an image, or null if it was not pulled. */
  idOf(image: string): string | null {
    return this.#byName.get(normalizeImageName(image))?.id ?? null;
  }

  /** Adds a pulled image or changes its size. */
  add(image: string, sizeBytes: number): RuntimeImage {
    const name = normalizeImageName(image);
    const id = this.#byName.get(name)?.id ?? `sha256:${this.#newId()}`;
    const added = { id, names: [name], sizeBytes: wholeBytes(sizeBytes) };
    this.#byName.set(name, added);
    return added;
  }

  all(): readonly RuntimeImage[] {
    return [...this.#byName.values()];
  }
}

function wholeBytes(bytes: number): number {
  return Math.min(Math.max(Math.floor(bytes), 0), Number.MAX_SAFE_INTEGER);
}
