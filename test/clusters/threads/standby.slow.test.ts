/** `threemaster prewarm on`: a start in a process that has waited behaves as any other start. */
import { type ChildProcess, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import type { Readable } from 'node:stream';
import { expect, test, vi } from 'vitest';
import type { StandbySummary } from '../../../src/cli/standby/core/standby-command.ts';
import { isProcessRunning } from '../../../src/platform/data-directory/process-identity.ts';
import { CommandLine, type Started } from '../../support/command.ts';
import { withSecondRuns } from '../../support/second-runs.ts';

const program = `${process.execPath} ${resolve('dist/command.js')}`;
const small = '--masters 1 --nodes 0';

class StandbyLine extends CommandLine {
  readonly home = join(this.folder, 'home');

  /** Resolves with the id of the waiting process when it is ready. */
  async switchOn(): Promise<number> {
    const { processes } = await this.json<StandbySummary>('prewarm on');
    expect(processes).toMatchObject([{ purpose: 'start', state: 'ready' }]);
    return processes[0]?.pid ?? 0;
  }

  /** Starts a cluster in the foreground. */
  async foreground(): Promise<{ readonly command: ChildProcess; readonly pid: number }> {
    const command = this.begin(`start ${small} --output json`, 'pipe');
    const [line] = await once(command.stdout as Readable, 'data');
    return { command, pid: (JSON.parse(String(line)) as Started).pid };
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    await this.run('prewarm off');
    await super[Symbol.asyncDispose]();
  }
}

const isRunning = (pid: number): boolean => isProcessRunning({ pid, started: null });
const isSuspended = (pid: number): boolean => readFileSync(`/proc/${pid}/stat`, 'utf8').includes(') T ');

test('a standby process runs a detached cluster as if the CLI had started it, and is replaced', async () => {
  await using line = new StandbyLine();
  const waiting = await line.switchOn();
  expect(statSync(join(line.home, '.standby')).mode & 0o777).toBe(0o700);
  expect(await line.run('start --mastrs 3')).toMatchObject({ code: 2, stderr: expect.stringContaining('--mastrs') });
  const { stdout, stderr } = await line.type(
    `cd ${line.folder} && THREEMASTER_TOKEN=from-the-shell ${program} start --detach --data-dir data -o json`,
  );
  expect(stderr).toBe('starting cluster default: 3 masters, 3 nodes\n');
  const { pid, kubeconfig } = JSON.parse(stdout) as Started;
  expect(pid).toBe(waiting);
  expect(existsSync(join(line.folder, 'data', 'cluster.json'))).toBe(true);
  expect(readFileSync(kubeconfig, 'utf8')).toContain('from-the-shell');
  const nodes = execFileSync('kubectl', ['--kubeconfig', kubeconfig, 'get', 'nodes', '-o', 'name']);
  expect(String(nodes)).toBe('node/node-0\nnode/node-1\nnode/node-2\n');
  expect((await line.run('logs')).stdout).toContain('master-0');
  const look = async () => (await line.json<StandbySummary>('prewarm')).processes[0]?.pid;
  const successor = await vi.waitUntil(look, { timeout: 60_000, interval: 300 });
  expect((await line.run('prewarm off')).stdout).toBe('prewarm is off\nno standby process is running\n');
  expect([isRunning(successor), isRunning(pid)]).toEqual([false, true]);
});

test('a cluster in the foreground is suspended and ends together with its command', async () => {
  await using line = new StandbyLine();
  const waiting = await line.switchOn();
  const first = await line.foreground();
  expect(first.pid).toBe(waiting);
  first.command.kill('SIGINT');
  expect(await once(first.command, 'exit')).toEqual([0, null]);
  expect(await line.json('list')).toMatchObject({ clusters: [{ state: 'stopped' }] });

  const successor = await line.switchOn();
  // A process group of its own, as a shell makes it. Otherwise Linux can ignore SIGTSTP.
  const shell = line.type(`exec bash -c 'set -m; ${program} start & echo $! >${line.folder}/pid; wait -f $!'`);
  await expect.poll(() => line.json('list')).toMatchObject({ clusters: [{ state: 'running', pid: successor }] });
  const command = Number(readFileSync(join(line.folder, 'pid'), 'utf8'));
  process.kill(command, 'SIGTSTP');
  await expect.poll(() => [command, successor].map(isSuspended)).toEqual([true, true]);
  process.kill(command, 'SIGKILL');
  await shell;
  await expect.poll(() => line.json('list')).toMatchObject({ clusters: [{ state: 'crashed' }] });
});

test('a command ends as the process of its cluster does, and reports a failed start', async () => {
  await using line = new StandbyLine();
  const first = await line.switchOn();
  expect(await line.run('start --detach --stages /missing.yaml')).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/^threemaster: cannot read the --stages file/m),
  });
  await expect.poll(() => isRunning(first)).toBe(false);
  const second = await line.switchOn();
  const { command, pid } = await line.foreground();
  expect(pid).toBe(second);
  process.kill(pid, 'SIGKILL');
  expect(await once(command, 'exit')).toEqual([null, 'SIGKILL']);
});

test('a detached cluster continues if nobody reads the output of its command', async () => {
  await using line = new StandbyLine();
  const pid = await line.switchOn();
  await line.type(`${program} start --detach ${small} | true`);
  expect(await line.json('status')).toMatchObject({ ready: true, pid });
});

test('two concurrent commands each get their own process', async () => {
  await using line = new StandbyLine();
  const waiting = await line.switchOn();
  const both = await Promise.all(
    ['a', 'b'].map((name) => line.json<Started>(`start --detach --name ${name} ${small}`)),
  );
  expect(both.filter(({ pid }) => pid === waiting).length).toBeLessThan(2);
  expect(both.map(({ pid }) => isRunning(pid))).toEqual([true, true]);
});

test.each(
  withSecondRuns([
    ['stopped', (pid: number) => `kill -STOP ${pid};`],
    ['killed', (pid: number) => `kill -KILL ${pid};`],
    ['different', () => 'umask 0072;'],
  ]),
)('a start does without a waiting process that is %s, and that process ends', async (_state, prepare) => {
  await using line = new StandbyLine();
  const waiting = await line.switchOn();
  const { stdout, stderr } = await line.type(`${prepare(waiting)} ${program} start --detach ${small} -o json`);
  expect(stderr).toBe('starting cluster default: 1 master, 0 nodes\n');
  expect((JSON.parse(stdout) as Started).pid).not.toBe(waiting);
  await expect.poll(() => isRunning(waiting)).toBe(false);
});

test('a waiting process ends when its home is removed', async () => {
  await using line = new StandbyLine();
  const waiting = await line.switchOn();
  // The process removes its own files meanwhile, after which rmSync silently leaves the rest.
  await rm(line.home, { recursive: true });
  await expect.poll(() => isRunning(waiting)).toBe(false);
  expect(existsSync(line.home)).toBe(false);
});
