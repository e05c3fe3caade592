/** What the tests of `why` check, in simulation and on threads. */
import { expect } from 'vitest';
import type { Cluster, Why } from '../../../src/index.ts';
import type { Situation } from './why-situations.ts';

const pollMs = 250;
/** Evictions and dead nodes take some seconds to have their effect. */
const effectMs = 60_000;

/** Asks until the first or the last line names the cause. Fails with the last reply. */
export async function explained(cluster: Cluster, { object, cause }: Situation): Promise<Why> {
  const endMs = cluster.nowMs() + effectMs;
  for (;;) {
    const why = await cluster.why(object);
    const lines = why.text.trimEnd().split('\n');
    if ([lines[0], lines.at(-1)].some((line = '') => cause.test(line))) return why;
    if (cluster.nowMs() > endMs) expect(why.text).toMatch(cause);
    await cluster.sleep(pollMs);
  }
}

/** The parts add up to the whole, exactly in the data and as rounded in the text. */
export function checkTimes({ spent, text, steps }: Why): void {
  expect(steps.map(({ afterMs }) => afterMs)).toEqual(steps.map(({ afterMs }) => afterMs).sort((a, b) => a - b));
  if (spent === null || spent.wholeMs < 1) return;
  const sum = spent.parts.reduce((total, { ms }) => total + ms, 0);
  expect(sum).toBeCloseTo(spent.wholeMs, 3);
  const [whole = 0, ...parts] = [...(text.trimEnd().split('\n').at(-1) ?? '').matchAll(/([\d.]+) (?:ms|s)\b/g)].map(
    ([, amount]) => Number(amount),
  );
  expect(parts.reduce((total, part) => total + part, 0)).toBeCloseTo(whole, 5);
}
