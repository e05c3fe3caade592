/**
 * Refuses to turn a folder into a data directory if it has user files that the cluster would overwrite or delete, such
 * as a `cluster.json` or `kubeconfig` of their own.
 */
import { clusterFileName, clusterRemains, isOwnName, lockFiles } from '../../base/data-layout.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { isDataDirectory } from '../io/files/output-file.ts';
import { namesIn } from '../io/files/own-entries.ts';
import { hasKernelLockFile } from './process-lock.ts';

/** Throws ClusterOptionsError if a folder is no data directory, but has one of its names. Changes nothing. */
export async function refuseTakenNames(path: string): Promise<void> {
  const names = await namesIn(path);
  const wasLocked = hasKernelLockFile(path);
  const isDamaged = wasLocked && (names.includes(clusterFileName) || clusterRemains(names).length > 0);
  if (isDamaged || isDataDirectory(path)) return;
  const isOfInterruptedStart = (name: string): boolean =>
    wasLocked && (lockFiles.name.test(name) || name === `${clusterFileName}.draft`);
  const taken = names.filter((name) => isOwnName(name) && !isOfInterruptedStart(name)).sort();
  if (taken.length === 0) return;
  throw new ClusterOptionsError(
    `${path} cannot become a data directory, because it already has ${taken.join(', ')}, and a cluster would write its own files there. Nothing was changed. Use a new or empty folder`,
  );
}
