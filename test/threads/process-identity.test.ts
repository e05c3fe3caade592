/** A process gets a signal only if its start time shows that its id has not gone to another program. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { isProcessRunning, ownProcess, signalProcess } from '../../actors/cluster/folder/process-identity.ts';

afterEach(() => vi.restoreAllMocks());

test.for([...new Set([process.platform, 'darwin', 'win32'])])(
  'on %s, another program with the id is left alone',
  async (platform) => {
    const other = spawn(process.execPath, ['-e', 'process.stdin.pipe(process.stdout)']);
    onTestFinished(() => void other.kill());
    vi.spyOn(process, 'platform', 'get').mockReturnValue(platform as NodeJS.Platform);
    for (const started of [null, 'Thu Jan 1 00:00:00 1970']) {
      expect(signalProcess({ pid: other.pid as number, started }, 'SIGKILL')).toBe(false);
    }
    other.stdin.write('alive');
    expect(String(await once(other.stdout, 'data'))).toBe('alive');
  },
);

test.skipIf(process.platform === 'win32')('the start time proves a process, and exposes a reused id', async () => {
  const received = new Promise((resolve) => process.once('SIGCONT', resolve));
  expect(signalProcess(ownProcess(), 'SIGCONT')).toBe(true);
  expect(await received).toBe('SIGCONT');
  expect(isProcessRunning({ ...ownProcess(), started: 'earlier' })).toBe(false);
});
