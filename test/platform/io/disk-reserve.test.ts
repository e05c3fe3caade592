/** The free space that a file system reports. */
import { existsSync, mkdtempSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { DiskReserve } from '../../../src/platform/io/disk/disk-reserve.ts';

test('a file system that does not count its space is not taken for a full one', async () => {
  // On Linux, /proc says that it has no blocks at all, as a ramfs and a tmpfs without a limit do. Other systems have no
  // such folder.
  const reserve = new DiskReserve('/proc', false, () => {});
  expect(await reserve.hasRoomFor(1_000)).toBe(true);
  reserve.close();
});

test('a reserve that is spent while it is written is written again', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'reserve-'));
  const file = join(folder, 'reserve');
  const reserve = new DiskReserve(folder, true, () => {});
  reserve.noteWrite();
  while (!existsSync(file)) await new Promise((resolve) => setImmediate(resolve));
  reserve.spend();
  const endMs = performance.now() + 5_000;
  while (!existsSync(file) && performance.now() < endMs) await sleep(50);
  expect(existsSync(file)).toBe(true);
  reserve.close();
  // The file can still be open.
  await rm(folder, { recursive: true, maxRetries: 20 });
});
