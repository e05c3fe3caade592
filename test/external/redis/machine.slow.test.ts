/** What the image `redis` needs of the machine, and what it does to it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { linkPackages, temporaryProject } from '../../platform/io/user-modules/projects.ts';
import { installedRedis } from '../../support/installed-redis.ts';
import { has } from '../../support/needs.ts';
import { descendantsOf, isAlive, networkSocketsOf } from '../../support/server-leftovers.ts';
import { kubectlBinaries } from '../kubectl/binaries.ts';
import { Kubectl, printed } from '../kubectl/kubectl.ts';
import { oneNode, onThreads } from './modes.ts';
import { command, deploy, runJob, session, store, until } from './store.mjs';

function useVariables(variables: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
}

async function startError(image: string): Promise<string> {
  await using cluster = await Cluster.start({ ...oneNode, simulated: { seed: 1 } });
  await cluster.apply(store({ image }));
  return await cluster.waitFor('pod/redis-0', 'Ready', { timeoutMs: 5_000 }).then(() => 'ready', String);
}

test.for([
  ['redis:7', 'redis-server'],
  ['valkey/valkey:9', 'valkey-server'],
])('without its server, %s says in simulation how to get one', async ([image, program]) => {
  useVariables({ PATH: temporaryProject({}) });
  expect(await startError(image)).toContain(has('linux') ? `apt-get install ${program}` : 'needs Linux');
});

test('without a server, a pod on a thread gets the stand-in, and says so', () => {
  useVariables({ PATH: temporaryProject({}) });
  return onThreads(async (cluster) => {
    const readinessProbe = { exec: { command: ['redis-cli', 'set', 'probed', 'yes'] }, timeoutSeconds: 30 };
    await deploy(cluster, { image: 'redis:7', readinessProbe });
    expect(await cluster.podLog('pod/redis-0')).toContain(
      'this is a stand-in with few commands, because the image redis',
    );
  });
});

describe.runIf(installedRedis !== null)('with a server', () => {
  test('without a compiler, the error says how to get one', async () => {
    const folder = temporaryProject({});
    const name = basename(installedRedis.client).replace('cli', 'server');
    mkdirSync(join(folder, 'bin'));
    symlinkSync(join(dirname(installedRedis.client), name), join(folder, 'bin', name));
    useVariables({ PATH: join(folder, 'bin'), XDG_CACHE_HOME: folder });
    expect(await startError(installedRedis.image)).toMatch(/there is no cc.*apt-get install gcc/);
  });

  test('reads the data that the stand-in has written', () =>
    onThreads(async (cluster) => {
      const args = ['--appendonly', 'yes'];
      const [host] = await deploy(cluster, { image: 'threemaster/redis', args });
      await command(host, 'SET', 'kept', 'yes');
      await cluster.apply(store({ args }));
      const found = await until(cluster, async () => {
        const { status } = await cluster.api.get('pod/redis-0');
        return status.podIP && command(status.podIP, 'EVAL', "return redis.call('GET', 'kept')", 0);
      });
      expect(found).toBe('yes');
    }));

  test('a probe prints what the real client does', () =>
    onThreads(async (cluster) => {
      const readinessProbe = { tcpSocket: { port: 6_379 }, periodSeconds: 1 };
      const [host] = await deploy(cluster, { args: ['--requirepass', 'sesame'], readinessProbe });
      // Those of other tests stay zombies if their threads had no time to wait for them.
      const clients = () => descendantsOf(process.pid).filter(({ name }) => name.endsWith('-cli'));
      const earlier = clients();
      // Only the real client knows the option -n.
      const script = `cli() { redis-cli -h ${host} "$@"; }
        for login in '-a sesame' '--user default --pass sesame --no-auth-warning --raw' '-a wrong' '-p 1'; do
        test "$(cli $login ping 2>&1; echo $?)" = "$(cli -n 0 $login ping 2>&1; echo $?)" || echo "differs: $login"
        done; echo 'echo piped' | cli -a sesame 2> /dev/null; cli -a sesame ping 2> /dev/null`;
      expect(await runJob(cluster, 'compare', ['sh', '-c', script])).toBe('piped\nPONG\n');
      expect(clients()).toEqual(earlier);
    }));

  test.for(kubectlBinaries().slice(-1))('in protected mode on a thread, serves kubectl port-forward', (binary) =>
    onThreads(async (cluster) => {
      const [host] = await deploy(cluster, { args: ['--protected-mode', 'yes'] });
      using kubectl = new Kubectl(binary, cluster.kubeconfigPath);
      const child = kubectl.start('port-forward pod/redis-0 :6379');
      onTestFinished(() => void child.kill());
      const port = Number(/127\.0\.0\.1:(\d+)/.exec(await printed(child, 'Forwarding from 127'))?.[1]);
      const send = session('127.0.0.1', port);
      expect(await send('CLIENT', 'INFO').finally(send.close)).toContain(' addr=127.0.0.1:');
      await expect(command(host, 'PING')).rejects.toThrow(/DENIED|ECONNRESET/);
    }),
  );

  test('on a thread, a script takes real time, so that SCRIPT KILL can end it', () =>
    onThreads(async (cluster) => {
      const [host] = await deploy(cluster, { args: ['--busy-reply-threshold', '100'] });
      const send = session(host);
      const ended = command(host, 'EVAL', 'while true do end', 0).catch(String);
      await until(cluster, () => send('SCRIPT', 'KILL'));
      expect(await ended).toContain('Script killed');
    }));

  test.for([true, false])(
    'is not root, has no socket, and ends after a kill -9 of its test. Simulated: %s',
    async (isSimulated) => {
      const folder = temporaryProject({
        'test.mjs': `import { stress } from 'threemaster/lab';
        import { deploy, session } from '${new URL('store.mjs', import.meta.url)}';
        async function setup(cluster) {
          const send = session(...(await deploy(cluster, { args: ['--rdb-key-save-delay', '100000000'] })));
          await send('SET', 'slow', '1');
          await send('BGSAVE');
          console.log('saving');
          await send('EVAL', 'while true do end', 0);
        }
        const mode = ${isSimulated} ? { simulated: { seed: 1 } } : {};
        await stress({ masters: 1, nodes: 1, runtime: 'worker', ...mode, workloads: [{ run() {} }], setup });`,
      });
      linkPackages(folder, 'threemaster');
      const child = spawn(process.execPath, ['test.mjs'], { cwd: folder, env: { ...process.env, TMPDIR: folder } });
      onTestFinished(() => void child.kill('SIGKILL'));
      expect(String(await once(child.stdout, 'data'))).toBe('saving\n');
      const servers = descendantsOf(child.pid)
        .filter(({ name }) => name.endsWith('-server'))
        .map(({ pid }) => pid);
      expect(servers).toHaveLength(2);
      for (const pid of servers) expect(readFileSync(`/proc/${pid}/status`, 'utf8')).not.toMatch(/Uid:.*\b0\b/);
      expect(servers.flatMap(networkSocketsOf)).toEqual([]);
      child.kill('SIGKILL');
      await expect.poll(() => servers.filter(isAlive), { timeout: 8_000 }).toEqual([]);
    },
  );

  test('on a thread, a killed server is no zombie', () =>
    onThreads(async (cluster) => {
      const servers = () => descendantsOf(process.pid).filter(({ name }) => name.endsWith('-server'));
      const pods = { replicas: 3, readinessProbe: { tcpSocket: { port: 6_379 }, periodSeconds: 1 } };
      await deploy(cluster, pods);
      const killed = servers().flatMap(({ pid, isZombie }) => (isZombie ? [] : pid));
      expect(killed).toHaveLength(pods.replicas);
      for (const index of killed.keys()) await cluster.faults.run({ steps: [{ kill: `pod/redis-${index}` }] });
      await expect.poll(() => killed.filter(isAlive)).toEqual([]);
      // On a busy machine, a thread can be terminated before it has waited for its server.
      await expect.poll(() => servers().filter(({ pid }) => killed.includes(pid)).length).toBeLessThan(killed.length);
    }));

  test('ends with its cluster on threads', async () => {
    const servers = () =>
      descendantsOf(process.pid).filter(({ name, pid }) => name.endsWith('-server') && isAlive(pid));
    await onThreads(async (cluster) => {
      await deploy(cluster);
      expect(servers()).toHaveLength(1);
    });
    await expect.poll(servers).toEqual([]);
  });
});
