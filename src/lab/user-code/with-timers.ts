/** Gives the code of a test the timers and dates of its simulated cluster, or warns if it uses the real ones. */

import type { Cluster } from '../../cluster/cluster.ts';
import { patchClock } from '../../platform/io/scopes/patch-clock.ts';
import { timerScopes } from '../../platform/io/scopes/timer-scope.ts';
import { type StressVerdict, withWarning } from '../stress/core/verdict.ts';

/** Looking at a stack takes long, and libraries can read the clock at each request. */
const looksMax = 200;

/** Runs a test. The verdict gets a warning if the test has used the real clock. On real threads, nothing changes. */
export async function withTimers<Result extends { readonly verdict: StressVerdict }>(
  cluster: Cluster,
  isFake: boolean,
  run: () => Promise<Result>,
): Promise<Result> {
  const { clock, options } = cluster.inspection;
  if (options.simulatedSeed === null) return run();
  const ended = new AbortController();
  const errors: unknown[] = [];
  const owner = {
    isAwaited: true,
    whenRunning: () => cluster.inspection.whenRunning(),
    onError: (error: unknown) => errors.push(error),
  };
  let warning: string | null = null;
  let looks = 0;
  const onRealClock = (name: string): void => {
    // Only clients and controllers count. The rest of a test may time its own progress.
    if (warning !== null || looks >= looksMax || timerScopes.getStore()?.owner === owner) return;
    looks += 1;
    const place = callerOfClock();
    if (place === null) return;
    warning = `${place} uses ${name} in real time, but the cluster is simulated: add fakeTimers: true to the test`;
  };
  const fake = isFake ? clock : null;
  const restore = patchClock();
  try {
    const result = await timerScopes.run({ timers: fake, dates: fake, onRealClock, ended: ended.signal, owner }, run);
    if (errors.length > 0) throw errors[0];
    return warning === null ? result : { ...result, verdict: withWarning(result.verdict, warning) };
  } finally {
    ended.abort();
    restore();
  }
}

/** Returns the file and line that use the clock, or null if they belong to Node.js or to a library. */
function callerOfClock(): string | null {
  // Below the message are this function, `onRealClock`, `scopeWith` and the replacement.
  const frame = new Error('clock').stack?.split('\n')[5] ?? '';
  if (/node_modules|node:/.test(frame)) return null;
  const [, file, line] = /([^/\\(?]+)(?:\?[^:]*)?:(\d+):\d+\)?$/.exec(frame) ?? [];
  return file === undefined ? null : `${file}:${line}`;
}
