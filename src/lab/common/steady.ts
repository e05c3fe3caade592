/** Repeats the final check of a system that converges, so that a pass by luck does not count. */
import type { WaitClock } from '../../waiting/deadline.ts';

const passesMin = 3;

/**
 * Calls `check` until it has passed several times in a row, or fails when the time is over. Resolves with the last
 * result.
 */
export async function untilSteady<Result>(
  clock: WaitClock,
  check: () => Promise<Result>,
  hasPassed: (result: Result) => boolean,
  { withinMs, pauseMs }: { readonly withinMs: number; readonly pauseMs: number },
): Promise<Result> {
  const endMs = clock.monotonicMs() + withinMs;
  for (let passes = 0; ; await clock.sleep(pauseMs)) {
    const result = await check();
    passes = hasPassed(result) ? passes + 1 : 0;
    if (passes === passesMin || (passes === 0 && clock.monotonicMs() >= endMs)) return result;
  }
}
