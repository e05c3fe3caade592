/** Compares the queue of deadlines with a sorted list, when most deadlines are cancelled before they are due. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { MonotonicMs } from '../../src/base/brand.ts';
import { TimerQueue } from '../../src/base/timer-queue.ts';

test('uncancelled timers fire in deadline order, then in insertion order', async () => {
  const deadline = fc.record({
    atMs: fc.nat(20),
    isCancelled: fc.integer({ min: 0, max: 9 }).map((chance) => chance < 8),
  });
  await fc.assert(
    fc.property(fc.array(deadline, { minLength: 100, maxLength: 400 }), (deadlines) => {
      const queue = new TimerQueue<number>();
      const cancels = deadlines.map(({ atMs }, index) => queue.add(atMs as MonotonicMs, index));
      for (const [index, cancel] of cancels.entries()) if (deadlines[index]?.isCancelled) cancel();
      const expected = [...deadlines.entries()].filter(([, { isCancelled }]) => !isCancelled);
      expected.sort(([, left], [, right]) => left.atMs - right.atMs);
      expect(queue.length).toBe(expected.length);
      const taken: number[] = [];
      for (let item = queue.takeDue(20 as MonotonicMs); item !== undefined; item = queue.takeDue(20 as MonotonicMs))
        taken.push(item);
      expect(taken).toEqual(expected.map(([index]) => index));
    }),
  );
});
