import { expect, test } from 'vitest';
import { blocksOf, commandsOf, fileNameOf, recordedOutput, showsOutput } from '../../../scripts/manual/page.ts';

test('a block has its marks, its place and its file name', () => {
  const page = 'Text\n<!-- slow -->\n<!-- before: a: b -->\n```sh\nfalse # 1. fails\n```\n\n```ts\n// a.ts\n```\n';
  const [shell, file] = blocksOf(page);
  expect(Object.fromEntries(shell.marks)).toEqual({ slow: '', before: 'a: b' });
  expect(commandsOf(shell)).toBe('code=0; false || code=$?; test $code = 1\n');
  expect([fileNameOf(shell), fileNameOf(file), page.slice(file.offset)]).toEqual([undefined, 'a.ts', '// a.ts\n```\n']);
});

test.each([
  ['OK after 1.5 s\n(done)\n', true],
  ['OK after 1 s\n...\n', true],
  ['...\n(done)\n', true],
  ['OK after 1 s\n', false],
  ['VIOLATED after 12 s\n...\n', false],
])('%j shows the output: %s', (shown, isRight) => {
  const printed = 'OK   after 12 s\n(done)\n';
  expect([showsOutput(shown, printed), showsOutput(recordedOutput(shown, printed), printed)]).toEqual([isRight, true]);
});

test.each([
  ['another run', 'Faults: kill leader\n7  0.5 s  a > b  get\n8  0.6 s  b > a  reply\nFailed.\n', true],
  ['a renamed heading', 'Plan: kill leader\n7  0.5 s  a > b  get\nFailed.\n', false],
  ['another format of the trace', 'Faults: kill leader\n#7 at 500 ms: a > b get\nFailed.\n', false],
  ['another verdict', 'Faults: kill leader\n7  0.5 s  a > b  get\nPassed.\n', false],
])('an output with varying parts is compared with %s', (_, printed, isRight) => {
  const shown = 'Faults: drop client-1\n 12  0.1 s  c > d  put\nFailed.\n';
  expect(showsOutput(shown, printed, String.raw`(?<=^Faults: ).+|^\d+ [\d.]+ s .+`)).toBe(isRight);
});
