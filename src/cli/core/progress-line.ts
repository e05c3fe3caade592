/** A progress bar with the remaining time, as one line. */

const barWidth = 24;

/** Returns the line. `elapsedMs` is the time since the start of the job. */
export function progressLine(done: number, total: number, elapsedMs: number): string {
  const filled = Math.round((barWidth * done) / total);
  const bar = `${'#'.repeat(filled)}${'.'.repeat(barWidth - filled)}`;
  const leftSeconds = Math.ceil(((elapsedMs / Math.max(1, done)) * (total - done)) / 1_000);
  return `${bar} ${done} of ${total}${done === 0 || done === total ? '' : `, ${timeText(leftSeconds)} left`}`;
}

/** Returns whether a step is the first one or completes a tenth of the job. After the last one, the result follows. */
export function isMilestone(done: number, total: number): boolean {
  const tenths = (steps: number): number => Math.floor((10 * steps) / total);
  return done < total && (done === 1 || tenths(done) > tenths(done - 1));
}

function timeText(seconds: number): string {
  return seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}
