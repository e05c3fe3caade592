/** A queue of the bytes that have arrived at a socket or a pipe of a real server, and that it has not read yet. */
export class ByteQueue {
  length = 0;
  readonly #chunks: Uint8Array[] = [];

  add(bytes: Uint8Array): void {
    this.#chunks.push(bytes);
    this.length += bytes.length;
  }

  take(lengthMax = Infinity): Uint8Array {
    const chunks = this.#chunks.splice(0);
    const all = chunks.length === 1 ? (chunks[0] as Uint8Array) : Buffer.concat(chunks);
    const taken = all.subarray(0, Math.min(lengthMax, all.length));
    this.length = 0;
    if (taken.length < all.length) this.add(all.subarray(taken.length));
    return taken;
  }
}
