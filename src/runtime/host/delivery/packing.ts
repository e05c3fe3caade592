/**
 * The two ways in which `Transport` packs messages for a link: encoded as bytes for another real thread, or copied if
 * the receiver is in the same heap, as in simulation. In both ways, sender and receiver share no object. An envelope is
 * a message with its routing data, and a parcel is a packed envelope.
 */
import { ByteSlab } from '../../../base/byte-slab.ts';
import { concatIn, newBytes } from '../../../base/bytes.ts';
import { encodeEnvelope, type ItemEnvelope, type OwnedEnvelope } from './codec.ts';
import { Copier } from './copier.ts';
import { type Envelope, operation } from './envelope.ts';
import type { Parcel } from './outbound-link.ts';

/** The messages of one turn to one thread. */
export type Batch = Uint8Array | readonly OwnedEnvelope[];

export interface Packing<Packed extends Parcel = Parcel> {
  /** The number of consumed messages from which an outgoing batch also carries a refill of the peer's credit window. */
  readonly refillFrom: number;
  pack(envelope: Envelope): Packed;
  /** Packs an envelope that is kept for a while. */
  packToKeep(envelope: Envelope): Packed;
  /** Packs an item with the same body as `last`, which is the item before it in the batch. */
  packRepeated(item: ItemEnvelope, last: Packed): Packed;
  join(parcels: readonly Packed[]): Batch;
}

/** An encoded batch above this size has memory of its own, so that it can be transferred to the other thread. */
export const smallBatchBytes = 512;

const slab = new ByteSlab();
const allocate = (length: number): Uint8Array => (length > smallBatchBytes ? newBytes(length) : slab.take(length));

export const encoding: Packing<Uint8Array> = {
  // A refill in each batch would double the encoding of a single ask.
  refillFrom: 64,
  pack: encodeEnvelope,
  packToKeep: (envelope) => encodeEnvelope(envelope).slice(),
  packRepeated: ([, id, sequence]) => encodeEnvelope([operation.repeatedItem, id, sequence]),
  join(parcels) {
    const [only] = parcels;
    return parcels.length === 1 && only !== undefined && only.length <= smallBatchBytes
      ? only
      : concatIn(parcels, allocate);
  },
};

export function copying(): Packing<OwnedEnvelope> {
  const copier = new Copier();
  const pack = (envelope: Envelope): OwnedEnvelope => copier.copy(envelope);
  return {
    refillFrom: 1,
    pack,
    packToKeep: pack,
    packRepeated: ([, id, sequence], { envelope }) => copier.copyAgain([operation.item, id, sequence, envelope[3]]),
    join: (parcels) => parcels,
  };
}
