/** The next member after failures, and after members were added or removed. */
import { expect, test } from 'vitest';
import { FailoverList } from '../../src/base/failover-list.ts';

test('uses each member until it fails, and wraps around after the last', () => {
  const list = new FailoverList(['a', 'b', 'c']);
  const asked = [list.current, list.current];
  for (let failures = 0; failures < 3; failures += 1) {
    list.next();
    asked.push(list.current);
  }
  expect(asked.join('')).toBe('aabca');
});

test('concurrent failures advance the list only once', () => {
  const list = new FailoverList(['a', 'b', 'c']);
  list.next('a');
  list.next('a');
  expect(list.current).toBe('b');
});

test('keeps the current member while it is listed, and then uses the preferred one', () => {
  const list = new FailoverList(['a', 'b']);
  list.next();
  list.replace(['c', 'a', 'b']);
  expect(list.current).toBe('b');
  list.replace(['c', 'a']);
  expect([list.current, list.preferred]).toEqual(['c', 'c']);
});

test('a caller can pass the current members with each request', () => {
  const list = new FailoverList<string>([]);
  expect(list.among([])).toBeUndefined();
  expect(list.among(['a', 'b'])).toBe('a');
  list.next();
  expect(list.among(['c', 'b'])).toBe('b');
  expect(list.among(['c', 'a'])).toBe('c');
});

test('a list may be empty for a time', () => {
  const list = new FailoverList<string>([]);
  expect(() => list.current).toThrow('nobody to ask');
  list.replace(['a', 'b']);
  list.select('b');
  list.replace([]);
  list.next();
  list.replace(['a', 'b']);
  expect(list.current).toBe('a');
  expect(() => list.select('c')).toThrow('not a member');
});
