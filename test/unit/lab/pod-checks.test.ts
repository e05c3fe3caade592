/** The checks that count pods find a pod too many, however soon it is deleted again. */
import { expect, test } from 'vitest';
import type { Pod } from '../../../src/kubernetes/kinds/pod/types.ts';
import { activeAtMost, type PodCheck, placedAtMost, usefulAtMost } from '../../../src/tools/lab/stress/pod-checks.ts';

type Change = readonly [name: string, state?: 'ending' | 'gone' | 'Failed' | 'Succeeded', group?: string];

/** The revisions count from 1. `group` is the name of the owner and of the node. */
function violationsOf(check: PodCheck, changes: readonly Change[]): readonly string[] {
  return changes.flatMap(([name, state, group = 'web'], index) => {
    const ending = state === 'ending' ? { deletionTimestamp: '2026-01-01T00:00:00Z' } : {};
    const metadata = { name, ownerReferences: [{ name: group }], ...ending };
    const phase = state === 'Failed' || state === 'Succeeded' ? state : 'Running';
    const object = { metadata, spec: { nodeName: group }, status: { phase } } as unknown as Pod;
    return check({ type: state === 'gone' ? 'delete' : 'put', object, revision: index + 1 }) ?? [];
  });
}

test('an owner may replace pods that end, but may have no more', () => {
  const allowed: readonly Change[] = [
    ['a'],
    ['b'],
    ['a', 'ending'],
    ['c'],
    ['b', 'Failed'],
    ['d'],
    ['e', undefined, 'db'],
  ];
  expect(violationsOf(activeAtMost(2), [...allowed, ['f'], ['f'], ['f', 'gone'], ['g']])).toEqual([
    'web got 3 pods instead of 2, the last one at revision 8',
    'web got 3 pods instead of 2, the last one at revision 11',
  ]);
});

test('a Job may replace a pod that has failed, but none that has succeeded', () => {
  expect(violationsOf(usefulAtMost(1), [['a'], ['a', 'Failed'], ['b'], ['b', 'Succeeded'], ['c']])).toEqual([
    'web got 2 running or succeeded pods instead of 1, the last one at revision 5',
  ]);
});

test('a pod needs its room on a node until it has ended or is gone', () => {
  const unbound: readonly Change[] = [
    ['x', undefined, ''],
    ['y', undefined, ''],
  ];
  const changes: readonly Change[] = [['a'], ['a', 'gone'], ['b'], ['b', 'Failed'], ['c'], ['c', 'ending'], ['d']];
  expect(violationsOf(placedAtMost(1), [...changes, ...unbound])).toEqual([
    'web got 2 pods instead of 1, the last one at revision 7',
  ]);
});
