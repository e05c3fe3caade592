/**
 * A program replaces a folder of a volume by a link to the machine, again and again, while the volume is mounted and
 * given to a group. This needs root and runc's tools.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { NodeNamespaces, obstacleToContainers } from '../../actors/io/linux/node-namespaces.ts';
import { giveToGroup } from '../../actors/io/linux/volume-group.ts';
import { bindParts } from '../../actors/io/linux/volume-parts.ts';
import { ContainerPath } from '../../actors/system/container-path.ts';

/** The mounts create the folder, too, so each step can find something else than it expects. */
const swapping = `
const { mkdirSync, rmSync, symlinkSync, writeFileSync } = require('node:fs');
const [, volume, secret] = process.argv;
process.chdir(volume);
for (;;) {
  try {
    mkdirSync('s');
    writeFileSync('s/key', '');
    rmSync('s', { recursive: true });
    symlinkSync(secret, 's');
  } catch {}
  try {
    rmSync('s', { recursive: true });
  } catch {}
}`;

describe.skipIf(obstacleToContainers() !== null)('while a folder is replaced by a link', () => {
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
    program = spawn(process.execPath, ['-e', swapping, volume, secret], { stdio: 'inherit' });
  });
  afterEach(() => {
    program.kill('SIGKILL');
    node.close();
    rmSync(folder, { recursive: true, force: true });
  });

  test('no file of the machine is mounted', async () => {
    // While the program waits for a processor with the link in place, all mounts are refused.
    for (let attempt = 0, mounted = 0; attempt < 150 || mounted === 0; attempt += 1) {
      const mount = {
        containerPath: ContainerPath.of('/m'),
        source: volume,
        subPath: 's',
        isReadOnly: false,
        isInMemory: false,
      };
      const parts = join(folder, `parts-${attempt}`);
      const [bind] = await bindParts(node, parts, [mount]).catch(() => []);
      if (bind === undefined) continue;
      mounted += 1;
      expect(existsSync(join(node.pathOf(bind.source), 'machine'))).toBe(false);
    }
  });

  test('no file of the machine is given to a group', async () => {
    for (let attempt = 0; attempt < 5_000; attempt += 1) await giveToGroup(volume, 4_321, false, '').catch(() => {});
    expect(statSync(secret)).toMatchObject({ gid: 0, mode: 0o40755 });
    expect(statSync(join(secret, 'machine'))).toMatchObject({ gid: 0, mode: 0o100600 });
    expect(statSync(volume)).toMatchObject({ gid: 4_321 });
  });
});
