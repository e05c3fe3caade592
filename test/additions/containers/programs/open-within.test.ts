/** Files are opened below a folder whose links a container has made, and that it can change at the same time. */

import { execFileSync } from 'node:child_process';
import {
  closeSync,
  fstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { openFoldersMax } from '../../../../src/additions/containers/programs/limits.ts';
import {
  type OpenOptions,
  openWithin,
  pathOfOpen,
  readEndWithin,
} from '../../../../src/additions/containers/programs/open-within.ts';
import { has } from '../../../support/needs.ts';

let folder: string;
let volume: string;

beforeAll(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), 'threemaster-open-')));
  volume = join(folder, 'volume');
  mkdirSync(join(volume, 'a/b'), { recursive: true });
  mkdirSync(join(folder, 'volume-other'));
  writeFileSync(join(folder, 'secret'), 'of the machine');
  writeFileSync(join(volume, 'a/b/file'), 'of the volume');
  const links = {
    inside: 'a/b',
    up: '..',
    beside: '../volume-other',
    absolute: '/etc',
    'of-machine': join(folder, 'secret'),
    'whole-path': join(volume, 'a/b'),
    'a/twice': '../up/secret',
    'a/back': '../a/b/file',
    'a/root': '/a/b/file',
    loop: 'loop',
  };
  if (!has('symbolicLinks')) return;
  for (const [name, target] of Object.entries(links)) symlinkSync(target, join(volume, name));
});

afterAll(() => rmSync(folder, { recursive: true }));

/** Returns the real path of what is opened. */
function opened(path: string, options: OpenOptions = {}): string | null {
  const file = openWithin(volume, path, options);
  if (file === null) return null;
  const real = realpathSync(pathOfOpen(file));
  closeSync(file);
  return real;
}

describe.runIf(has('linux'))('on Linux', () => {
  test.each([
    ['', ''],
    ['a/b', 'a/b'],
    ['inside/file', 'a/b/file'],
    ['whole-path/file', 'a/b/file'],
    ['a/back', 'a/b/file'],
  ])('%j is %j', (path, expected) => {
    expect(opened(path)).toBe(join(volume, expected));
  });

  test.each(['up', 'up/volume', 'beside', 'absolute', 'of-machine', 'a/twice', 'a/root', 'loop', 'none', 'a/b/file/x'])(
    '%s is refused',
    (path) => {
      const before = readdirSync('/proc/self/fd').length;
      expect(opened(path)).toBeNull();
      expect(readdirSync('/proc/self/fd')).toHaveLength(before);
    },
  );

  test('absolute links of an image begin at its root, and none leads above it', () => {
    expect(opened('a/root', { isRoot: true })).toBe(join(volume, 'a/b/file'));
    expect(opened('up/a/b', { isRoot: true })).toBe(join(volume, 'a/b'));
    expect(opened('absolute', { isRoot: true })).toBeNull();
  });

  test('missing folders are created like the volume, but not through a link that leads out', () => {
    expect(opened('inside/new/deep', { makes: true })).toBe(join(volume, 'a/b/new/deep'));
    expect(statSync(join(volume, 'a/b/new')).mode).toBe(statSync(volume).mode);
    expect(opened('beside/new', { makes: true })).toBeNull();
    expect(readdirSync(join(folder, 'volume-other'))).toEqual([]);
  });

  test('an opened folder stays the same, even if its name leads elsewhere later', () => {
    mkdirSync(join(volume, 'swapped'));
    const file = openWithin(volume, 'swapped') ?? 0;
    rmSync(join(volume, 'swapped'), { recursive: true });
    symlinkSync(join(folder, 'volume-other'), join(volume, 'swapped'));
    expect(fstatSync(file).ino).not.toBe(statSync(join(folder, 'volume-other')).ino);
    expect(opened('swapped')).toBeNull();
    closeSync(file);
  });

  test('a path with too many folders is refused', () => {
    expect(opened('d/'.repeat(openFoldersMax + 1), { makes: true })).toBeNull();
  });

  test('a pipe is not read, because that could take forever', () => {
    execFileSync('mkfifo', [join(volume, 'pipe')]);
    expect(readEndWithin(volume, 'pipe', 10)).toBeNull();
  });
});

test('only the end of a large file is read', () => {
  writeFileSync(join(volume, 'large'), `${'x'.repeat(1_000_000)}the end`);
  expect(readEndWithin(volume, 'large', 7)).toEqual({ text: 'the end', sizeBytes: 1_000_007 });
  expect(readEndWithin(volume, 'a/b/file', 100)?.text).toBe(readFileSync(join(volume, 'a/b/file'), 'utf8'));
  expect(readEndWithin(volume, 'of-machine', 100)).toBeNull();
  expect(readEndWithin(volume, 'a', 100)).toBeNull();
});
