import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { unlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { removeTree, removeTreeSync } from '../../../src/platform/system/files.ts';

const ways = Object.entries({ removeTree, removeTreeSync });

test.each(ways)('%s removes a folder in which a process is about to end', async (_name, remove) => {
  const folder = mkdtempSync(join(tmpdir(), 'threemaster-files-'));
  const cwd = join(folder, 'container');
  mkdirSync(cwd);
  const child = spawn(process.execPath, ['-e', 'console.log("on"); setTimeout(() => {}, 200)'], { cwd });
  await once(child.stdout, 'data');
  await remove(folder);
  expect(existsSync(folder)).toBe(false);
  await remove(folder);
});

test.each(ways)('%s removes a folder whose files another thread is removing', async (_name, remove) => {
  for (let round = 0; round < 10; round += 1) {
    const folder = mkdtempSync(join(tmpdir(), 'threemaster-files-'));
    const files = Array.from({ length: 100 }, (_, index) => join(folder, String(index)));
    for (const file of files) writeFileSync(file, '');
    const unlinked = Promise.allSettled(files.map((file) => unlink(file)));
    await remove(folder);
    await unlinked;
    expect(existsSync(folder)).toBe(false);
  }
});
