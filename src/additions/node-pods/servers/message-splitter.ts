/**
 * Splits a TCP byte stream into the messages of a protocol, wherever its chunks begin and end. The readers for
 * PostgreSQL and Redis extend it.
 */

/** Returns the message that begins at `at` with its end, or else the least length that `bytes` must have. */
type Parse<Message> = (bytes: Buffer, at: number) => (Message & { readonly end: number }) | number;

export class MessageSplitter<Message> {
  readonly #parse: Parse<Message>;
  #chunks: Buffer[] = [];
  #missingBytes = 0;

  constructor(parse: Parse<Message>) {
    this.#parse = parse;
  }

  /** Returns the messages that these bytes complete. Throws RangeError if the stream is of another protocol. */
  take(chunk: Buffer): readonly Message[] {
    this.#chunks.push(Buffer.from(chunk));
    this.#missingBytes -= chunk.length;
    if (this.#missingBytes > 0) return [];
    const bytes = Buffer.concat(this.#chunks);
    const messages: Message[] = [];
    for (let at = 0; ;) {
      const next = this.#parse(bytes, at);
      if (typeof next === 'number') {
        this.#chunks = [bytes.subarray(at)];
        this.#missingBytes = next - bytes.length;
        return messages;
      }
      messages.push(next);
      at = next.end;
    }
  }
}
