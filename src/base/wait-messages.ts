/** The messages of calls that have waited in vain. `what` completes "waiting for"; `why` is the last known cause. */

export function timedOutText(timeoutMs: number, what: string, why = ''): string {
  return `Timed out after ${Math.round(timeoutMs)} ms waiting for ${what}${why === '' ? '' : `: ${why}`}`;
}

export function stoppedText(what: string): string {
  return `Stopped waiting for ${what}: the cluster has been stopped`;
}

export const majorityAdvice = 'Check that a majority of the masters is running';
