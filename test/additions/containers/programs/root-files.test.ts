/** The files that the cluster adds to a container stay in its root, whatever path its pod chooses. */

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { writeRootFiles } from '../../../../src/additions/containers/programs/root-files.ts';
import { has } from '../../../support/needs.ts';

let containers: string;
let root: string;

beforeEach(() => {
  containers = mkdtempSync(join(tmpdir(), 'threemaster-containers-'));
  root = join(containers, 'own');
  mkdirSync(join(root, 'etc'), { recursive: true });
  mkdirSync(join(containers, 'other'));
  writeFileSync(join(containers, 'other/file'), 'of another container');
});
afterEach(() => {
  expect(readFileSync(join(containers, 'other/file'), 'utf8')).toBe('of another container');
  expect(readdirSync(containers)).toEqual(['other', 'own']);
  rmSync(containers, { recursive: true });
});

test.each(['/..', '..', '/a/..', '/', '/./', '/etc/../..', ''])('%j is not a valid file', async (path) => {
  await expect(writeRootFiles(root, [{ path, text: 'x' }])).rejects.toThrow(`${JSON.stringify(path)} is not a file`);
  expect(readdirSync(root)).toEqual(['etc']);
});

test.runIf(has('symbolicLinks')).each([
  ['/etc/..//log/', 'log'],
  ['../../log', 'log'],
  ['/var/log', 'etc/log'],
  ['/up/log', 'log'],
])('%j is the file %s of the root', async (path, found) => {
  symlinkSync('/../etc', join(root, 'var'));
  symlinkSync('../..', join(root, 'up'));
  await writeRootFiles(root, [{ path, text: 'x' }]);
  expect(readFileSync(join(root, found), 'utf8')).toBe('x');
});
