/**
 * Encodes and decodes the Redis serialization protocol (RESP2 and RESP3) for the Redis stand-in and its `redis-cli`.
 * For example, `['GET', 'a']` is `*2\r\n$3\r\nGET\r\n$1\r\na\r\n`. Binary data is held in Latin-1 strings, with one
 * character for each byte.
 */

/** A simple string, such as OK. */
export class Status {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** An error reply. Its first word is an error code for programs. */
export class Failure extends Error {}

export type Reply = number | string | null | Status | Failure | readonly Reply[] | ReadonlyMap<string, Reply>;

export const ok = new Status('OK');

/** Encodes a reply for a protocol version. `isPushed` is true for messages that are not replies to a command. */
export function encode(reply: Reply, version: 2 | 3, isPushed = false): string {
  if (reply === null) return version === 3 ? '_\r\n' : '$-1\r\n';
  if (typeof reply === 'number') return `:${reply}\r\n`;
  if (typeof reply === 'string') return `$${reply.length}\r\n${reply}\r\n`;
  if (reply instanceof Status) return `+${reply.text}\r\n`;
  if (reply instanceof Failure) return `-${reply.message.replaceAll(/[\r\n]/g, ' ')}\r\n`;
  const all = (parts: readonly Reply[]): string => parts.map((each) => encode(each, version)).join('');
  if (reply instanceof Map) {
    const parts = [...(reply as ReadonlyMap<string, Reply>)].flat();
    return `${version === 3 ? `%${reply.size}` : `*${parts.length}`}\r\n${all(parts)}`;
  }
  const parts = reply as readonly Reply[];
  return `${isPushed && version === 3 ? '>' : '*'}${parts.length}\r\n${all(parts)}`;
}

/** The maximum size of a message. */
const messageCharactersMax = 64 * 1024 * 1024;
const partsMax = 1024 * 1024;
const depthMax = 8;

/** The message is incomplete. */
const open = Symbol('open');

/** The head of a list, whose parts follow. */
class List {
  readonly parts: Reply[] = [];
  readonly length: number;

  constructor(length: number) {
    this.length = length;
  }
}

/** Decodes messages from pieces of bytes, and reads each part of a list only once. */
export class Decoder {
  #text = '';
  #at = 0;
  #waiting = 0;
  /** The lists that are not complete, the innermost last. */
  readonly #lists: List[] = [];

  push(bytes: Uint8Array): void {
    this.#text = this.#text.slice(this.#at) + Buffer.from(bytes).toString('latin1');
    this.#at = 0;
    this.#waiting += bytes.length;
    if (this.#waiting > messageCharactersMax) throw new Failure('ERR Protocol error: too big message');
  }

  /** The number of bytes after the last message. */
  get waiting(): number {
    return this.#waiting;
  }

  /** Returns the next message, or undefined if it is incomplete. Throws Failure for an invalid one. */
  next(): Reply | undefined {
    for (;;) {
      const start = this.#at;
      const token = this.#token();
      if (token === open) {
        this.#at = start;
        return undefined;
      }
      if (token instanceof List) this.#lists.push(token);
      const message = token instanceof List ? open : this.#complete(token);
      if (message === open) continue;
      this.#waiting = this.#text.length - this.#at;
      return message;
    }
  }

  /** Adds a value to the innermost list, and returns the message if that completes it. */
  #complete(value: Reply): Reply | typeof open {
    const list = this.#lists.at(-1);
    if (list === undefined) return value;
    if (list.parts.push(value) < list.length) return open;
    this.#lists.pop();
    return this.#complete(list.parts);
  }

  #token(): Reply | List | typeof open {
    const end = this.#text.indexOf('\n', this.#at);
    if (end < 0) return open;
    const line = this.#text.slice(this.#at, end).replace(/\r$/, '');
    this.#at = end + 1;
    const rest = line.slice(1);
    switch (line.charAt(0)) {
      case '+':
        return new Status(rest);
      case '-':
        return new Failure(rest);
      case ':':
        return Number(rest);
      case ',':
        return rest;
      case '_':
        return null;
      case '#':
        return rest === 't' ? 1 : 0;
      case '$':
      case '=':
        return this.#bulk(countOf(rest, messageCharactersMax, 'bulk'));
      case '*':
      case '~':
      case '>':
        return this.#list(countOf(rest, partsMax, 'multibulk'));
      case '%':
        return this.#list(2 * countOf(rest, partsMax, 'multibulk'));
      default:
        // Inline commands: users can type plain text.
        return line
          .trim()
          .split(/\s+/)
          .filter((word) => word !== '');
    }
  }

  #bulk(length: number): string | null | typeof open {
    if (length < 0) return null;
    const end = this.#at + length;
    if (this.#text.length < end + 2) return open;
    const text = this.#text.slice(this.#at, end);
    this.#at = end + 2;
    return text;
  }

  #list(length: number): Reply | List {
    if (this.#lists.length > depthMax) throw new Failure('ERR Protocol error: nested too deeply');
    if (length < 0) return null;
    return length === 0 ? [] : new List(length);
  }
}

function countOf(text: string, most: number, name: string): number {
  if (!/^-?\d+$/.test(text) || Number(text) > most) throw new Failure(`ERR Protocol error: invalid ${name} length`);
  return Number(text);
}
