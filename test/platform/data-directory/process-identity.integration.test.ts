/** A process gets a signal only if there is proof that its id has not gone to another program. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import {
  isProcessRunning,
  ownProcess,
  type ProcessIdentity,
  signalProcess,
  waitForEnd,
} from '../../../src/platform/data-directory/process-identity.ts';
import { removeTreeSync } from '../../../src/platform/system/files.ts';

const folder = mkdtempSync(join(tmpdir(), 'threemaster-identity-'));
const program = join(folder, 'hanging.cjs');

beforeAll(() => {
  const contents = `import { ownProcess } from './src/platform/data-directory/process-identity.ts';
    require('node:fs').writeSync(1, JSON.stringify(ownProcess()));
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0);`;
  buildSync({ stdin: { contents, resolveDir: process.cwd() }, bundle: true, platform: 'node', outfile: program });
});
afterAll(() => removeTreeSync(folder));

/** Starts a process that tells its identity, and then no longer reacts. */
async function hanging(): Promise<{ child: ChildProcess; identity: ProcessIdentity }> {
  const child = spawn(process.execPath, [program]);
  onTestFinished(() => void child.kill('SIGKILL'));
  return { child, identity: JSON.parse(String(await once(child.stdout, 'data'))) as ProcessIdentity };
}

test('a hung process is identified, killed and awaited', async () => {
  const { identity } = await hanging();
  expect(await waitForEnd(identity, 50)).toBe(false);
  expect(signalProcess(identity, 'SIGKILL')).toBe(true);
  expect(await waitForEnd(identity, 60_000)).toBe(true);
  expect(signalProcess(identity, 'SIGKILL')).toBe(false);
});

test('another process with the same PID is left alone', async () => {
  const { identity } = await hanging();
  for (const started of [null, 'Thu Jan 1 00:00:00 1970']) {
    expect(signalProcess({ pid: identity.pid, started }, 'SIGKILL')).toBe(false);
  }
  expect(isProcessRunning(identity)).toBe(true);
  expect(isProcessRunning({ ...identity, started: 'earlier' })).toBe(false);
});

test('the identity of the current process can be verified', () => {
  expect(ownProcess().started).not.toBeNull();
  expect(isProcessRunning(ownProcess())).toBe(true);
});
