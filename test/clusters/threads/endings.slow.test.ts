/**
 * Goal: a program that is ended by a signal leaves no folder, and can still handle signals itself. Method: programs in
 * separate processes, which are ended in the usual ways, with a temporary folder only for the test.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { has } from '../../support/needs.ts';

const start = `import { Cluster } from 'threemaster'; const cluster = await Cluster.start({ nodes: 0 });`;
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'threemaster-endings-'));
});

afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** Runs a program until it says that it is ready; then its cluster has its folder. */
async function run(program: string): Promise<ChildProcess> {
  const child = spawn(process.execPath, ['--input-type=module', '-e', `${program} console.log('ready');`], {
    env: { ...process.env, TMPDIR: folder, TEMP: folder },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  await once(createInterface({ input: child.stdout as NonNullable<typeof child.stdout> }), 'line');
  return child;
}

/** Leaves out the files with which processes on Windows prove who they are. */
function clusterFolders(): string[] {
  return readdirSync(folder).filter((name) => !name.startsWith('threemaster-process-'));
}

async function endOf(child: ChildProcess, signal: NodeJS.Signals): Promise<readonly [number | null, string | null]> {
  const ended = once(child, 'exit') as Promise<[number | null, string | null]>;
  child.kill(signal);
  return ended;
}

test.runIf(has('signals')).each<NodeJS.Signals>(['SIGINT', 'SIGTERM', 'SIGHUP'])(
  '%s terminates a program as usual and removes its folder',
  async (signal) => {
    const child = await run(start);
    expect(clusterFolders()).toHaveLength(1);
    expect(await endOf(child, signal)).toEqual([null, signal]);
    expect(clusterFolders()).toEqual([]);
  },
);

test.runIf(has('signals'))(
  'a program that installs a signal handler, before or after the start, controls its own exit',
  async () => {
    const handler = (code: number): string =>
      `process.once('SIGTERM', () => setTimeout(() => cluster.stop().then(() => process.exit(${code})), 50));`;
    expect(await endOf(await run(`${start} ${handler(3)}`), 'SIGTERM')).toEqual([3, null]);
    const [imported, started] = start.split('; ') as [string, string];
    expect(await endOf(await run(`${imported}; ${handler(4)} ${started}`), 'SIGTERM')).toEqual([4, null]);
    expect(clusterFolders()).toEqual([]);
  },
);

test('a program exits after its cluster stops, even with open watches', async () => {
  const child = await run(`${start} cluster.api.watch('pods').subscribe(); await cluster.stop();`);
  if (child.exitCode === null) await once(child, 'exit');
  expect(child.exitCode).toBe(0);
});

test('the next start removes only the leftovers of a killed program', async () => {
  const alive = await run(start);
  const [kept] = clusterFolders();
  expect(await endOf(await run(start), 'SIGKILL')).toEqual([null, 'SIGKILL']);
  expect(clusterFolders()).toHaveLength(2);
  const next = await run(start);
  expect(clusterFolders()).toHaveLength(2);
  expect(clusterFolders()).toContain(kept);
  await endOf(next, 'SIGTERM');
  await endOf(alive, 'SIGTERM');
  if (has('signals')) expect(clusterFolders()).toEqual([]);
});

test('clusters that start and stop at the same time leave no handler of signals', async () => {
  const handlers = (): number => process.listenerCount('SIGTERM');
  const before = handlers();
  const clusters = await Promise.all([Cluster.start({ nodes: 0 }), Cluster.start({ nodes: 0 })]);
  expect(handlers()).toBe(before + 1);
  await Promise.all(clusters.map((cluster) => cluster.stop()));
  expect(handlers()).toBe(before);
});
