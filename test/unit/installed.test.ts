/** A missing program must not let CI pass by skipping its tests. */

import { basename, dirname } from 'node:path';
import { expect, test } from 'vitest';
import { findProgram } from '../installed.ts';
import { has } from '../needs.ts';

const PATH = dirname(process.execPath);

test('a program is found by its name and by its path', () => {
  expect(findProgram(basename(process.execPath), 'install it', { PATH, CI: 'true' })).toBe(process.execPath);
  expect(findProgram(process.execPath, 'install it', { CI: 'true' })).toBe(process.execPath);
});

test('a missing program skips its tests outside of CI', () => {
  expect(findProgram('no-such-program', 'install it', { PATH })).toBeNull();
});

test.runIf(has('linux'))('a missing program fails its tests in CI', () => {
  expect(() => findProgram('no-such-program', 'install it', { PATH, CI: 'true' })).toThrow(
    'no-such-program is missing, and with CI=true its tests are not skipped: run "install it"',
  );
});
