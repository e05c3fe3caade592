/**
 * Limits how often a long search prints its progress. A terminal can overwrite one line, but a log keeps every line.
 */

const logEverySeconds = 30;

/** Returns a function that takes the time since the start of a job, and says whether a line is due in a log. */
export function logPace(): (seconds: number) => boolean {
  let loggedSeconds = 0;
  return (seconds) => {
    const isDue = seconds - loggedSeconds >= logEverySeconds;
    if (isDue) loggedSeconds = seconds;
    return isDue;
  };
}
