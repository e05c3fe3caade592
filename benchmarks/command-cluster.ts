/** A cluster in its own process, started by `threemaster start --detach`, as users of the command have it. */
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parse } from 'yaml';

export interface CommandCluster extends AsyncDisposable {
  readonly url: string;
  readonly token: string;
  readonly pid: number;
}

interface Kubeconfig {
  readonly users: readonly [{ readonly user: { readonly token: string } }];
}

const run = promisify(execFile);

export async function startByCommand(
  masters: number,
  nodes: number,
  flags: readonly string[] = [],
): Promise<CommandCluster> {
  const home = await mkdtemp(join(tmpdir(), 'threemaster-bench-'));
  const env = { ...process.env, THREEMASTER_HOME: home };
  const command = (line: string, more: readonly string[] = []) =>
    run(process.execPath, ['dist/command.js', ...line.split(' '), ...more], { env });
  const { stdout } = await command(`start --masters ${masters} --nodes ${nodes} --detach --output json`, flags);
  const { url, pid, kubeconfig } = JSON.parse(stdout) as { url: string; pid: number; kubeconfig: string };
  const [{ user }] = (parse(await readFile(kubeconfig, 'utf8')) as Kubeconfig).users;
  return {
    url,
    token: user.token,
    pid,
    async [Symbol.asyncDispose]() {
      await command('delete');
      await rm(home, { recursive: true, force: true });
    },
  };
}
