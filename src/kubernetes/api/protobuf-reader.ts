/**
 * Reads the wire format of protobuf from the bytes of a client: tags and values, one after another. Invalid bytes cause
 * a StatusError BadRequest, like invalid JSON. For the format see protobuf.dev/programming-guides/encoding. protobufjs
 * does the reading; its generated messages are not used.
 */
import protobuf from 'protobufjs/minimal.js';
import { utf8TextStrict } from '../../base/bytes.ts';
import { wholeNumber } from './json/json-text.ts';
import { badRequest } from './status-errors.ts';

export const wireTypes = { varint: 0, fixed64: 1, bytes: 2 } as const;

export interface ProtobufTag {
  readonly number: number;
  readonly wireType: number;
}

export class ProtobufReader {
  readonly #reader: protobuf.Reader;

  constructor(bytes: Uint8Array) {
    this.#reader = new protobuf.Reader(bytes);
  }

  get isAtEnd(): boolean {
    return this.#reader.pos >= this.#reader.len;
  }

  tag(): ProtobufTag {
    const tag = this.#take((reader) => reader.uint32());
    if (tag >>> 3 === 0) throw malformed(`illegal tag 0 (wire type ${tag & 7})`);
    return { number: tag >>> 3, wireType: tag & 7 };
  }

  skip({ wireType }: ProtobufTag): void {
    this.#take((reader) => reader.skipType(wireType));
  }

  int32(): number {
    return this.#take((reader) => reader.int32());
  }

  /** Returns a bigint if a number cannot represent the value exactly, like readJson. */
  int64(): number | bigint {
    const value = this.#take((reader) => reader.int64()) as number | { toString(): string };
    return typeof value === 'number' ? value : wholeNumber(value.toString());
  }

  bool(): boolean {
    return this.#take((reader) => reader.bool());
  }

  double(): number {
    const value = this.#take((reader) => reader.double());
    if (!Number.isFinite(value)) throw malformed(`unsupported value ${value}`);
    return value;
  }

  /** Returns a view of the source bytes, not a copy. */
  bytes(): Uint8Array {
    return this.#take((reader) => reader.bytes());
  }

  text(): string {
    const bytes = this.bytes();
    try {
      return utf8TextStrict(bytes);
    } catch {
      throw malformed('a string is not valid UTF-8');
    }
  }

  #take<T>(read: (reader: protobuf.Reader) => T): T {
    try {
      return read(this.#reader);
    } catch (cause: unknown) {
      throw malformed(cause instanceof Error ? cause.message : String(cause));
    }
  }
}

/** Returns the error for invalid protobuf. */
export function malformed(problem: string): Error {
  return badRequest(`proto: ${problem}`);
}
