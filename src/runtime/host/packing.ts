/**
 * The two ways in which envelopes travel over a link: encoded to another thread, or copied within one heap. In both
 * ways, sender and receiver share no object.
 */
import { ByteSlab } from '../../base/byte-slab.ts';
import { concatIn, newBytes } from '../../base/bytes.ts';
import { encodeEnvelope, type ItemEnvelope, type OwnedEnvelope } from './codec.ts';
import { Copier } from './copier.ts';
import { type Envelope, operation } from './envelope.ts';
import type { Parcel } from './outbound-link.ts';

/** The messages of one turn to one thread. */
export type Batch = Uint8Array | readonly OwnedEnvelope[];

export interface Packing<Packed extends Parcel = Parcel> {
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
  pack: encodeEnvelope,
  packToKeep: (envelope) => encodeEnvelope(envelope).slice(),
  packRepeated: ([, id, sequence]) => encodeEnvelope([operation.repeatedItem, id, sequence]),
  join: (parcels) => concatIn(parcels, allocate),
};

export function copying(): Packing<OwnedEnvelope> {
  const copier = new Copier();
  const pack = (envelope: Envelope): OwnedEnvelope => copier.copy(envelope);
  return {
    pack,
    packToKeep: pack,
    packRepeated: ([, id, sequence], { envelope }) => copier.copyAgain([operation.item, id, sequence, envelope[3]]),
    join: (parcels) => parcels,
  };
}
