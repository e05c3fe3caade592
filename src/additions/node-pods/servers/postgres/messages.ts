/** The messages of PostgreSQL's protocol, version 3. See "Message Formats" in its manual. */
import { MessageSplitter } from '../message-splitter.ts';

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

export class MessageReader extends MessageSplitter<Message> {
  constructor() {
    super(parse);
  }
}

function parse(bytes: Buffer, at: number): (Message & { readonly end: number }) | number {
  const length = bytes.length < at + 5 ? 4 : bytes.readInt32BE(at + 1);
  if (length < 4) throw new RangeError(`a message has the length ${length}`);
  const end = at + 1 + length;
  if (end > bytes.length) return end;
  return { type: bytes.toString('latin1', at, at + 1), body: bytes.subarray(at + 5, end), end };
}
