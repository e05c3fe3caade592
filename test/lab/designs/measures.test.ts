/** Intervals cover the true median as often as they claim, and the result of a report claims no more than they show. */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { resultSentence } from '../../../src/lab/designs/core/measures.ts';
import { confidentSamples, medianInterval } from '../../../src/lab/reports/core/statistics.ts';

const upTo = (length: number, from = 1): number[] => Array.from({ length }, (_, index) => from + index);

// The ranks are those of the tables for the sign test.
test.each([
  [1, 1, 1],
  [5, 1, 5],
  [8, 1, 8],
  [9, 2, 8],
  [10, 2, 9],
  [20, 6, 15],
  [100, 40, 61],
  [10_000, 4_902, 5_099],
])('the interval of %i samples goes from rank %i to rank %i', (count, low, high) => {
  expect(medianInterval(upTo(count).toReversed())).toEqual({ low, high });
});

test.each([confidentSamples, 10, 30])(
  'intervals of %i skewed samples contain the median in 95 of 100 cases',
  (length) => {
    const random = new Random(1);
    const intervals = upTo(4_000).map(() => medianInterval(upTo(length).map(() => 1 / (1 - random.fraction()) - 1)));
    expect(intervals.filter(({ low, high }) => low <= 1 && high >= 1).length).toBeGreaterThan(0.95 * 4_000);
    expect(intervals.every(({ low }) => low >= 0)).toBe(true);
  },
);

function sentence(samples: Record<string, number[]>): string {
  const setups = Object.entries(samples).map(([name, own]) => ({ name, samples: own }));
  return resultSentence([{ name: 'downtime', unit: 'ms', setups }], 'run');
}

test.each([
  [{ a: upTo(6, 20), b: upTo(6, 10) }, '“b” has the lowest downtime (13 ms, against 23 ms).'],
  [{ a: upTo(6, 15), b: upTo(6, 10) }, 'The downtime is 13 ms to 18 ms, with differences that are within the noise.'],
  [
    { a: upTo(6, 11), b: upTo(6, 10), c: upTo(6, 90) },
    '“a” and “b” have the lowest downtime (13 ms to 14 ms, against 93 ms).',
  ],
  [{ a: upTo(6, 10), b: upTo(6, 14), c: upTo(6, 18) }, 'None is clearly best in downtime (13 ms to 21 ms).'],
  [
    { a: upTo(5, 10), b: upTo(5, 90) },
    '“a” has the lowest downtime (12 ms, against 92 ms); however, 5 runs are too few to rule out noise.',
  ],
  [{ a: [100.1], b: [100.2] }, 'The downtime is 100 ms, with differences that are within the noise.'],
  [{ a: [0, 0], b: [0, 0] }, 'There is no difference in downtime (0 ms).'],
  [{ a: [7], b: [] }, 'With “a”, the downtime is 7 ms.'],
])('the result for %j is: %s', (samples, expected) => {
  expect(sentence(samples)).toBe(expected);
});
