/** The pods that a fault plan deletes. */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { describePods, readPodChoice } from '../../../src/cluster/faults/core/pod-targets.ts';
import { takeShare } from '../../../src/cluster/faults/core/targets.ts';

test.each<readonly [text: string, count: number, description: string]>([
  ['random pod', 1, 'pods in default'],
  ['every pod with app=web', 10, 'pods with app=web in default'],
  ['25% of pods in shop', 3, 'pods in shop'],
  ['majority of pods with app in (web,shop) in prod', 6, 'pods with app in (shop,web) in prod'],
])('%s are %i of 10 %s', (text, count, description) => {
  const choice = readPodChoice(text) ?? expect.unreachable();
  const pods = Array.from({ length: 10 }, (_, index) => `web-${index}`);
  const chosen = takeShare(pods, choice.share, pods.length, new Random(1));
  expect(new Set(chosen).size).toBe(count);
  expect(pods).toEqual(expect.arrayContaining([...chosen]));
  expect(describePods(choice)).toBe(description);
});

test.each(['pod', 'random pods', '0% of pods', 'every pod with =', 'random pod in Shop', 'random node'])(
  '%s names no pods',
  (text) => {
    expect(readPodChoice(text)).toBeUndefined();
  },
);
