/** How the options of a start change the saved nodes. A node is written as its number, and its group if it has one. */
import { expect, test } from 'vitest';
import { type NodeList, nodesForStart, withNewNode } from '../../src/cluster/topology/core/node-list.ts';

const numbers = { first: 0, end: 1_000 };

function listOf(text: string, next: number, count?: number): NodeList {
  const nodes = text.split(' ').map((word) => {
    const [index, group] = word.split(':');
    return { index: Number(index), ...(group === undefined ? {} : { group }) };
  });
  return { nodes, next, ...(count === undefined ? {} : { count }) };
}

test.for<readonly [string, NodeList, number | undefined, NodeList]>([
  ['no count keeps the nodes', listOf('1 2 3', 4, 2), undefined, listOf('1 2 3', 4, 2)],
  ['the same count keeps the nodes', listOf('1 2 3', 4, 2), 2, listOf('1 2 3', 4, 2)],
  ['a larger count skips removed names', listOf('1', 3, 2), 3, listOf('1 3 4', 5, 3)],
  ['a smaller count drops the newest, and frees their names', listOf('0 1 2', 3, 3), 1, listOf('0', 1, 1)],
  ['groups do not count', listOf('0 1:spot', 2, 1), 2, listOf('0 1:spot 2', 3, 2)],
  ['a group is cut to its maximum', listOf('0:spot 1:spot 2:spot 3', 4, 1), 1, listOf('0:spot 1:spot 3', 4, 1)],
  ['a group that is gone loses its nodes', listOf('0:old 1', 2, 1), 1, listOf('1', 2, 1)],
])('%s', ([, saved, count, expected]) => {
  expect(nodesForStart(saved, numbers, { count, groups: [{ name: 'spot', max: 2 }] })).toEqual(expected);
});

test('a machine that has used all its numbers takes a free one, and none of the next machine', () => {
  expect(withNewNode(listOf('0 999', 1_000), numbers)).toEqual(listOf('0 999 1', 1_000));
});
