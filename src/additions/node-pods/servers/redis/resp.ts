/** Splits a stream of the Redis serialization protocol, version 2 or 3, into its values. */
import { MessageSplitter } from '../message-splitter.ts';

/** A bulk string keeps its bytes. */
export type Value = Buffer | string | number | null | readonly Value[];

export interface Message {
  /** The first byte, such as `-` for an error. */
  readonly type: string;
  readonly value: Value;
}

type Parsed = Message & { readonly end: number };

export class RespReader extends MessageSplitter<Message> {
  constructor() {
    super(parse);
  }
}

/** For a value that is not complete, returns the least length that `bytes` must have. */
function parse(bytes: Buffer, at: number): Parsed | number {
  if (at >= bytes.length) return at + 1;
  const type = bytes.toString('latin1', at, at + 1);
  if (!'+-:,#(_$=!*~>%'.includes(type)) throw new RangeError(`a value of RESP cannot begin with byte ${bytes[at]}`);
  const lineEnd = bytes.indexOf('\r\n', at);
  if (lineEnd < 0) return bytes.length + 1;
  const line = bytes.toString('utf8', at + 1, lineEnd);
  let end = lineEnd + 2;
  if (type === '_' || ('$*'.includes(type) && line === '-1')) return { type, value: null, end };
  if (type === ':' && Number.isSafeInteger(Number(line))) return { type, value: Number(line), end };
  if ('+-:,#('.includes(type)) return { type, value: line, end };
  if (!/^\d+$/.test(line)) throw new RangeError('expected a length');
  const length = Number(line);
  if ('$=!'.includes(type))
    return end + length + 2 > bytes.length
      ? end + length + 2
      : { type, value: bytes.subarray(end, end + length), end: end + length + 2 };
  const value: Value[] = [];
  while (value.length < length * (type === '%' ? 2 : 1)) {
    const item = parse(bytes, end);
    if (typeof item === 'number') return item;
    value.push(item.value);
    end = item.end;
  }
  return { type, value, end };
}
