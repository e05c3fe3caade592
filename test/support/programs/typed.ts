/**
 * A typical TypeScript program: it passes literals and its own types, and gets results of the types that it names. It
 * is compiled with the strictest options for an installed package (scripts/check-package.ts), and run by
 * test/clusters/threads/examples/programs.slow.test.ts.
 */
import assert from 'node:assert/strict';
import { of } from 'rxjs';
import {
  type ActorContext,
  type ActorRef,
  Cluster,
  defineActor,
  defineController,
  type KubernetesObject,
  StatusError,
} from 'threemaster';

interface ConfigMap {
  apiVersion: string;
  kind: string;
  metadata: { name: string; labels?: Record<string, string>; resourceVersion?: string };
  data?: Record<string, string>;
}

const cluster = await Cluster.start({ masters: 1, nodes: 1 });
const { api } = cluster;
try {
  const settings = await api.create({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'settings', labels: { app: 'web' } },
    data: { colour: 'red' },
  });
  assert.equal(settings.data.colour, 'red');
  await api.create({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'login' }, stringData: { password: 'x' } });
  await api.create({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'ClusterRole',
    metadata: { name: 'reader' },
    rules: [{ apiGroups: [''], resources: ['pods'], verbs: ['get'] }],
  });
  const labels = { app: 'applied' };
  await cluster.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'applied', labels } });
  await cluster.apply([{ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'applied', annotations: labels } }]);
  const typed: ConfigMap = await api.create<ConfigMap>({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'typed' },
    data: { colour: 'blue' },
  });
  assert.equal(typed.data?.['colour'], 'blue');

  const read = await api.get<ConfigMap>('configmap/settings');
  const changed: ConfigMap = await api.update({ ...read, data: { colour: 'green' } });
  assert.equal(changed.data?.['colour'], 'green');
  await assert.rejects(api.update(read), (error: unknown) => error instanceof StatusError && error.status.code === 409);
  const patched = await api.patch<ConfigMap>('configmap/settings', { data: { size: 'big' } });
  assert.deepEqual(patched.data, { colour: 'green', size: 'big' });
  const listed = await api.list<ConfigMap>('configmaps', { selector: 'app=web' });
  assert.deepEqual(
    listed.map(({ metadata }) => metadata.name),
    ['settings'],
  );

  // Two that count at the same time lose nothing.
  const count = (): Promise<KubernetesObject> =>
    api.retryOnConflict(async () => {
      const counter = await api.get('configmap/typed');
      counter.data.count = String(Number(counter.data.count ?? 0) + 1);
      return api.update(counter);
    });
  await Promise.all([count(), count(), count()]);
  assert.equal((await api.get('configmap/typed')).data.count, '3');
  await assert.rejects(api.update({ apiVersion: 'v1', kind: 'ConfigMap', metadata: {} }), /no metadata.name/);
} finally {
  await cluster.stop();
}

/** Is only compiled: a wrong name, payload or argument of an actor is an error. */
export async function useTypedActor(running: Cluster): Promise<readonly number[]> {
  const counter = defineActor(import.meta.url, ({ args }: ActorContext<{ first: number }>) => ({
    tells: { add: (amount: number) => amount },
    asks: { now: () => args.first, later: async (factor: number) => [factor], streamed: () => of(1) },
  }));
  const actor = await running.spawn('counter', counter, { args: { first: 1 } });
  // @ts-expect-error The arguments are missing.
  await running.spawn('counter', counter);
  // @ts-expect-error There is no such message.
  actor.tell('subtract', 1);
  // @ts-expect-error The payload is no number.
  running.actor<typeof counter>('counter').tell('add', '1');
  // @ts-expect-error The payload is missing.
  await actor.ask('later');
  // @ts-expect-error The reply is no text.
  (await actor.ask('now')) satisfies string;
  return [await actor.ask('now'), ...(await actor.ask('later', 2, { timeoutMs: 5 })), await actor.ask('streamed')];
}

interface Listener {
  tells: { hear(text: string): void };
}

/** Is only compiled: references, children and streams are typed, and a reference fits an interface of its actor. */
export async function useTypedReferences(running: Cluster): Promise<void> {
  const user = defineActor(import.meta.url, () => ({
    tells: { hear: (text: string) => text.length, leave: () => {} },
    asks: { name: async () => 'ann' },
  }));
  const room = defineActor(import.meta.url, ({ args }: ActorContext<{ owner: ActorRef<typeof user> }>) => ({
    tells: { join: (listener: ActorRef<Listener>) => listener.tell('hear', args.owner.name) },
    streams: {
      sizes: () => of(1),
      async *texts(count: number) {
        yield 'a'.repeat(count);
      },
    },
  }));
  const server = defineActor(import.meta.url, ({ spawn }) => ({
    asks: { open: (owner: ActorRef<typeof user>) => spawn('lobby', room, { args: { owner } }) },
  }));
  const ann = await running.spawn('ann', user);
  const lobby: ActorRef<typeof room> = await (await running.spawn('server', server)).ask('open', ann);
  await lobby.send('join', ann);
  lobby.tell('join', running.actor<typeof user>('ann'));
  // @ts-expect-error A room cannot hear.
  lobby.tell('join', lobby);
  lobby satisfies ActorRef<unknown>;
  // @ts-expect-error The request is missing.
  lobby.stream$('texts');
  for await (const text of lobby.stream$('texts', 2)) text satisfies string;
  // @ts-expect-error The items are no strings.
  lobby.stream$('sizes').subscribe((size) => size satisfies string);
}

/** Only compiled. */
export async function typedControllers(running: Cluster): Promise<void> {
  interface Site extends KubernetesObject {
    spec: { source: string };
    status?: { pages: number };
  }
  const sites = defineController<{ sites: Site; configmaps: ConfigMap }, { greeting: string }>(import.meta.url, {
    name: 'site-controller',
    kind: 'sites',
    // @ts-expect-error The kind has no type.
    owns: ['configmaps', 'pods'],
    watches: {
      // @ts-expect-error A Site has no such field.
      sites: { indexes: { source: (site) => site.spec.source, target: (site) => site.spec.target } },
      configmaps: { map: ({ metadata }, cache) => cache.list('sites', { index: { source: metadata.name } }) },
    },
    async reconcile(site, { api, cache, args }) {
      args.greeting satisfies string;
      cache.owned('configmaps') satisfies ConfigMap[];
      // @ts-expect-error The kind is not watched.
      cache.list('pods');
      // @ts-expect-error The status has a number.
      await api.updateStatus(site, { pages: site.spec.source });
    },
  });
  await running.spawn('sites', sites, { args: { greeting: 'hello' } });
  // @ts-expect-error The arguments are missing.
  await running.spawn('sites', sites, {});
}
