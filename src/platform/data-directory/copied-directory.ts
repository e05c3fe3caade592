/**
 * Lets a cluster start from a copy of its data directory that was made while it ran.
 * A replica records the length of each write-ahead log segment, to detect lost writes at its next start. In a live
 * copy, the lengths may have been copied later than the segments, which looks like such a loss. With a single master
 * the log is still a valid prefix, so the lengths are deleted. With several masters they are kept, because the logs
 * were copied at different times and a majority might lack an acknowledged write.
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
    // A replica starts a new segment only when the last one is full or a snapshot has replaced it. If neither is the
    // case and a later segment is recorded, that segment was really lost.
    if (lengths.has(last + 1) && (lengths.get(last) ?? segmentBytesMax) < segmentBytesMax) return;
  }
  for (const file of files) await rm(file, { force: true });
}
