/**
 * A small declarative protobuf codec for etcd's gRPC messages. `message({ key: key(1), lease: integer(3) })` defines a
 * message type from field numbers, with `encode` and `decode`. As in proto3, absent fields have their defaults,
 * defaults are not written, and unknown fields are skipped. Only the low-level reader and writer of protobufjs are
 * used.
 */
import protobuf from 'protobufjs/minimal.js';
import { binaryText } from '../../base/bytes.ts';

type Reader = protobuf.Reader;
type Writer = protobuf.Writer;

/** One field of a message. */
export interface Field<Value> {
  readonly number: number;
  /** Null if the field has several encodings. */
  readonly wireType: number | null;
  readonly absent: Value;
  /** `before`: the value of this field so far. */
  readonly read: (reader: Reader, wireType: number, before: Value) => Value;
  /** Writes the field with its tag, or nothing for a default. */
  readonly write: (writer: Writer, value: Value) => void;
}

/** A message to write. Fields can be left out, also in messages inside it. */
export type Draft<Value> = Value extends Uint8Array | string | number | boolean | null
  ? Value
  : Value extends readonly (infer Item)[]
    ? readonly Draft<Item>[]
    : { readonly [Name in keyof Value]?: Draft<Value[Name]> };

export interface MessageType<Message> {
  /** Throws if the bytes are not such a message. Byte values are views of `bytes`. */
  decode(bytes: Uint8Array): Message;
  encode(message: Draft<Message>): Uint8Array;
  read(reader: Reader, end: number): Message;
  write(writer: Writer, message: Draft<Message>): void;
}

export type MessageOf<Type> = Type extends MessageType<infer Message> ? Message : never;

type AnyField = Field<unknown>;

const wireTypes = { varint: 0, bytes: 2 } as const;

/** Creates the type of a message from its fields. */
export function message<Message extends object>(
  fields: {
    readonly [Name in keyof Message]: Field<Message[Name]>;
  },
): MessageType<Message> {
  const entries = Object.entries(fields) as [string, AnyField][];
  const byNumber = new Map(entries.map(([name, field]) => [field.number, { name, field }]));
  const absent = Object.fromEntries(entries.map(([name, field]) => [name, field.absent]));
  const read = (reader: Reader, end: number): Message => {
    const values: Record<string, unknown> = { ...absent };
    while (reader.pos < end) {
      const tag = reader.uint32();
      const found = byNumber.get(tag >>> 3);
      if (tag < 8 || (found?.field.wireType ?? tag & 7) !== (tag & 7))
        throw new RangeError(`field ${tag >>> 3} cannot have the wire type ${tag & 7}`);
      if (found === undefined) reader.skipType(tag & 7);
      else values[found.name] = found.field.read(reader, tag & 7, values[found.name]);
    }
    if (reader.pos > end) throw new RangeError('a field ends behind its message');
    return values as Message;
  };
  const write = (writer: Writer, values: Draft<Message>): void => {
    for (const [name, field] of entries) {
      const value = (values as Readonly<Record<string, unknown>>)[name];
      if (value !== undefined) field.write(writer, value);
    }
  };
  return {
    read,
    write,
    decode: (bytes) => read(protobuf.Reader.create(bytes), bytes.length),
    encode: (values) => {
      const writer = protobuf.Writer.create();
      write(writer, values);
      return writer.finish();
    },
  };
}

/**
 * A whole number, for int64, uint64, int32, uint32 and enums. One that JavaScript cannot hold exactly becomes the
 * nearest that it can.
 */
export function integer(number: number): Field<number> {
  return {
    number,
    wireType: wireTypes.varint,
    absent: 0,
    read: (reader) => nearest(reader.int64()),
    write: (writer, value) => {
      if (value !== 0) tag(writer, number, wireTypes.varint).int64(value);
    },
  };
}

/** An int64 as decimal digits, for ids that differ only in digits that a number cannot hold. */
export function exactInteger(number: number): Field<string> {
  return {
    number,
    wireType: wireTypes.varint,
    absent: '0',
    read: (reader) => String(reader.int64()),
    write: (writer, value) => {
      if (value !== '0') tag(writer, number, wireTypes.varint).int64(value);
    },
  };
}

export function flag(number: number): Field<boolean> {
  return {
    number,
    wireType: wireTypes.varint,
    absent: false,
    read: (reader) => reader.bool(),
    write: (writer, value) => {
      if (value) tag(writer, number, wireTypes.varint).bool(true);
    },
  };
}

export function texts(number: number): Field<readonly string[]> {
  return {
    number,
    wireType: wireTypes.bytes,
    absent: [],
    read: (reader, _wireType, before) => [...before, reader.string()],
    write: (writer, values) => {
      for (const value of values) tag(writer, number, wireTypes.bytes).string(value);
    },
  };
}

