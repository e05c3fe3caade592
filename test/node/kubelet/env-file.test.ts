/** The syntax of files from which containers get variables. */
import { expect, test } from 'vitest';
import { valueInEnvFile } from '../../../src/node/kubelet/container/env-file.ts';

test.each<[string, string, string | null]>([
  ["A='1'\nB='2'\n", 'B', '2'],
  ["A='1'", 'B', null],
  ["# A='0'\n\n   A='1' # one", 'A', '1'],
  ["A='first\n\n# second $X' \nB='2'", 'A', 'first\n\n# second $X'],
  ["A='x\ny'\nB='2'", 'B', '2'],
  ["A=''\nB='2'", 'A', ''],
  ["A= # nothing\nB='2'", 'A', ''],
  ['A=\'a=b \\n "c"\'', 'A', 'a=b \\n "c"'],
  ["A='1'\r\nB='2'\r\n", 'B', '2'],
  ["A='1'\nwrong", 'A', '1'],
])('in %j, %s is %j', (text, name, value) => {
  expect(valueInEnvFile(text, name)).toEqual({ type: 'value', value });
});

test.each([
  ["A='0'\nwrong\nB='2'", "line 2: missing '='"],
  ["='1'", 'line 1: empty variable name'],
  ["A ='1'", "line 1: whitespace before '=' is not allowed"],
  ["\nA=1\nB='2'", 'line 2: value must be enclosed in single quotes'],
  ['A="1"', 'line 1: value must be enclosed in single quotes'],
  ["A= '1'", 'line 1: value must be enclosed in single quotes'],
  ["A='x\ny'#z", 'line 2: unexpected content after closing quote'],
  ["A='1''2'", 'line 1: unexpected content after closing quote'],
  ["A='0'\nB='1\n", 'line 2: unclosed single quote'],
])('%j is refused', (text, problem) => {
  const message = `invalid environment variable format at ${problem}`;
  expect(valueInEnvFile(text, 'B')).toEqual({ type: 'invalid', message });
});
