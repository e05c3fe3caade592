/** The thread of a kubelet runs the commands of fake containers in advance. So no word may block it for long. */
import { expect, test } from 'vitest';
import { dryRun } from '../../../../src/additions/shell/fake-containers/command.ts';
import { expandBraces } from '../../../../src/additions/shell/interpreter/braces.ts';

test.each([
  ['braces without an end', '{'.repeat(50_000)],
  ['braces within braces', `${'{'.repeat(25_000)}${'}'.repeat(25_000)}`],
  ['many long sequences', `{${Array.from({ length: 200 }, () => '{1..10000}').join(',')}}`],
  ['a long word for each of many numbers', `{1..10000}${'x'.repeat(100_000)}`],
])('refuses %s at once', (_name, text) => {
  expect(() => expandBraces([{ type: 'text', text, isQuoted: false }])).toThrow('argument list too long');
});

test('aborts a script with runaway expansion', () => {
  const script = 'x=aaaaaaaaaa; while true; do x=${x//a/aaaaaaaaaa}; done';
  expect(dryRun(['bash', '-c', script]).runMs).toBeUndefined();
});
