/** Printed commands work as typed. */
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { exportLine, inSequence, quoted } from '../../../src/base/shell-word.ts';
import { asTyped } from '../../../src/cli/typed-command.ts';
import { replayAdvice } from '../../../src/lab/engine/core/failure.ts';
import { userShell } from '../../../src/platform/system/user-shell.ts';
import { has } from '../../support/needs.ts';

test('the shell is the usual one of the system, unless a variable names another', () => {
  const found = [{}, { SHELL: '/usr/local/bin/pwsh' }, { MSYSTEM: 'MINGW64' }].map((each) => userShell(each));
  expect(found).toEqual([has('shell') ? 'sh' : 'powershell', 'powershell', 'sh']);
});

test.runIf(has('shell'))('sh reads a value as it is', () => {
  const value = "/Ana María/it's $HOME `id` \\";
  expect(String(execFileSync('sh', ['-c', `${exportLine({ A: value }, 'sh')}; printf %s "$A"`]))).toBe(value);
});

test.each([
  ['dist\\command.js', 'dist\\command.js'],
  ['--data-dir', '--data-dir'],
  ['C:\\Ana María\\$x', "'C:\\Ana María\\$x'"],
  ["it's Ana’s", "'it''s Ana’’s'"],
  ['a,b', "'a,b'"],
  ['1e3', "'1e3'"],
  ['@all', "'@all'"],
  ['--', "'--'"],
])('PowerShell gets %s as %s', (word, typed) => {
  expect(quoted(word, 'powershell')).toBe(typed);
});

test('lines for PowerShell', () => {
  expect(exportLine({ A: 'C:\\a b', B: '3' }, 'powershell')).toBe("$env:A = 'C:\\a b'; $env:B = '3'");
  const typed = (text: string): string => asTyped(text, () => 'node c.js', 'powershell');
  expect(typed(replayAdvice("Ann's run.json"))).toBe("Run it again: node c.js lab replay 'Ann''s run.json'");
  expect(typed(`try: ${inSequence('threemaster stop', 'threemaster start', 'powershell')}`)).toBe(
    'try: node c.js stop; if ($?) { node c.js start }',
  );
});
