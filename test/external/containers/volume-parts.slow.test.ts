/**
 * A program replaces a folder of a volume by a link to the machine, again and again, while the volume is mounted and
 * given to a group. This needs root and runc's tools.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { blockerOfContainers, NodeNamespaces } from '../../../src/additions/containers/linux/node-namespaces.ts';
import { giveToGroup } from '../../../src/additions/containers/linux/volume-group.ts';
import { bindParts } from '../../../src/additions/containers/linux/volume-parts.ts';
import { ContainerPath } from '../../../src/platform/system/container-path.ts';

/**
 * The folder is moved away, not removed: Linux cannot mount a removed folder. The mounts create a missing folder, so
 * each step can find something else than it expects.
 */
const swapping = `
const { mkdirSync, renameSync, rmdirSync, symlinkSync, writeSync } = require('node:fs');
const [, volume, secret] = process.argv;
process.chdir(volume);
mkdirSync('folder');
symlinkSync(secret, 'link');
writeSync(1, 'ready');
for (;;) {
  for (const name of ['folder', 'link']) {
    try {
      renameSync(name, 's');
      renameSync('s', name);
    } catch {
      rmdirSync('s');
    }
  }
}`;

describe.skipIf(blockerOfContainers() !== null)('while a folder is replaced by a link', () => {
  let folder: string;
  let secret: string;
  let volume: string;
  let program: ChildProcess;
  let node: NodeNamespaces;

  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'threemaster-swap-'));
    [secret, volume] = ['secret', 'volume'].map((name) => join(folder, name)) as [string, string];
    for (const path of [secret, volume]) mkdirSync(path);
    writeFileSync(join(secret, 'machine'), '', { mode: 0o600 });
    node = await NodeNamespaces.create();
    program = spawn(process.execPath, ['-e', swapping, volume, secret], { stdio: ['ignore', 'pipe', 'inherit'] });
    await once(program.stdout, 'data');
  });
  afterEach(async () => {
    if (program.kill('SIGKILL')) await once(program, 'exit');
    node.close();
    rmSync(folder, { recursive: true, force: true });
  });

  test('no host file is mounted', async () => {
    const mount = {
      containerPath: ContainerPath.of('/m'),
      source: volume,
      subPath: 's',
      isReadOnly: false,
      isInMemory: false,
    };
    const bindOnce = () => bindParts(node, mkdtempSync(join(folder, 'parts-')), [mount]);
    for (let mounted = 0; mounted < 50; mounted += 1) {
      // A mount that finds the link is refused.
      const [bind] = await vi.waitFor(bindOnce, { interval: 1, timeout: 20_000 });
      expect(existsSync(join(node.pathOf(bind.source), 'machine'))).toBe(false);
    }
    expect(program.exitCode).toBeNull();
  });

  test('no host file changes its group', async () => {
    for (let attempt = 0; attempt < 5_000; attempt += 1) await giveToGroup(volume, 4_321, false, '').catch(() => {});
    expect(statSync(secret)).toMatchObject({ gid: 0, mode: 0o40755 });
    expect(statSync(join(secret, 'machine'))).toMatchObject({ gid: 0, mode: 0o100600 });
    expect(statSync(volume)).toMatchObject({ gid: 4_321 });
  });
});
