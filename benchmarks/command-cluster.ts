/** A cluster in its own process, started by `threemaster start --detach`, as users of the command have it. */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import type { Server } from './h2load.ts';

interface Kubeconfig {
  readonly users: readonly [{ readonly user: { readonly token: string } }];
}

const run = promisify(execFile);

/** Returns the command with a home folder of its own. */
async function newHome(root = '.') {
  const home = await mkdtemp(join(tmpdir(), 'threemaster-bench-'));
  const env = { ...process.env, THREEMASTER_HOME: home };
  const command = (line: string, more: readonly string[] = []) =>
    run(process.execPath, [join(root, 'dist/command.js'), ...line.split(' '), ...more], { env });
  const remove = async (): Promise<void> => {
    await command('prewarm off');
    await command('delete');
    await rm(home, { recursive: true, force: true });
  };
  return { env, command, remove };
}

/** Returns the time from the call of `threemaster start` until it prints that 3 masters and 3 nodes are ready. */
export async function commandStartMs(way: { readonly hasStandby: boolean }): Promise<number> {
  const { env, command, remove } = await newHome();
  if (way.hasStandby) await command('prewarm on');
  const words = ['dist/command.js', 'start'];
  const beganMs = performance.now();
  const child = spawn(process.execPath, words, { env, stdio: ['ignore', 'pipe', 'ignore'] });
  const closed = once(child, 'close');
  const isReady = await Promise.race([once(child.stdout, 'data').then(() => true), closed.then(() => false)]);
  const startMs = performance.now() - beganMs;
  if (!isReady) throw new Error(`threemaster start ended with exit code ${child.exitCode}`);
  await remove();
  await closed;
  return startMs;
}

/** `root` is the folder of a built release. */
export async function startByCommand(
  masters: number,
  nodes: number,
  flags: readonly string[] = [],
  root = '.',
): Promise<Server & AsyncDisposable> {
  const { command, remove } = await newHome(root);
  const { stdout } = await command(`start --masters ${masters} --nodes ${nodes} --detach --output json`, flags);
  const { url, pid, kubeconfig } = JSON.parse(stdout) as { url: string; pid: number; kubeconfig: string };
  const [{ user }] = (parse(await readFile(kubeconfig, 'utf8')) as Kubeconfig).users;
  return {
    url,
    token: user.token,
    pids: [pid],
    [Symbol.asyncDispose]: remove,
  };
}
