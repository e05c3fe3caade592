/**
 * The two ways in which envelopes travel over a link: encoded to another thread, or copied within one heap. In both
 * ways, sender and receiver share no object.
 */
import { concatBytes } from '../../base/bytes.ts';
import { type Decoded, encodeEnvelope, type ItemEnvelope } from './codec.ts';
import { Copier } from './copier.ts';
import { type Envelope, operation } from './envelope.ts';
import type { Sized } from './outbound-link.ts';

/** The messages of one turn to one thread. */
export type Batch = Uint8Array | readonly Decoded[];

export interface Packing<Parcel extends Sized = Sized> {
  pack(envelope: Envelope): Parcel;
  /** Packs an envelope that is kept for a while. */
  packToKeep(envelope: Envelope): Parcel;
  /** Packs an item with the same body as `last`, which is the item before it in the batch. */
  packRepeated(item: ItemEnvelope, last: Parcel): Parcel;
  join(parcels: readonly Parcel[]): Batch;
}

/** A batch has memory of its own, so that it can be transferred to the other thread. */
export const encoding: Packing<Uint8Array> = {
  pack: encodeEnvelope,
  packToKeep: (envelope) => encodeEnvelope(envelope).slice(),
  packRepeated: ([, id, sequence]) => encodeEnvelope([operation.repeatedItem, id, sequence]),
  join: concatBytes,
};

export function copying(): Packing<Decoded> {
  const copier = new Copier();
  const pack = (envelope: Envelope): Decoded => copier.copy(envelope);
  return {
    pack,
    packToKeep: pack,
    packRepeated: ([, id, sequence], { envelope }) => copier.copyAgain([operation.item, id, sequence, envelope[3]]),
    join: (parcels) => parcels,
  };
}
