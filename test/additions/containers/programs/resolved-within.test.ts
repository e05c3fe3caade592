/** Symbolic links that a container creates in a volume can only lead to that volume. */

import { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ProgramFolders } from '../../../../src/additions/containers/programs/folders.ts';
import { HostPaths } from '../../../../src/additions/containers/programs/host-paths.ts';
import { resolvedWithin } from '../../../../src/additions/containers/programs/resolved-within.ts';
import { ContainerPath } from '../../../../src/platform/system/container-path.ts';
import { has } from '../../../support/needs.ts';

let folder: string;
let volume: string;

beforeAll(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), 'threemaster-within-')));
  volume = join(folder, 'volume');
  mkdirSync(join(volume, 'a/b'), { recursive: true });
  mkdirSync(join(folder, 'volume-other'));
  writeFileSync(join(folder, 'secret'), 'of the machine');
  if (!has('symbolicLinks')) return;
  symlinkSync('a/b', join(volume, 'inside'));
  symlinkSync('..', join(volume, 'up'));
  symlinkSync('../volume-other', join(volume, 'beside'));
  symlinkSync('/etc', join(volume, 'absolute'));
  symlinkSync('../nothing', join(volume, 'nowhere'));
  symlinkSync('up', join(volume, 'a/twice'));
  symlinkSync('../up', join(volume, 'a/b/chain'));
});

afterAll(() => rmSync(folder, { recursive: true }));

test.runIf(has('symbolicLinks')).each([
  ['a/b', 'a/b'],
  ['inside', 'a/b'],
  ['inside/new/folder', 'a/b/new/folder'],
  ['', ''],
])('%j is %j', (path, expected) => {
  expect(resolvedWithin(volume, ContainerPath.of(path))).toBe(join(volume, expected));
});

test
  .runIf(has('symbolicLinks'))
  .each(['up', 'up/volume', 'beside', 'absolute', 'nowhere', 'nowhere/x', 'a/twice', 'inside/chain/secret'])(
  '%s is refused',
  (path) => {
    expect(resolvedWithin(volume, ContainerPath.of(path))).toBeNull();
  },
);

test.runIf(has('symbolicLinks'))(
  'a container cannot reach host files through subPath or its termination message file',
  async () => {
    const hostPaths = new HostPaths(join(folder, 'disk'), [{ source: volume, nodePath: volume }]);
    const folders = new ProgramFolders(join(folder, 'nodes', 'node-0'), join(folder, 'volumes'), hostPaths);
    await folders.setVolume('pod', 'v', { type: 'host', path: volume, hostPathType: '' });
    const mount = (subPath: string) => [{ volume: 'v', containerPath: '/w', subPath, isReadOnly: false }];
    await expect(folders.makeRoot('one', 'pod', mount('up'))).rejects.toThrow('subPath "up" leads out of its volume');
    await folders.makeRoot('two', 'pod', mount(''));
    expect(await folders.read('two', '/w/up/secret', 100)).toBe('');
    symlinkSync(join(folder, 'secret'), join(folders.root('two'), 'dev/termination-log'));
    expect(await folders.read('two', '/dev/termination-log', 100)).toBe('');
    folders.close();
  },
);
