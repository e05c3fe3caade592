/**
 * The encoding of messages between threads: msgpack without record structures. The reader of a batch needs no state
 * from earlier batches, which would be lost with the link.
 */
import { Packr, Unpackr } from 'msgpackr';
import { must } from '../../../base/assert.ts';
import type { ModulesArgs } from '../../ports/modules-port.ts';
import { type DuplicateItem, type Envelope, operation } from './envelope.ts';

const packer = new Packr({ useRecords: false });
const unpacker = new Unpackr({ useRecords: false });

export type ItemEnvelope = Extract<Envelope, readonly [typeof operation.item, ...unknown[]]>;

/** An envelope that belongs to its receiver, and its size in the link's window, in bytes. */
export interface OwnedEnvelope {
  readonly envelope: Envelope;
  readonly length: number;
}

interface Received {
  readonly envelope: Envelope | DuplicateItem;
  readonly length: number;
}

/** Encodes one envelope. The result may share a larger buffer, so copy it before a transfer. */
export function encodeEnvelope(envelope: Envelope | DuplicateItem): Uint8Array {
  return packer.pack(envelope);
}

/** Returns the number of bytes of an encoded value. */
export function encodedLength(value: unknown): number {
  return packer.pack(value).length;
}

/** Decodes a batch of envelopes. Byte arrays in the result are views of `batch`. Throws on malformed input. */
export function decodeBatch(batch: Uint8Array): OwnedEnvelope[] {
  const received: Received[] = [];
  let hasDuplicateItems = false;
  // The decoder keeps its position in module state. So the callback only collects envelopes, and must not decode
  // anything.
  unpacker.unpackMultiple(batch, (value: unknown, start?: number, end?: number) => {
    const envelope = value as Received['envelope'];
    hasDuplicateItems ||= envelope[0] === operation.repeatedItem;
    received.push({ envelope, length: (end ?? batch.length) - (start ?? 0) });
  });
  return hasDuplicateItems ? withBodies(batch, received) : (received as OwnedEnvelope[]);
}

/** Gives each repeated item a body of its own. Only the byte arrays in these bodies are views of the same bytes. */
function withBodies(batch: Uint8Array, received: readonly Received[]): OwnedEnvelope[] {
  let item: Uint8Array | null = null;
  let end = 0;
  return received.map(({ envelope, length }) => {
    end += length;
    if (envelope[0] !== operation.repeatedItem) {
      if (envelope[0] === operation.item) item = batch.subarray(end - length, end);
      return { envelope, length };
    }
    const [, id, sequence] = envelope;
    const [, , , body] = unpacker.unpack(must(item, 'a repeated item follows another item')) as ItemEnvelope;
    return { envelope: [operation.item, id, sequence, body], length };
  });
}

/** Returns a deep copy by encoding and decoding. */
export function throughCodec<T>(value: T): T {
  return unpacker.unpack(packer.pack(value)) as T;
}

/**
 * Returns a copy of an actor's arguments, so that actors share no mutable objects. They do share compiled modules,
 * which are large and never change.
 */
export function copyArgs(args: unknown): unknown {
  const { modules } = (args ?? {}) as ModulesArgs;
  return modules === undefined
    ? throughCodec(args)
    : { ...throughCodec({ ...(args as object), modules: null }), modules };
}
