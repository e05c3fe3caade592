/** Splits a stream of the Redis serialization protocol, version 2 or 3, into its values. */
import { MessageSplitter } from '../message-splitter.ts';

/** A bulk string keeps its bytes. */
export type Value = Buffer | string | number | null | readonly Value[];

export interface Message {
  /** The first byte, such as `-` for an error. */
  readonly type: string;
  readonly value: Value;
}

/** A value without parts, or the head of an aggregate, such as an array, with the number of values that follow. */
type Token = Message & { readonly count?: number; readonly end: number };

interface Aggregate extends Message {
  readonly value: Value[];
  readonly count: number;
}

/** Reads each byte once, however many chunks an aggregate has. */
export class RespReader {
  readonly #tokens = new MessageSplitter<Token>(parse);
  /** The aggregates that are not complete, the innermost last. */
  readonly #open: Aggregate[] = [];

  /** Returns the messages that these bytes complete. Throws RangeError if the stream is of another protocol. */
  take(chunk: Buffer): readonly Message[] {
    return this.#tokens.take(chunk).flatMap((token) => this.#add(token) ?? []);
  }

  /** Returns the message that a token completes, or null. */
  #add({ type, value, count = 0 }: Token): Message | null {
    if (count > 0) {
      this.#open.push({ type, value: [], count });
      return null;
    }
    let complete: Message = { type, value };
    for (let outer = this.#open.at(-1); outer !== undefined; outer = this.#open.at(-1)) {
      if (outer.value.push(complete.value) < outer.count) return null;
      this.#open.pop();
      complete = { type: outer.type, value: outer.value };
    }
    return complete;
  }
}

/** For a token that is not complete, returns the least length that `bytes` must have. */
function parse(bytes: Buffer, at: number): Token | number {
  if (at >= bytes.length) return at + 1;
  const type = bytes.toString('latin1', at, at + 1);
  if (!'+-:,#(_$=!*~>%'.includes(type)) throw new RangeError(`a value of RESP cannot begin with byte ${bytes[at]}`);
  const lineEnd = bytes.indexOf('\r\n', at);
  if (lineEnd < 0) return bytes.length + 1;
  const line = bytes.toString('utf8', at + 1, lineEnd);
  const end = lineEnd + 2;
  if (type === '_' || ('$*'.includes(type) && line === '-1')) return { type, value: null, end };
  if (type === ':' && Number.isSafeInteger(Number(line))) return { type, value: Number(line), end };
  if ('+-:,#('.includes(type)) return { type, value: line, end };
  if (!/^\d+$/.test(line)) throw new RangeError('expected a length');
  const length = Number(line);
  if ('$=!'.includes(type))
    return end + length + 2 > bytes.length
      ? end + length + 2
      : { type, value: bytes.subarray(end, end + length), end: end + length + 2 };
  return { type, value: [], count: length * (type === '%' ? 2 : 1), end };
}
