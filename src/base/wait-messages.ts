/**
 * Builds the error messages of calls that have timed out. `what` completes "waiting for", and `why` is the last known
 * cause.
 */

export function timedOutText(timeoutMs: number, what: string, why = ''): string {
  return `Timed out after ${Math.round(timeoutMs)} ms waiting for ${what}${why === '' ? '' : `: ${why}`}`;
}

export function stoppedText(what: string): string {
  return `Stopped waiting for ${what}: the cluster has been stopped`;
}

export const majorityAdvice = 'Check that a majority of the masters is running';

/** Returns what to do if the store does not serve. `fullDisks` are the masters whose disks a fault has filled. */
export function outageAdvice(fullDisks: readonly string[] = []): string {
  if (fullDisks.length === 0) return majorityAdvice;
  const disks = fullDisks.length === 1 ? `disk of ${fullDisks[0]} is` : `disks of ${fullDisks.join(', ')} are`;
  return `The ${disks} full, so writes there wait until the fault fullDisk ends`;
}
