/** Only one process at a time can use a folder, also between containers, which cannot see each other's processes. */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { lockFolder } from '../../../src/platform/data-directory/process-lock.ts';
import { has } from '../../support/needs.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lock-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function writeLock(changes: object): void {
  const path = join(folder, 'lock');
  const written = existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as object) : {};
  writeFileSync(path, JSON.stringify({ ...written, ...changes }));
}

async function outcome(): Promise<string> {
  const locked = await lockFolder(folder);
  if (locked.type === 'taken') return `${locked.holder}; ${locked.remedy}`;
  await locked.lock.release();
  return 'locked';
}

test('a folder is locked until it is released, also for the process that has it', async () => {
  const first = await lockFolder(folder);
  expect(await outcome()).toBe(`process ${process.pid}; stop that one first`);
  if (first.type === 'locked') await first.lock.release();
  expect(await outcome()).toBe('locked');
});

test('a lock holds although its process cannot be seen', async () => {
  const first = await lockFolder(folder);
  // A container sees its own processes only, and this one has a number that none of them has.
  writeLock({ pid: 4_000_000, namespace: 'pid:[1]' });
  expect(await outcome()).toBe(`process 4000000${has('linux') ? ' of another container' : ''}; stop that one first`);
  rmSync(join(folder, 'lock'));
  expect(await outcome()).toBe('another process; stop that one first');
  if (first.type === 'locked') await first.lock.release();
});

test.runIf(has('linux'))('the lock of a killed process is free', async () => {
  const holder: ChildProcess = spawn('flock', [join(folder, 'lock.held'), 'sh', '-c', 'echo locked; exec sleep 100'], {
    stdio: ['ignore', 'pipe', 'inherit'],
    detached: true,
  });
  await once(holder.stdout as NodeJS.ReadableStream, 'data');
  expect(await outcome()).toBe('another process; stop that one first');
  process.kill(-(holder.pid as number), 'SIGKILL');
  await once(holder, 'close');
  writeLock({ pid: 1, nonce: 'of the killed one', started: null, namespace: 'pid:[1]', isHeld: true });
  expect(await outcome()).toBe('locked');
});

test.runIf(has('linux'))('without locks of the kernel, a process of another container counts as running', async () => {
  const unsupported = async () => ({ type: 'unsupported' }) as const;
  expect((await lockFolder(folder, unsupported)).type).toBe('locked');
  writeLock({ pid: 4_000_000, namespace: 'pid:[1]' });
  expect(await lockFolder(folder, unsupported)).toEqual({
    type: 'taken',
    holder: 'process 4000000 of another container',
    remedy: `stop that one first, or remove ${join(folder, 'lock')} if it has ended`,
  });
  writeLock({ namespace: null });
  expect((await lockFolder(folder, unsupported)).type).toBe('locked');
});
