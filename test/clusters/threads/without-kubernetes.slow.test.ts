/** The option `kubernetes: false`, on threads and in simulation. */

import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { firstValueFrom } from 'rxjs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Cluster, recoverDataDirectory, textOf } from '../../../src/index.ts';
import { restoreSnapshot } from '../../../src/platform/recovery/restore-snapshot.ts';
import { CommandLine } from '../../support/command.ts';
import { client } from './model-actors.ts';

describe.each([
  ['on threads', {}],
  ['in simulation', { simulated: { seed: 1 } }],
])('%s', (_where, options) => {
  let cluster: Cluster;

  beforeAll(async () => {
    cluster = await Cluster.start({ kubernetes: false, masters: 3, ...options });
  });
  afterAll(() => cluster.stop());

  test('only the store replicas run', async () => {
    const paths = cluster.inspection.actorPaths();
    expect(paths).toEqual(['master-0/store', 'master-1/store', 'master-2/store']);
    expect(await cluster.status()).toMatchObject({ ready: true, nodes: [] });
  });

  test('a lock and the store outlast the leader, and masters can join', async () => {
    await using lock = await cluster.acquireLock('printer', { ttlSeconds: 60 });
    await cluster.store.put('page', 'one');
    await cluster.faults.run({ steps: [{ kill: 'leader', for: '100ms' }] });
    await cluster.ready();
    await cluster.removeMaster((await cluster.addMaster()).name);
    expect([await cluster.tryLock('printer'), lock.signal.aborted]).toEqual([null, false]);
    expect(textOf(await cluster.store.get('page'))).toBe('one');
  });

  test.each(
    Object.entries({
      watch: () => firstValueFrom(cluster.api.watch('pods')),
      'watch of a custom kind': () => firstValueFrom(cluster.api.watch$('widgets')),
      apiOf: () => cluster.apiOf('master-0'),
      kubeconfigPath: () => cluster.kubeconfigPath,
      'addMaster with an API server': () => cluster.addMaster({ parts: ['store', 'apiserver'] }),
    }),
  )('%s says why it cannot work', async (_call, call) => {
    await expect(async () => call()).rejects.toThrow(/needs Kubernetes, but .* kubernetes: false/);
  });

  test('an actor that needs the API says why it cannot work', async () => {
    const actor = await cluster.spawn('client', client);
    expect(await actor.ask('store')).toEqual(['seat/1', 'ann']);
    await expect(actor.ask('api')).rejects.toThrow('start it without kubernetes: false');
  });
});

test.each([{ nodes: 2 }, { port: 6_443 }, { apply: 'app.yaml' }, { controlPlane: [{ count: 1 }] }])(
  'the option %o is refused',
  async (option) => {
    const message = `${Object.keys(option)[0]} needs Kubernetes`;
    await expect(Cluster.start({ kubernetes: false, ...option })).rejects.toThrow(message);
  },
);

const histories: Record<string, (cluster: Cluster, dataDirectory: string) => Promise<unknown>> = {
  'a stop': async () => {},
  async 'a recovery'(cluster) {
    await cluster.kill('master-0');
    await cluster.recover();
  },
  async 'a recovery of its files'(cluster, dataDirectory) {
    await cluster.stop();
    await recoverDataDirectory(dataDirectory, { survivor: 'master-1' });
    await expect(Cluster.start({ dataDirectory })).rejects.toThrow('holds a cluster without Kubernetes');
  },
  async 'a recovery without cluster.json'(cluster, dataDirectory) {
    await cluster.stop();
    await rm(join(dataDirectory, 'cluster.json'));
    await recoverDataDirectory(dataDirectory);
  },
  async 'a restore'(cluster, dataDirectory) {
    await cluster.saveSnapshot(`${dataDirectory}.db`);
    await cluster.stop();
    await rm(dataDirectory, { recursive: true });
    await restoreSnapshot(`${dataDirectory}.db`, { dataDirectory, masters: 1 });
  },
};

test.each(Object.keys(histories))('after %s, a data directory keeps the store, and only that', async (history) => {
  await using command = new CommandLine();
  const dataDirectory = join(command.folder, 'data');
  await using first = await Cluster.start({ kubernetes: false, masters: 2, dataDirectory });
  await first.store.put('page', 'one');
  await histories[history](first, dataDirectory);
  await first.stop();
  await using second = await Cluster.start({ kubernetes: false, dataDirectory });
  expect(textOf(await second.store.get('page'))).toBe('one');
  expect(second.inspection.actorPaths()).toEqual(second.masters().map((name) => `${name}/store`));
  await second.stop();
  await expect(Cluster.start({ dataDirectory })).rejects.toThrow('holds a cluster without Kubernetes');
});

test('a data directory that has served Kubernetes is not opened without it', async () => {
  await using command = new CommandLine();
  const dataDirectory = join(command.folder, 'data');
  await (await Cluster.start({ dataDirectory, nodes: 0, controllers: [], scheduler: false })).stop();
  await expect(Cluster.start({ dataDirectory, kubernetes: false })).rejects.toThrow('holds a cluster with Kubernetes');
});

test('the CLI takes the option from a config file, and keeps it for the next start', async () => {
  await using command = new CommandLine();
  const config = join(command.folder, 'cluster.yaml');
  await writeFile(config, 'kubernetes: false\nmasters: 1\ndataDirectory: data\n');
  const bare = { url: null, kubeconfig: null };
  expect(await command.start(`--config ${config}`)).toMatchObject({ ...bare, nodes: 0, etcd: null });
  await command.killProcess();
  await command.start('--serve-etcd');
  expect(await command.json('status')).toMatchObject({ ...bare, etcd: { endpoints: [expect.any(String)] } });
  const refused = await command.run('start --name other --no-kubernetes --nodes 2');
  expect(refused.stderr).toContain('nodes needs Kubernetes');
});
