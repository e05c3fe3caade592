/** A missing program must not let CI pass by skipping its tests. */

import { basename, dirname } from 'node:path';
import { expect, test } from 'vitest';
import { findProgram } from './installed.ts';

const PATH = dirname(process.execPath);

test('a program is found by its name and by its path', () => {
  expect(findProgram(basename(process.execPath), 'install it', { PATH, REQUIRE_PROGRAMS: 'yes' })).toBe(
    process.execPath,
  );
  expect(findProgram(process.execPath, 'install it', { REQUIRE_PROGRAMS: 'yes' })).toBe(process.execPath);
});

test('a missing program skips its tests, also on a hosted CI service', () => {
  expect(findProgram('no-such-program', 'install it', { PATH, CI: 'true' })).toBeNull();
});

test('a missing program fails its tests if programs are required', () => {
  expect(() => findProgram('no-such-program', 'install it', { PATH, REQUIRE_PROGRAMS: 'yes' })).toThrow(
    'no-such-program is missing, and with REQUIRE_PROGRAMS=yes its tests are not skipped: run "install it"',
  );
});
