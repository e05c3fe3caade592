/** The replica that an API server uses when replicas are added and removed. */
import { expect, test } from 'vitest';
import type { MonotonicMs } from '../../../src/base/brand.ts';
import { ReplicaChoice } from '../../../src/control-plane/apiserver/objects/storage/replica-choice.ts';

const now = 1_000 as MonotonicMs;

test('keeps the state of remaining replicas and stops using a removed one', () => {
  const choice = new ReplicaChoice(['a', 'b']);
  choice.suspect('a', now);
  expect(choice.current(now)).toBe('b');
  choice.replace(['a', 'b', 'c']);
  expect([choice.current(now), choice.isTrusted('a', now), choice.isTrusted('c', now)]).toEqual(['b', false, true]);
  choice.replace(['a', 'c']);
  expect(choice.current(now)).toBe('c');
  expect(choice.paths).toEqual(['a', 'c']);
  choice.restore();
  expect(choice.current(now)).toBe('a');
});

test('infers from the latest replies whether the local replica leads', () => {
  const choice = new ReplicaChoice(['own', 'other']);
  expect(choice.isPreferredLeading).toBe(false);
  choice.noteLeader('own', true);
  choice.noteLeader('other', false);
  expect(choice.isPreferredLeading).toBe(true);
  choice.noteLeader('other', true);
  expect(choice.isPreferredLeading).toBe(false);
  choice.noteLeader('own', true);
  choice.noteLeader('own', false);
  expect(choice.isPreferredLeading).toBe(false);
});

test('forgets a leader that is unresponsive, has no quorum or was removed', () => {
  for (const lose of [
    (choice: ReplicaChoice) => choice.suspect('own', now),
    (choice: ReplicaChoice) => choice.observe('own', 'terminated'),
  ]) {
    const choice = new ReplicaChoice(['own', 'other']);
    choice.noteLeader('own', true);
    lose(choice);
    expect(choice.isPreferredLeading).toBe(false);
  }
});
