/** The messages of PostgreSQL's protocol, version 3. See "Message Formats" in its manual. */

export interface Message {
  /** A letter, such as `Q` for a query. */
  readonly type: string;
  readonly body: Buffer;
}

/** The first message of a connection has no type, and one of these in its place. */
export const startCodes = { session: 3 << 16, cancel: 80_877_102, tls: 80_877_103, gss: 80_877_104 } as const;

export function encode(type: string, content: string | Buffer): Buffer {
  const body = Buffer.from(content);
  const length = Buffer.alloc(4);
  length.writeUInt32BE(body.length + 4);
  return Buffer.concat([Buffer.from(type), length, body]);
}

export function startMessage(parameters: Readonly<Record<string, string>>): Buffer {
  return encode('', `\0\x03\0\0${Object.entries(parameters).flat().join('\0')}\0\0`);
}

/** Returns the code of a message without a type, or null if the bytes do not begin with one. */
export function startCodeOf(bytes: Buffer): number | null {
  if (bytes.length < 8 || bytes.readUInt32BE(0) < 8 || bytes.readUInt32BE(0) > bytes.length) return null;
  // The lower half is the minor version of the protocol.
  const code = bytes.readUInt16BE(4) === 3 ? startCodes.session : bytes.readUInt32BE(4);
  return Object.values<number>(startCodes).includes(code) ? code : null;
}

export function startParametersOf(bytes: Buffer): ReadonlyMap<string, string> {
  const pairs = bytes.toString('utf8', 8, bytes.readUInt32BE(0)).matchAll(/([^\0]+)\0([^\0]*)\0/g);
  return new Map([...pairs].map(([, name = '', value = '']) => [name, value]));
}

/** Reads an ErrorResponse. `code` is the SQLSTATE. */
export function errorOf({ body }: Message): Readonly<Record<'severity' | 'code' | 'text' | 'detail', string>> {
  const fields = body.toString().split('\0');
  const field = (letter: string): string => fields.find((each) => each.startsWith(letter))?.slice(1) ?? '';
  return { severity: field('V'), code: field('C'), text: field('M'), detail: field('D') };
}

/** Splits a stream into its messages, however it is cut. */
export class MessageReader {
  #chunks: Buffer[] = [];
  #missingBytes = 0;

  /** Returns the messages that these bytes complete. Throws RangeError if the stream is of another protocol. */
  take(chunk: Buffer): readonly Message[] {
    this.#chunks.push(Buffer.from(chunk));
    this.#missingBytes -= chunk.length;
    if (this.#missingBytes > 0) return [];
    const messages: Message[] = [];
    for (let rest = Buffer.concat(this.#chunks); ; ) {
      const end = rest.length < 5 ? 5 : 1 + rest.readInt32BE(1);
      if (end < 5) throw new RangeError(`a message has the length ${end - 1}`);
      if (end > rest.length) {
        this.#chunks = [rest];
        this.#missingBytes = end - rest.length;
        return messages;
      }
      messages.push({ type: rest.toString('latin1', 0, 1), body: rest.subarray(5, end) });
      rest = rest.subarray(end);
    }
  }
}
