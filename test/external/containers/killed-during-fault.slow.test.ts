/** A cluster that is killed during its faults leaves no paused process and no packet rule. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { CommandLine, type Started } from '../../support/command.ts';
import { kubectlBinaries } from '../kubectl/binaries.ts';
import { containerBlocker } from './container-blocker.ts';
import { busybox, ImageRoot } from './debian-images.ts';

const binary = kubectlBinaries().at(-1);
/** No other process sleeps this long. */
const seconds = String(1_000_000 + process.pid);

/** Returns the state of each process of the pods, such as S for sleeping and T for stopped. */
function states(): string[] {
  const read = (pid: string, file: string): string => readFileSync(`/proc/${pid}/${file}`, 'utf8');
  return readdirSync('/proc').flatMap((pid) => {
    try {
      return read(pid, 'cmdline').endsWith(`sleep\0${seconds}\0`) ? (/\) (\w)/.exec(read(pid, 'stat'))?.[1] ?? []) : [];
    } catch {
      return [];
    }
  });
}

const ruleset = (): string => execFileSync('nft', ['list', 'ruleset'], { encoding: 'utf8' });

test.runIf(binary !== undefined && busybox !== undefined && containerBlocker() === null)(
  'kill -9 of the cluster during a pause and a partition leaves nothing behind',
  async () => {
    await using cli = new CommandLine();
    using root = new ImageRoot();
    const { pid, kubeconfig } = await cli.json<Started>('start --detach --masters 1 --nodes 1 --registry');
    const { image } = await cli.json<{ image: string }>(`push busybox:v1 ${root.folder}`);
    const kubectl = (...args: string[]) =>
      execFileSync(binary?.path ?? '', ['--kubeconfig', kubeconfig, ...args], { encoding: 'utf8' });
    for (const runtimeClassName of ['containers', 'process']) {
      const overrides = JSON.stringify({ spec: { runtimeClassName, tolerations: [{ operator: 'Exists' }] } });
      kubectl(
        'run',
        runtimeClassName,
        `--image=${image}`,
        `--overrides=${overrides}`,
        '--command',
        '--',
        'sleep',
        seconds,
      );
    }
    kubectl('wait', 'pod', '--all', '--for=condition=Ready', '--timeout=100s');
    const range = kubectl('get', 'node/node-0', '--output=jsonpath={.spec.podCIDR}');
    expect((await cli.run('partition node-0')).stderr).toMatch(
      /misses pod\/process, because .*: use the runtime worker/,
    );
    expect(await cli.run('pause pod/containers')).toMatchObject({ code: 0 });
    expect(await cli.run('pause node-0')).toMatchObject({ code: 0 });
    await expect.poll(states).toEqual(['T', 'T']);
    expect(ruleset()).toContain(range);

    process.kill(pid, 'SIGKILL');
    await expect.poll(states).toEqual([]);
    await expect.poll(ruleset).not.toContain(range);
  },
);
