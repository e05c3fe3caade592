/** Clusters whose data are in a real etcd, also while members of the etcd fail, and what they refuse. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Cluster, type ClusterOptions, textOf } from '../../../src/index.ts';
import { restoreSnapshot } from '../../../src/platform/recovery/restore-snapshot.ts';
import { EtcdServers, hasEtcd } from './etcd-servers.ts';

const configMap = (name: string): object => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } });

describe.skipIf(!hasEtcd)('a cluster on an etcd of three members', () => {
  let etcd: EtcdServers;
  let cluster: Cluster;

  beforeAll(async () => {
    etcd = await EtcdServers.start(3);
    cluster = await Cluster.start({ masters: 3, nodes: 1, etcd: { endpoints: etcd.endpoints } });
  });

  afterAll(async () => {
    await cluster?.stop();
    await etcd?.[Symbol.asyncDispose]();
  });

  test('runs pods, and stores objects under the keys of kube-apiserver', async () => {
    await cluster.api.create({
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: 'web' },
      spec: {
        replicas: 2,
        selector: { matchLabels: { app: 'web' } },
        template: { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'web', image: 'web' }] } },
      },
    });
    await cluster.waitFor('deployment/web', 'Available');
    const keys = (await etcd.ctl('get', '/registry', '--prefix', '--keys-only')).split('\n');
    for (const key of [
      '/registry/deployments/default/web',
      '/registry/minions/node-0',
      '/registry/services/specs/default/kubernetes',
    ]) {
      expect(keys).toContain(key);
    }
    expect(await etcd.ctl('get', '/registry/namespaces/default', '--print-value-only')).toMatch(
      /^\{"kind":"Namespace","apiVersion":"v1","metadata":\{/,
    );
  });

  test('shows a read after a write of another program, which the watches do not see', async () => {
    await etcd.ctl('put', '/other', 'x');
    await cluster.api.create(configMap('after'));
    await etcd.ctl('put', '/other', 'y');
    const names = (await cluster.api.list('configmaps')).map(({ metadata }) => metadata.name);
    expect(names).toContain('after');
  });

  test('loses no acknowledged write while members are killed and paused', async () => {
    const written: string[] = [];
    const end = new AbortController();
    const write = async (writer: number): Promise<void> => {
      for (let number = 0; !end.signal.aborted; number += 1) {
        const name = `w-${writer}-${number}`;
        await cluster.api.create(configMap(name)).then(
          () => written.push(name),
          // The outcome of this write is unknown.
          () => {},
        );
      }
    };
    const more = async (count: number): Promise<void> => {
      const aim = written.length + count;
      await expect.poll(() => written.length, { timeout: 60_000 }).toBeGreaterThan(aim);
    };
    const seen = new Set<string>();
    const watch = cluster.api.watch('configmaps').subscribe(({ object }) => seen.add(object.metadata.name ?? ''));
    const writers = [0, 1, 2, 3].map(write);
    await more(20);
    const leader = await etcd.leader();
    await etcd.kill(leader);
    await more(20);
    etcd.run(leader);
    await etcd.ctl('endpoint', 'health');
    const next = await etcd.leader();
    etcd.pause(next);
    await more(20);
    etcd.resume(next);
    await more(20);
    end.abort();
    await Promise.all(writers);
    const names = new Set((await cluster.api.list('configmaps')).map(({ metadata }) => metadata.name));
    expect(written.filter((name) => !names.has(name))).toEqual([]);
    await expect.poll(() => written.filter((name) => !seen.has(name)), { timeout: 20_000 }).toEqual([]);
    watch.unsubscribe();
  });

  test('gives a lock to one client at a time, and refuses the writes of a former holder', async () => {
    const first = await cluster.acquireLock('build');
    expect(await cluster.tryLock('build')).toBeNull();
    const second = cluster.acquireLock('build');
    await first.put('artifact', 'one');
    await first.release();
    await (await second).put('artifact', 'two');
    await expect(first.put('artifact', 'late')).rejects.toMatchObject({ code: 'lockLost' });
    const artifact = await cluster.store.get('artifact');
    expect(artifact && textOf(artifact)).toBe('two');
    await (await second).release();
    const leadership = await cluster.winElection('boss', 'me');
    expect(await etcd.ctl('get', '/registry.keys/election/boss', '--print-value-only')).toBe('me');
    await leadership.release();
  });

  test.each(['acquireLock', 'winElection'])('serves the waiters of %s in the order of their arrival', async (call) => {
    const acquire = (name) => (call === 'winElection' ? cluster.winElection('row', name) : cluster.acquireLock('row'));
    const queue = call === 'winElection' ? 'election-queue/row' : 'lock/row';
    const length = async () => (await cluster.store.range({ start: `${queue}/`, end: `${queue}0` })).count;
    const first = await acquire('first');
    const order = [];
    const waiters = [];
    for (const name of ['ann', 'bob', 'cy', 'di']) {
      const before = await length();
      waiters.push(acquire(name).then((held) => (order.push(name), held.release())));
      await expect.poll(length).toBe(before + 1);
    }
    expect(order).toEqual([]);
    await first.release();
    await Promise.all(waiters);
    expect(order).toEqual(['ann', 'bob', 'cy', 'di']);
  });

  test('refuses a second process on the same prefix', async () => {
    expect(await refusal({ etcd: { endpoints: etcd.endpoints } })).toMatch(/prefix \/registry runs in process \d+ on/);
  });

  test('continues when a master is killed, and gets and loses masters', async () => {
    const leader = await cluster.leader();
    expect(leader.name).toBe('master-0');
    await cluster.kill('master-0');
    expect((await cluster.waitForNewLeader(leader)).name).toBe('master-1');
    await cluster.api.create(configMap('without-master-0'));
    await cluster.restart('master-0');
    const added = await cluster.addMaster();
    await cluster.removeMaster('master-1');
    await cluster.ready();
    expect(cluster.masters()).toEqual(['master-0', 'master-2', added.name]);
    expect(await cluster.api.get('configmap/without-master-0')).toBeDefined();
  });

  test('lets writes wait while the whole etcd is down, and then continues', async () => {
    const members = [0, 1, 2];
    await Promise.all(members.map((member) => etcd.kill(member)));
    await expect.poll(async () => (await cluster.status()).missing).toMatch(/^no etcd with a leader is reachable/);
    const written = cluster.api.create(configMap('patient'));
    for (const member of members) etcd.run(member);
    await written;
    await cluster.ready();
  });

  test('refuses faults of a store that it does not have', async () => {
    await expect(cluster.pause('master-0/store')).rejects.toThrow(
      'has no data to lose, because the cluster uses an external etcd',
    );
    await expect(cluster.addMaster({ learner: true })).rejects.toThrow('etcd');
  });
});

test.skipIf(!hasEtcd)('a cluster moves to an etcd with a snapshot, and keeps its objects', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'threemaster-moved-'));
  const dataDirectory = join(folder, 'data');
  const first = await Cluster.start({ masters: 3, nodes: 1, dataDirectory });
  const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec: { ports: [{ port: 80 }] } };
  const created = await first.api.create(service);
  const { token } = first.access;
  const snapshot = join(folder, 'snapshot.db');
  const { revision } = await first.saveSnapshot(snapshot);
  await first.stop();
  await using etcd = await EtcdServers.start(1, { snapshot });
  const status = await etcd.ctl('endpoint', 'status', '--write-out=json');
  expect(status).toContain(`"revision":${revision},`);
  const second = await Cluster.start({ nodes: 1, dataDirectory, etcd: { endpoints: etcd.endpoints } });
  expect(second.masters().length).toBe(3);
  expect(second.access.token).toBe(token);
  const { metadata, spec } = (await second.api.get('service/web')) as typeof created;
  expect({ metadata, spec }).toEqual({ metadata: created.metadata, spec: created.spec });
  const later = await second.api.create(configMap('later'));
  await second.stop();
  await expect(Cluster.start({ dataDirectory })).rejects.toThrow('belongs to a cluster that uses an external etcd');

  const back = join(folder, 'back');
  await etcd.ctl('snapshot', 'save', `${back}.db`);
  const { ignored } = await restoreSnapshot(`${back}.db`, { dataDirectory: back, masters: 3 });
  expect(ignored).toEqual([]);
  const told: string[] = [];
  const third = await Cluster.start({ nodes: 1, dataDirectory: back, progress: (text) => told.push(text) });
  expect(told.filter((text) => text.includes('was gone'))).toEqual([]);
  expect((await third.api.get('configmap/later')).metadata).toEqual(later.metadata);
  expect((await third.api.get('service/web')).metadata).toEqual(created.metadata);
  await third.api.patch('service/web', { metadata: { labels: { moved: 'back' } } });
  await third.stop();
  await rm(folder, { recursive: true });
});

async function refusal(options: ClusterOptions): Promise<string> {
  const outcome = await Cluster.start({ nodes: 0, ...options }).catch((error: Error) => error);
  if (outcome instanceof Error) return `${outcome.name}: ${outcome.message}`;
  await outcome.stop();
  return 'started';
}

describe.skipIf(!hasEtcd)('an etcd with TLS', () => {
  let etcd: EtcdServers;

  beforeAll(async () => {
    etcd = await EtcdServers.start(1, { hasTls: true, flags: ['--quota-backend-bytes', '16777216'] });
  });

  afterAll(() => etcd?.[Symbol.asyncDispose]());

  test('keeps a cluster from one start to the next', async () => {
    const options = { nodes: 0, etcd: { endpoints: etcd.endpoints, ...etcd.tls, prefix: '/one' } };
    const first = await Cluster.start(options);
    const created = await first.api.create(configMap('kept'));
    await first.stop();
    const second = await Cluster.start(options);
    expect((await second.api.get('configmap/kept')).metadata).toEqual(created.metadata);
    await second.stop();
  });

  test('is refused with one sentence if the cluster cannot use it, and stays unchanged', async () => {
    const { endpoints } = etcd;
    const secure = { endpoints, ...etcd.tls };
    await etcd.ctl('put', '/theirs/pods/a', 'x');
    const before = await etcd.ctl('get', '', '--prefix', '--write-out=json');
    expect(await refusal({ etcd: { ...secure, prefix: '/theirs' } })).toMatch(
      /has data of another program under \/theirs/,
    );
    expect(await refusal({ etcd: { endpoints: ['http://127.0.0.1:1'] } })).toMatch(
      /no etcd is reachable at .*ECONNREFUSED/,
    );
    expect(await refusal({ etcd: { endpoints } })).toMatch(/no etcd is reachable at .*certificate/);
    const [ca = ''] = [etcd.tls?.ca];
    expect(await refusal({ etcd: { endpoints, ca } })).toMatch(/no etcd is reachable at .*refuses the certificate/);
    const { key } = await etcd.clientOf('other');
    expect(await refusal({ etcd: { ...secure, key } })).toMatch(/etcd.key is not the key of etcd.cert/);
    expect(await etcd.ctl('get', '', '--prefix', '--write-out=json')).toBe(before);
  });

  test('is refused if it grants too few permissions or is out of space', async () => {
    const { endpoints } = etcd;
    for (const user of ['root', 'reader']) await etcd.ctl('user', 'add', user, '--no-password');
    for (const role of ['root', 'reader']) await etcd.ctl('role', 'add', role);
    for (const user of ['root', 'reader']) await etcd.ctl('user', 'grant-role', user, user);
    await etcd.ctl('role', 'grant-permission', 'reader', 'read', '/two', '--prefix');
    await etcd.ctl('auth', 'enable');
    const forbidden = /does not let this client read and write keys that begin with \/two/;
    for (const user of ['reader', 'unknown']) {
      expect(await refusal({ etcd: { endpoints, ...(await etcd.clientOf(user)), prefix: '/two' } })).toMatch(forbidden);
    }
    await etcd.ctl('auth', 'disable');

    const large = 'x'.repeat(100_000);
    const fill = async (): Promise<unknown> => {
      for (let number = 0; number < 400; number += 1) await etcd.ctl('put', `/large/${number}`, large);
      return 'not full';
    };
    await expect(fill()).rejects.toThrow('database space exceeded');
    expect(await refusal({ etcd: { endpoints, ...etcd.tls, prefix: '/two' } })).toMatch(/has no space left/);
    expect(await etcd.ctl('get', '/two', '--prefix')).toBe('');
  });
});