export function bytes(number: number): Field<Uint8Array> {
  return {
    number,
    wireType: wireTypes.bytes,
    absent: new Uint8Array(0),
    read: (reader) => reader.bytes(),
    write: (writer, value) => {
      if (value.length > 0) tag(writer, number, wireTypes.bytes).bytes(value);
    },
  };
}

/** A key. It consists of bytes in a message, and is a string with one character for each byte in the store. */
export function key(number: number): Field<string> {
  return {
    number,
    wireType: wireTypes.bytes,
    absent: '',
    read: (reader) => binaryText(reader.bytes()),
    write: (writer, value) => {
      if (value !== '') tag(writer, number, wireTypes.bytes).bytes(keyBytes(value));
    },
  };
}

export function text(number: number): Field<string> {
  return {
    number,
    wireType: wireTypes.bytes,
    absent: '',
    read: (reader) => reader.string(),
    write: (writer, value) => {
      if (value !== '') tag(writer, number, wireTypes.bytes).string(value);
    },
  };
}

export function keys(number: number): Field<readonly string[]> {
  return {
    number,
    wireType: wireTypes.bytes,
    absent: [],
    read: (reader, _wireType, before) => [...before, binaryText(reader.bytes())],
    write: (writer, values) => {
      for (const value of values) tag(writer, number, wireTypes.bytes).bytes(keyBytes(value));
    },
  };
}

/** A list of numbers. It may be packed, as in proto3, or have a field for each number. */
export function integers(number: number): Field<readonly number[]> {
  return {
    number,
    wireType: null,
    absent: [],
    read: (reader, wireType, before) => {
      if (wireType !== wireTypes.bytes) return [...before, nearest(reader.int64())];
      const end = reader.uint32() + reader.pos;
      const values = [...before];
      while (reader.pos < end) values.push(nearest(reader.int64()));
      return values;
    },
    write: (writer, values) => {
      for (const value of values) tag(writer, number, wireTypes.varint).int64(value);
    },
  };
}

/** The end of a range of keys. Null if it is absent: an empty end has another meaning in etcd. */
export function rangeEnd(number: number): Field<string | null> {
  return {
    number,
    wireType: wireTypes.bytes,
    absent: null,
    read: (reader) => binaryText(reader.bytes()),
    write: (writer, value) => {
      if (value !== null) tag(writer, number, wireTypes.bytes).bytes(keyBytes(value));
    },
  };
}

/** A message inside a message; null if absent. `type` is a function, because a message may contain its own type. */
export function nested<Message>(number: number, type: () => MessageType<Message>): Field<Message | null> {
  return {
    number,
    wireType: wireTypes.bytes,
    absent: null,
    read: (reader) => readNested(reader, type()),
    write: (writer, value) => {
      if (value !== null) writeNested(writer, number, type(), value);
    },
  };
}

export function repeated<Message>(number: number, type: () => MessageType<Message>): Field<readonly Message[]> {
  return {
    number,
    wireType: wireTypes.bytes,
    absent: [],
    read: (reader, _wireType, before) => {
      // The list is changed in place. A copy for each message would take quadratic time.
      const values = before.length === 0 ? [] : (before as Message[]);
      values.push(readNested(reader, type()));
      return values;
    },
    write: (writer, values) => {
      for (const value of values) writeNested(writer, number, type(), value);
    },
  };
}

function readNested<Message>(reader: Reader, type: MessageType<Message>): Message {
  const end = reader.uint32() + reader.pos;
  if (end > reader.len) throw new RangeError('a message ends behind the one that holds it');
  return type.read(reader, end);
}

function writeNested<Message>(writer: Writer, number: number, type: MessageType<Message>, value: Message): void {
  tag(writer, number, wireTypes.bytes).fork();
  type.write(writer, value as Draft<Message>);
  writer.ldelim();
}

function tag(writer: Writer, number: number, wireType: number): Writer {
  return writer.uint32((number << 3) | wireType);
}

/** protobufjs returns a Long if the library `long` is installed. */
function nearest(value: unknown): number {
  const read = typeof value === 'number' ? value : (value as { toNumber(): number }).toNumber();
  return Math.min(Math.max(read, -Number.MAX_SAFE_INTEGER), Number.MAX_SAFE_INTEGER);
}

/** Returns the bytes of a key, which has one character for each. */
export function keyBytes(value: string): Uint8Array {
  const view = new Uint8Array(value.length);
  for (let index = 0; index < value.length; index += 1) view[index] = value.charCodeAt(index);
  return view;
}

/** Reads a message of a stream. Returns null if the bytes are not such a message. */
export function tryDecode<Message>(type: MessageType<Message>, bytes: Uint8Array): Message | null {
  try {
    return type.decode(bytes);
  } catch {
    return null;
  }
}

const anyMessage = message({});

/** Returns whether the bytes are a message of any type. */
export function isMessage(bytes: Uint8Array): boolean {
  return tryDecode(anyMessage, bytes) !== null;
}
