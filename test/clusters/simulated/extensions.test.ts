/**
 * Goal: a simulated cluster serves the kinds of an extension API server through every master, and a seed reproduces the
 * run. Method: a function replaces the server, behind a Service. The leading master is killed, and then the server is
 * removed.
 */
import { afterEach, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import {
  FlunderStore,
  flunder,
  flunderManifest,
  flunderOrigin,
  flunderRegistration,
  groupVersion,
} from '../../support/flunders.ts';

type Tree = ReturnType<typeof JSON.parse>;

let cluster: Cluster | undefined;

afterEach(async () => {
  await cluster?.stop();
  cluster = undefined;
});

async function run(seed: number): Promise<string | null> {
  cluster = await Cluster.start({ simulated: { seed }, masters: 3, nodes: 1 });
  const { api } = cluster;
  await expect(cluster.extensions.install([])).rejects.toThrow(
    'use extensions.handle to replace the server with a function',
  );
  const server = new FlunderStore();
  const users = new Set<unknown>();
  const end = cluster.extensions.handle(flunderOrigin, (request) => {
    if (request.target.startsWith(`/apis/${groupVersion}/`)) users.add(request.headers['x-remote-user']);
    return server.answer(request);
  });
  await cluster.apply(flunderManifest);
  await cluster.waitFor(`apiservice/${flunderRegistration}`, 'Available');

  const seen: string[] = [];
  const watch = api
    .watch('flunders')
    .subscribe(({ type, object }: Tree) => seen.push(`${type} ${object.metadata.name}`));
  const create = (name: string, namespace = 'default') => api.create(flunder(name, { namespace }));
  await create('one');
  await (await cluster.leader()).kill();
  await create('two');
  expect((await api.list('flunders')).map(({ metadata }: Tree) => metadata.name)).toEqual(['one', 'two']);
  expect([...users].sort()).toEqual(['kubernetes-admin', 'system:kube-controller-manager']);

  await api.create({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'short' } });
  await create('three', 'short');
  await api.delete('namespace/short');
  await cluster.settled();
  expect((await api.list('flunders')).map(({ metadata }: Tree) => metadata.name)).toEqual(['one', 'two']);
  await cluster.settled();
  watch.unsubscribe();
  expect(seen).toEqual(expect.arrayContaining(['ADDED one', 'ADDED two']));

  end();
  const isGone = ({ status }: Tree): boolean => status.conditions[0].status === 'False';
  await cluster.waitFor(`apiservice/${flunderRegistration}`, isGone);
  await expect(api.get('flunder/one')).rejects.toThrow('service unavailable');
  const hash = cluster.traceHash();
  await cluster.stop();
  return hash;
}

test('any available master proxies to an extension API server until it is removed', async () => {
  expect(await run(5)).toBe(await run(5));
});

test("a fork replays an extension server's responses and watch events, and then sends live requests", async () => {
  cluster = await Cluster.start({ simulated: { seed: 6 }, nodes: 0 });
  const server = new FlunderStore();
  cluster.extensions.handle(flunderOrigin, (request) => server.answer(request));
  await cluster.apply(flunderManifest);
  await cluster.waitFor(`apiservice/${flunderRegistration}`, 'Available');
  const seen: string[] = [];
  cluster.api.watch('flunders').subscribe(({ type, object }: Tree) => {
    if (type === 'ADDED') seen.push(object.metadata.name);
  });
  const create = (name: string) => cluster?.api.create(flunder(name));
  await create('one');
  await create('two');
  await cluster.sleep(1_000);
  expect(seen).toEqual(['one', 'two']);
  const asked = server.requests.length;
  await using fork = await cluster.fork();
  expect(server.requests).toHaveLength(asked);
  expect((await fork.api.list('flunders')).map(({ metadata }: Tree) => metadata.name)).toEqual(['one', 'two']);
  expect(server.requests.length).toBeGreaterThan(asked);
});
