/** Reads the CPU time of threads of this process on Linux. */
import { readFileSync } from 'node:fs';

/** Returns the CPU time of a thread in nanoseconds, or null if it cannot be read. */
export function threadNanoseconds(thread: number): number | null {
  try {
    const [onProcessor] = readFileSync(`/proc/self/task/${thread}/schedstat`, 'latin1').split(' ');
    const nanoseconds = Number(onProcessor);
    return Number.isSafeInteger(nanoseconds) && nanoseconds > 0 ? nanoseconds : null;
  } catch {
    return null;
  }
}
