import { RE2JS } from 're2js';
import { expect, onTestFinished, test, vi } from 'vitest';
import { findMatches, goPattern, patternError } from '../../../src/kubernetes/api/go-pattern.ts';

test('compiled patterns are cached until many others evict them', () => {
  const compile = vi.spyOn(RE2JS, 'compile');
  onTestFinished(() => compile.mockRestore());
  const compilations = (pattern: string): number => compile.mock.calls.filter(([text]) => text === pattern).length;
  const [valid, invalid] = ['once-[0-9]', 'once-('];
  for (let round = 0; round < 3; round += 1) {
    expect(patternError(valid)).toBeUndefined();
    expect(findMatches(valid, 'once-1 once-2', 5)).toEqual(['once-1', 'once-2']);
    expect([goPattern(valid)?.test('once-1'), goPattern(valid)?.test('once-')]).toEqual([true, false]);
    expect(patternError(invalid)).toContain('missing closing )');
    expect([goPattern(invalid), findMatches(invalid, 'once-(', 5)]).toEqual([undefined, []]);
  }
  // The memory can have become full with the patterns of other tests, but only once.
  expect(compilations(valid) + compilations(invalid)).toBeLessThanOrEqual(3);
  const before = compilations(valid);
  for (let index = 0; index < 1_000; index += 1) goPattern(`other-${index}`);
  expect(goPattern(valid)?.test('once-1')).toBe(true);
  expect(compilations(valid)).toBe(before + 1);
});
