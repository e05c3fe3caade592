/** The image `redis` as its users deploy it: alone, with a replica and Sentinel, and as a cluster. */
import { describe, expect, test } from 'vitest';
import { installedRedis } from '../../support/installed-redis.ts';
import { modes } from './modes.ts';
import { command, deploy, runJob, session, store, until } from './store.mjs';

const quickSync = ['--repl-diskless-sync-delay', '0'];

describe.runIf(installedRedis !== null).for(modes)('Redis %s', ([, run]) => {
  test('takes a file from a ConfigMap, a password from a Secret, and redis-cli in a probe and a Job', () =>
    run(async (cluster) => {
      await cluster.apply([
        { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'login' }, stringData: { password: 'hunter-two' } },
      ]);
      const [host] = await deploy(cluster, {
        files: { 'redis.conf': 'maxmemory 3mb\ninclude /etc/redis/more.conf', 'more.conf': 'timeout 70' },
        env: [{ name: 'REDISCLI_AUTH', valueFrom: { secretKeyRef: { name: 'login', key: 'password' } } }],
        args: ['/etc/redis/redis.conf', '--requirepass', '$(REDISCLI_AUTH)'],
        readinessProbe: { exec: { command: ['sh', '-c', 'redis-cli -e set probed yes'] }, timeoutSeconds: 30 },
      });
      const send = session(host);
      await expect(send('GET', 'probed')).rejects.toThrow('NOAUTH');
      await send('AUTH', 'hunter-two');
      expect(await send('GET', 'probed')).toBe('yes');
      for (const [name, value] of Object.entries({ maxmemory: '3145728', timeout: '70', dir: '/data' }))
        expect(await send('CONFIG', 'GET', name)).toEqual([name, value]);
      await expect(send('CONFIG', 'REWRITE')).rejects.toThrow('Read-only file system');
      const login = ['-h', 'redis-0.redis', '-a', 'hunter-two', '--no-auth-warning'];
      expect(await runJob(cluster, 'add', ['redis-cli', ...login, 'rpush', 'list', 'a', 'b'])).toBe('2\n');
      send.close();
    }));

  test('has timers, blocking commands, scripts, large values, and children that save its data', () =>
    run(async (cluster) => {
      const [host] = await deploy(cluster, { args: ['--appendonly', 'yes'] });
      const send = session(host);
      await send('SET', 'brief', 'x', 'PX', 200);
      expect(await send('BLPOP', 'none', 0.3)).toBeNull();
      expect(await send('GET', 'brief')).toBeNull();
      expect(await send('EVAL', "return redis.call('INCRBY', KEYS[1], 7)", 1, 'sum')).toBe(7);
      await send('SET', 'large', 'x'.repeat(1_000_000));
      expect(await send('GET', 'large')).toHaveLength(1_000_000);
      for (const save of ['BGSAVE', 'BGREWRITEAOF']) {
        await send(save);
        await until(cluster, async () => !/(?:bgsave|rewrite)_in_progress:1/.test(await send('INFO', 'persistence')));
      }
      expect(await send('INFO', 'persistence')).toMatch(/rdb_last_bgsave_status:ok[^]*aof_last_bgrewrite_status:ok/);
      await send('INCR', 'sum');
      const { metadata } = await cluster.api.get('pod/redis-0');
      await cluster.api.delete('pod/redis-0');
      const sum = await until(cluster, async () => {
        const pod = await cluster.api.get('pod/redis-0');
        return pod.metadata.uid !== metadata.uid && pod.status.podIP && command(pod.status.podIP, 'GET', 'sum');
      });
      expect(sum).toBe('8');
    }));

  test('fails over to its replica with Sentinel', () =>
    run(
      async (cluster) => {
        const [master] = await deploy(cluster, { args: quickSync });
        await command(master, 'SET', 'early', '1');
        const [replica] = await deploy(cluster, { name: 'replica', args: ['--replicaof', 'redis-0.redis', '6379'] });
        await until(cluster, () => command(replica, 'GET', 'early'));
        const volumeMounts = [
          { name: 'data', mountPath: '/data' },
          { name: 'files', mountPath: '/etc/redis' },
        ];
        const [sentinel] = await deploy(cluster, {
          name: 'sentinel',
          files: {
            'sentinel.conf': `sentinel monitor main ${master} 6379 1\nsentinel down-after-milliseconds main 1500\n`,
          },
          pod: { initContainers: [{ name: 'copy', image: 'copy', volumeMounts }] },
          args: ['redis-sentinel', '/data/sentinel.conf'],
          readinessProbe: {
            exec: { command: ['redis-cli', '-p', '26379', 'ping'] },
            periodSeconds: 1,
            timeoutSeconds: 30,
          },
        });
        const ask = session(sentinel, 26_379);
        // Its INFO names its master.
        await until(cluster, async () => (await ask('SENTINEL', 'REPLICAS', 'main'))[0]?.includes('redis-0.redis'));
        await cluster.pause('pod/redis-0');
        await until(cluster, async () => (await ask('SENTINEL', 'GET-MASTER-ADDR-BY-NAME', 'main'))[0] === replica);
        expect(await command(replica, 'INCR', 'early')).toBe(2);
        await cluster.resume('pod/redis-0');
        ask.close();
      },
      { images: { copy: 'test/external/redis/copy-file.mjs' } },
    ));

  test('forms a cluster with redis-cli in a Job', () =>
    run(async (cluster) => {
      const hosts = await deploy(cluster, { replicas: 3, args: ['--cluster-enabled', 'yes'] });
      const nodes = hosts.map((host: string) => `${host}:6379`);
      const log = await runJob(cluster, 'create', ['redis-cli', '--cluster', 'create', ...nodes, '--cluster-yes']);
      expect(log).toContain('All 16384 slots covered');
      for (const host of hosts)
        await until(cluster, async () => (await command(host, 'CLUSTER', 'INFO')).includes('cluster_state:ok'));
      await expect(command(hosts[0], 'SET', 'foo', '1')).rejects.toThrow(`MOVED 12182 ${nodes[2]}`);
      expect(await command(hosts[2], 'SET', 'foo', '1')).toBe('OK');
    }));

  test('listens at both localhost and the address of its pod', () =>
    run(async (cluster) => {
      const env = [{ name: 'POD_IP', valueFrom: { fieldRef: { fieldPath: 'status.podIP' } } }];
      const [host] = await deploy(cluster, { env, args: ['--bind', '127.0.0.1', '$(POD_IP)'] });
      expect(await command(host, 'PING')).toBe('PONG');
    }));

  test('at localhost, serves only its own pod', () =>
    run(
      async (cluster) => {
        const objects = store({ args: ['--bind', '127.0.0.1', '--protected-mode', 'yes'] });
        const pinger = { name: 'pinger', image: 'pinger', env: [{ name: 'HOST', value: 'localhost' }] };
        objects.at(-1).spec.template.spec.containers.push(pinger);
        await cluster.apply(objects);
        const { status } = await cluster.waitFor('pod/redis-0', 'Ready');
        const logged = async () => /PONG|DENIED/.exec(await cluster.podLog('pod/redis-0', { container: 'pinger' }));
        expect((await until(cluster, logged))[0]).toBe('PONG');
        await expect(command(status.podIP, 'PING')).rejects.toThrow('ECONNREFUSED');
      },
      { images: { pinger: 'test/external/redis/pinger.mjs' } },
    ));

  test('in protected mode, serves only its own pod', () =>
    run(
      async (cluster) => {
        const pinger = (value: string) => ({ name: 'pinger', image: 'pinger', env: [{ name: 'HOST', value }] });
        const readinessProbe = {
          exec: { command: ['redis-cli', '-e', 'dbsize'] },
          periodSeconds: 1,
          timeoutSeconds: 30,
        };
        const objects = store({ args: ['--protected-mode', 'yes'], readinessProbe });
        objects.at(-1).spec.template.spec.containers.push(pinger('localhost'));
        const spec = { containers: [pinger('redis')] };
        await cluster.apply([...objects, { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'other' }, spec }]);
        await cluster.waitFor('pod/redis-0', 'Ready');
        const replyIn = (pod: string) =>
          until(cluster, async () => /PONG|DENIED/.exec(await cluster.podLog(pod, { container: 'pinger' }))?.[0]);
        expect([await replyIn('pod/redis-0'), await replyIn('pod/other')]).toEqual(['PONG', 'DENIED']);
      },
      { images: { pinger: 'test/external/redis/pinger.mjs' } },
    ));

  test('does not start Sentinel with a file that it cannot write', () =>
    run(async (cluster) => {
      const files = { 'sentinel.conf': 'port 26379\n' };
      await cluster.apply(store({ files, args: ['redis-sentinel', '/etc/redis/sentinel.conf'] }));
      const outcome = /is not writable: Read-only file system|Sentinel ID|not able to save/;
      const [found] = await until(cluster, async () => outcome.exec(await cluster.podLog('pod/redis-0')));
      expect(found).toContain('is not writable');
    }));

  test('refuses modules, and has no file of the machine', () =>
    run(async (cluster) => {
      await cluster.apply(store({ name: 'bloom', args: ['--loadmodule', '/modules/bloom.so'] }));
      await until(cluster, async () => (await cluster.podLog('pod/bloom-0')).includes('modules are not supported'));
      const [host] = await deploy(cluster, { args: ['--enable-protected-configs', 'yes'] });
      await expect(command(host, 'CONFIG', 'SET', 'dir', process.cwd())).rejects.toThrow('No such file');
    }));
});
