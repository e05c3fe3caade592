/** Writes the wire format of protobuf: the fields of a message, one after another. protobufjs does the writing. */
import protobuf from 'protobufjs/minimal.js';
import { wireTypes } from './protobuf-reader.ts';

export class ProtobufWriter {
  readonly #writer = new protobuf.Writer();

  /** Writes a string. Writes nothing if it is absent. */
  text(number: number, value: string | undefined): this {
    if (value !== undefined) this.#tag(number, wireTypes.bytes).string(value);
    return this;
  }

  /** Writes bytes, such as a message that is encoded already. */
  bytes(number: number, value: Uint8Array): this {
    this.#tag(number, wireTypes.bytes).bytes(value);
    return this;
  }

  /** Writes what comes before a message of `length` bytes. The caller appends the message to the result of `finish`. */
  head(number: number, length: number): this {
    this.#tag(number, wireTypes.bytes).uint32(length);
    return this;
  }

  texts(number: number, values: readonly string[]): this {
    for (const value of values) this.text(number, value);
    return this;
  }

  /** Writes a boolean. As in proto3, `false` is omitted. */
  bool(number: number, value: boolean | undefined): this {
    if (value === true) this.#tag(number, wireTypes.varint).bool(value);
    return this;
  }

  double(number: number, value: number): this {
    this.#tag(number, wireTypes.fixed64).double(value);
    return this;
  }

  int64(number: number, value: number): this {
    this.#tag(number, wireTypes.varint).int64(value);
    return this;
  }

  /** Writes a message. `write` receives this writer and writes the fields of the message to it. */
  message(number: number, write: (writer: this) => void): this {
    this.#tag(number, wireTypes.bytes).fork();
    write(this);
    this.#writer.ldelim();
    return this;
  }

  /** Returns everything that was written, in its own buffer. */
  finish(): Uint8Array<ArrayBuffer> {
    return new Uint8Array(this.#writer.finish());
  }

  #tag(number: number, wireType: number): protobuf.Writer {
    return this.#writer.uint32(((number << 3) | wireType) >>> 0);
  }
}
