/** The turns of the requests on one connection. */
import { expect, test } from 'vitest';
import { RequestGate } from '../../../src/runtime/actor/request-gate.ts';

test('requests beyond the limit start in order as others end, unless they are cancelled', () => {
  const gate = new RequestGate(2);
  const started: number[] = [];
  const leaves = [0, 1, 2, 3, 4].map((index) => gate.enter(0, () => started.push(index)));
  for (const index of [2, 0, 0]) leaves[index]();
  expect(started).toEqual([0, 1, 3]);
});

test('large bodies wait for each other, and small ones pass them', () => {
  const gate = new RequestGate(10);
  const started: number[] = [];
  const leaves = [3e6, 3e6, 3e6, 10].map((bytes, index) => gate.enter(bytes, () => started.push(index)));
  expect(started).toEqual([0, 1, 3]);
  leaves[0]();
  expect(started).toEqual([0, 1, 3, 2]);
});
