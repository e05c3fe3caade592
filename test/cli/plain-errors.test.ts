/** The messages of the command about errors that its user can correct. */

import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { CommandError } from '../../src/cli/command-error.ts';
import { versionProblem } from '../../src/cli/node-version.ts';
import { plainMessageOf } from '../../src/cli/plain-errors.ts';
import { has } from '../support/needs.ts';

const fileError = (code: string, path: string) =>
  Object.assign(new Error(`${code}: no`), { code, path, syscall: 'mkdir' });

test.each([
  [fileError('EACCES', '/home/me/.threemaster/a'), 'THREEMASTER_HOME'],
  [fileError('EROFS', join(tmpdir(), 'threemaster-a')), has('shell') ? 'set TMPDIR' : 'set TEMP'],
  [fileError('EACCES', '/data'), 'EACCES: no'],
  [new Error('balancer cannot listen: listen EADDRINUSE: address already in use 127.0.0.1:6443'), '--port'],
  [new Error('balancer cannot listen: listen EACCES: permission denied 127.0.0.1:443'), 'cannot be bound by this user'],
  [new Error('registry cannot listen: listen EADDRINUSE: address already in use 127.0.0.1:5000'), '--registry'],
  [new CommandError('no cluster a'), 'no cluster a'],
])('%s suggests a remedy', (error, want) => {
  expect(plainMessageOf(error, '/home/me/.threemaster')).toContain(want);
});

test('an internal error is shown with its stack', () => {
  expect(plainMessageOf(new TypeError('x is undefined'), '/home')).toBeNull();
});

test.each([
  ['8.17.0', 'threemaster needs Node.js 26 or later; this is 8.17.0'],
  ['25.9.0', 'threemaster needs Node.js 26 or later; this is 25.9.0'],
  ['26.0.0', null],
  ['27.1.0', null],
])('Node.js %s', (version, want) => {
  expect(versionProblem(version)).toBe(want);
});
