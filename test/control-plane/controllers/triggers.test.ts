/** The changes for which a key is reconciled. */
import { expect, test } from 'vitest';
import { causeRevisionsMax } from '../../../src/control-plane/controllers/limits.ts';
import { Triggers } from '../../../src/control-plane/controllers/triggers.ts';

test('a reconcile gets the changes since the last one', () => {
  const triggers = new Triggers();
  for (const revision of [4, 5, 5]) triggers.note('a', revision);
  triggers.note('b', 6);
  expect(triggers.take('a')).toEqual({ revisions: [4, 5] });
  expect(triggers.take('a')).toEqual({ revisions: [] });
  expect(triggers.take('b')).toEqual({ revisions: [6] });
});

test('a long list of changes keeps the first ones and the last', () => {
  const triggers = new Triggers();
  for (let revision = 1; revision <= 100; revision += 1) triggers.note('a', revision);
  const { revisions } = triggers.take('a');
  expect(revisions).toHaveLength(causeRevisionsMax);
  expect([revisions[0], revisions[1], revisions.at(-1)]).toEqual([1, 2, 100]);
});

test('after a failure, the changes count again, with the error and those that came later', () => {
  const triggers = new Triggers();
  triggers.note('a', 1);
  const cause = triggers.take('a');
  triggers.note('a', 2);
  triggers.failed('a', cause, 'exceeded quota');
  expect(triggers.take('a')).toEqual({ revisions: [1, 2], failure: 'exceeded quota' });
});

test('a key that waits for a time keeps its changes until there is a new one', () => {
  const triggers = new Triggers();
  triggers.waits('a', { revisions: [1] });
  expect(triggers.take('a')).toEqual({ revisions: [1], hasWaited: true });
  triggers.waits('a', { revisions: [1] });
  triggers.note('a', 3);
  expect(triggers.take('a')).toEqual({ revisions: [3] });
});
