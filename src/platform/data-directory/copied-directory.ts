/**
 * Lets a cluster start from a copy of its data directory that was made while it ran. The log of a single master is
 * whole up to the time at which it was copied, but the lengths of its segments were copied later. Several masters need
 * their lengths: their logs were copied one after another, and together might have forgotten an acknowledged write.
 */
import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { hasPart } from '../../cluster/options/core/control-plane.ts';
import type { MemberListRecord } from '../../cluster/topology/member-list.ts';
import { readDirectory } from '../../store/replica/disk-plan.ts';
import { decodeSegmentLengths, segmentLengthsFile } from '../../store/replica/segment-lengths.ts';
import { watermarkPath } from './replica-files.ts';

/** Removes the recorded lengths of a single master, unless they show a loss that copying cannot explain. */
export async function acceptLiveCopy(
  path: string,
  { masters }: MemberListRecord,
  segmentBytesMax: number,
): Promise<void> {
  const [only, ...others] = masters.filter((master) => hasPart(master, 'store')).map(({ name }) => name);
  if (only === undefined || others.length > 0) return;
  const last = readDirectory(await readdir(join(path, only)).catch(() => [])).segments.at(-1)?.sequence;
  if (last === undefined) return;
  const files = [join(path, only, segmentLengthsFile), watermarkPath(path, only)];
  for (const file of files) {
    const lengths = decodeSegmentLengths(await readFile(file).catch(() => null));
    // A running replica begins the next segment when the last one is full or a snapshot has replaced it.
    if (lengths.has(last + 1) && (lengths.get(last) ?? segmentBytesMax) < segmentBytesMax) return;
  }
  for (const file of files) await rm(file, { force: true });
}
