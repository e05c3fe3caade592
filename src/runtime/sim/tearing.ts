/** What is left of a write that a power failure has interrupted. */
import type { Random } from '../../base/random.ts';

const sectorBytes = 512;

/** Returns a prefix of the bytes for `offset`. With `zerosChance`, its last sectors are zeros. */
export function tear(pending: Uint8Array, offset: number, random: Random, zerosChance: number): Uint8Array {
  const kept = pending.slice(0, random.integer(0, pending.length));
  if (!random.chance(zerosChance)) return kept;
  const sectors = Math.ceil((offset + kept.length) / sectorBytes);
  const unwrittenFrom = random.integer(Math.floor(offset / sectorBytes), sectors) * sectorBytes;
  return kept.fill(0, Math.max(0, unwrittenFrom - offset));
}
