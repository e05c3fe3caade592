/** A controller from `defineController`: its queue, caches, client, finalizer and election. */
import { expect, test } from 'vitest';
import {
  type ActorDefinition,
  Cluster,
  type ClusterOptions,
  defineController,
  type LogEntry,
  textOf,
} from '../../../../src/index.ts';
import { exploreCrashes } from '../../../../src/lab.ts';
import * as controllers from './user-controllers.ts';

async function start(options: ClusterOptions = {}) {
  const bare = { nodes: 0, scheduler: false, controllers: ['garbage-collector'] };
  const cluster = await Cluster.start({ simulated: { seed: 1 }, ...bare, ...options });
  const entries: LogEntry[] = [];
  cluster.logs$.subscribe((entry) => entries.push(entry));
  return {
    cluster,
    entries,
    logged: (message: string) => entries.filter((entry) => entry.message === message).map(({ fields }) => fields),
    site: (name: string, data: object = {}, namespace = 'default') =>
      cluster.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace, labels: { test: '' } }, data }),
    async spawn(controller: ActorDefinition, replicas = 1) {
      for (let index = 0; index < replicas; index += 1) await cluster.spawn(`replica-${index}`, controller);
    },
    async leader() {
      const lease = await cluster.api.get('lease/site-controller', { namespace: 'kube-system' });
      return lease.spec.holderIdentity.split('_')[0] as string;
    },
    [Symbol.asyncDispose]: () => cluster.stop(),
  };
}

const failed = 'a reconcile failed, and will be retried';

test('caches are complete before the first reconcile, and a child is restored and collected', async () => {
  await using run = await start();
  const { cluster } = run;
  await run.site('shop');
  await run.spawn(controllers.generator);
  await cluster.sleep(500);
  const [first] = await cluster.api.list('secrets');
  expect(first?.metadata.ownerReferences).toMatchObject([{ kind: 'ConfigMap', name: 'shop', controller: true }]);
  const { steps } = await cluster.why(`secret/${first?.metadata.name}`);
  expect(steps.map(({ who }) => who)).toEqual(['you', 'site controller']);

  run.entries.length = 0;
  await cluster.restart('replica-0');
  await cluster.sleep(500);
  expect(run.logged('reconcile')).toEqual([{ site: 'shop', owned: 1 }]);

  await cluster.api.delete(`secret/${first?.metadata.name}`);
  await cluster.sleep(500);
  expect(await cluster.api.list('secrets')).toHaveLength(1);
  await cluster.api.delete('configmap/shop');
  await cluster.sleep(500);
  expect(await cluster.api.list('secrets')).toEqual([]);
});

test('workers reconcile several objects at once, but never one object twice', async () => {
  await using run = await start();
  await run.spawn(controllers.scripted);
  for (let round = 0; round < 5; round += 1)
    for (const name of round < 3 ? ['a'] : ['a', 'b', 'c']) await run.site(name, { step: 'slow', round: `${round}` });
  await run.cluster.sleep(2_000);
  const active = new Set<unknown>();
  let most = 0;
  for (const { message, fields } of run.entries) {
    if (message === 'end') active.delete(fields['site']);
    if (message !== 'begin') continue;
    expect(active).not.toContain(fields['site']);
    most = Math.max(most, active.add(fields['site']).size);
  }
  expect(most).toBe(2);
  expect(run.logged('begin').filter(({ site }) => site === 'a').length).toBeLessThan(5);
});

test('an error is logged, recorded and retried with a growing backoff', async () => {
  await using run = await start();
  await run.spawn(controllers.scripted);
  await run.site('shop', { step: 'flaky' });
  await run.cluster.sleep(5_000);
  const times = run.logged('begin').map(({ atMs }) => atMs as number);
  expect(times).toHaveLength(5);
  expect((times[4] ?? 0) - (times[3] ?? 0)).toBeGreaterThan(3 * ((times[1] ?? 0) - (times[0] ?? 0)));
  expect(run.logged(failed).at(-1)).toMatchObject({
    controller: 'site-controller',
    key: 'default/shop',
    failures: 4,
    error: { name: 'RangeError', message: 'not yet', stack: expect.stringContaining('user-controllers.ts') },
  });
  expect((await run.cluster.why('configmap/shop')).text).toMatch(/site controller +not yet/);
  expect(run.cluster.actor('replica-0').crashes).toEqual([]);
});

test('requeueAfterMs repeats a reconcile until the object is gone', async () => {
  await using run = await start();
  await run.spawn(controllers.scripted);
  await run.cluster.sleep(500);
  await run.site('shop', { step: 'requeue' });
  await run.cluster.sleep(1_750);
  await run.cluster.api.delete('configmap/shop');
  await run.cluster.sleep(2_000);
  expect(run.logged('begin')).toHaveLength(4);
});

test.for([
  ['wrongRequeue', 'reconcile must return { requeueAfterMs }'],
  ['unwatched', 'has no cache of "pods", only of configmaps, secrets: add the kind to watches'],
  ['unindexed', 'has no index "colour": define it in watches.secrets.indexes'],
  ['foreign', 'ConfigMap default/shop cannot own a Secret outside its namespace: pass ownerReferences: []'],
  ['adopting', 'Secret default/of-the-user exists, and does not belong to ConfigMap default/shop'],
  ['noStatus', 'its CRD needs `subresources: { status: {} }`'],
] as const)('the mistake %s gets advice', async ([step, advice]) => {
  await using run = await start();
  await run.spawn(controllers.scripted);
  await run.site('shop', { step });
  await run.cluster.sleep(500);
  expect(run.logged(failed)[0]).toMatchObject({ error: { message: expect.stringContaining(advice) } });
});

test('what a finalizer creates is not silently deleted with its object', async () => {
  await using run = await start();
  await run.spawn(controllers.backingUp);
  await run.site('shop');
  await run.cluster.sleep(1_000);
  await run.cluster.api.delete('configmap/shop');
  await run.cluster.sleep(500);
  expect(run.logged(failed)[0]).toMatchObject({
    error: { message: expect.stringContaining('a new Secret would be deleted') },
  });
});

test('an assertion of the scenario counts while a standby takes over', async () => {
  const { outcome, text } = await exploreCrashes({
    cluster: { nodes: 0, scheduler: false, controllers: [], profile: 'kubernetes' },
    controller: controllers.forgetful,
    async scenario(cluster) {
      await cluster.apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'shop', labels: { test: '' } } });
      await cluster.waitFor('configmap/shop', ({ data }) => data?.done === 'yes', { timeoutMs: 60_000 });
      expect(await cluster.api.list('secrets')).toHaveLength(1);
    },
    check() {},
    only: 'crash after request 1',
  });
  expect(outcome, text).toBe('violated');
});

test('a deletion spares a later object of the same name, and one that has changed', async () => {
  await using run = await start();
  await run.spawn(controllers.scripted);
  await run.site('shop', { step: 'deletes' });
  await run.cluster.sleep(1_000);
  expect(run.logged('results')).toEqual([{ results: [true, false, false, 'Conflict', 1, true] }]);
});

test('the next reconcile sees a write that has outlasted a failed one', async () => {
  await using run = await start({ masters: 3 });
  await run.spawn(controllers.scripted);
  await run.cluster.sleep(500);
  void run.cluster.faults.run({ steps: [{ delay: 'replica-0', by: '50ms', for: '1s' }] });
  await run.site('shop', { step: 'outlasting' });
  await run.cluster.sleep(2_000);
  expect(run.logged('owned').slice(0, 2)).toEqual([{ owned: 0 }, { owned: 1 }]);
});

test('filters, indexes and maps choose what is reconciled, also after one of them has thrown', async () => {
  await using run = await start();
  const { cluster } = run;
  const secret = (name: string) => cluster.api.create({ apiVersion: 'v1', kind: 'Secret', metadata: { name } });
  await run.spawn(controllers.follower);
  await run.site('a', { secret: 'one' });
  await run.site('b', { secret: 'two' });
  await run.site('elsewhere', { secret: 'one' }, 'kube-system');
  await cluster.sleep(500);
  await cluster.api.patch('configmap/b', { metadata: { annotations: { ignored: 'yes' } } });
  await secret('one');
  await cluster.sleep(500);
  const finalizers = ['example.com/follower'];
  expect(run.logged('reconcile')).toEqual([
    { site: 'a', finalizers, hasSecret: false },
    { site: 'b', finalizers, hasSecret: false },
    { site: 'a', finalizers, hasSecret: true },
  ]);

  await secret('poison');
  await secret('two');
  await cluster.sleep(500);
  expect(run.logged('a filter, map or index function failed, and will be retried')[0]).toMatchObject({
    kind: 'secrets',
    key: 'default/poison',
  });
  expect(run.logged('reconcile')).toContainEqual({ site: 'b', finalizers, hasSecret: true });
});

test('a finalizer passes the filter, stays while finalize requeues, and leaves those of others', async () => {
  await using run = await start();
  const { cluster } = run;
  await run.spawn(controllers.follower);
  for (const name of ['a', 'b']) await run.site(name, { secret: 'one' });
  await cluster.sleep(500);
  await cluster.api.patch('configmap/a', { metadata: { finalizers: ['example.com/other', 'example.com/follower'] } });
  for (const name of ['a', 'b']) await cluster.api.delete(`configmap/${name}`);
  await cluster.sleep(3_000);
  const left = await cluster.api.list('configmaps', { selector: 'test' });
  expect(left).toMatchObject([{ metadata: { name: 'a', finalizers: ['example.com/other'] } }]);
  expect(
    run
      .logged('finalize')
      .map(({ site }) => site)
      .toSorted(),
  ).toEqual(['a', 'a', 'b', 'b']);
  expect(run.logged(failed)).toEqual([]);
});

test.for([
  ['fast', 'kill', 0, 200],
  ['fast', 'stop', 0, 200],
  ['fast', 'pause', 1_000, 3_000],
  ['fast', 'isolate', 1_000, 3_000],
  ['kubernetes', 'kill', 13_000, 25_000],
  ['kubernetes', 'isolate', 13_000, 25_000],
] as const)('profile %s: a standby takes over after a %s', async ([profile, fault, minMs, maxMs]) => {
  await using run = await start({ masters: 3, profile });
  const { cluster } = run;
  await run.spawn(controllers.generator, 3);
  await run.site('shop');
  await cluster.sleep(3_000);
  const first = await run.leader();
  const working = run.entries.filter(({ message }) => message === 'reconcile').map(({ actor }) => actor);
  expect(new Set(working)).toEqual(new Set([first]));

  const beganMs = cluster.nowMs();
  await (fault === 'stop' ? cluster.actor(first).stop() : cluster[fault](first));
  const shop = await cluster.waitFor('configmap/shop', ({ metadata }) => metadata.annotations?.['by'] !== first);
  expect(cluster.nowMs() - beganMs).toBeGreaterThan(minMs);
  expect(cluster.nowMs() - beganMs).toBeLessThan(maxMs);
  await cluster.sleep(500);
  expect(await run.leader()).toBe(shop.metadata.annotations?.['by']);
  expect(await cluster.api.list('secrets')).toHaveLength(1);
});

test.for(['fast', 'kubernetes'] as const)(
  'profile %s: a replica that has lost its lease leads again',
  async (profile) => {
    await using run = await start({ profile });
    const { cluster } = run;
    await run.spawn(controllers.generator);
    await cluster.sleep(1_000);
    await cluster.isolate('replica-0');
    await cluster.sleep(30_000);
    expect(run.logged('stopped running the controller site-controller')).toHaveLength(1);
    await cluster.heal();
    await run.site('shop');
    await cluster.waitFor('configmap/shop', ({ metadata }) => 'annotations' in metadata, { timeoutMs: 90_000 });
    expect(cluster.actor('replica-0').crashes).toEqual([]);
  },
);

test('the store refuses the late write of a deposed leader', async () => {
  await using run = await start();
  const { cluster } = run;
  await run.spawn(controllers.scripted, 2);
  await run.site('shop', { step: 'lateWrites' });
  await cluster.sleep(500);
  const first = await run.leader();
  await cluster.pause(first, { forMs: 5_000 });
  await cluster.sleep(7_000);
  expect(run.logged('late')).toEqual([
    { late: 'written', isAborted: false },
    { late: 'lockLost', isAborted: true },
  ]);
  const writer = await cluster.store.get('writer');
  expect(writer && textOf(writer)).toBe(await run.leader());
});

test.for([
  ['AbortError', controllers.scripted, 4_000],
  ['StatusError', controllers.unelectedScripted, 32_000],
] as const)('without a majority, a call ends with %s', async ([name, controller, withinMs]) => {
  await using run = await start({ masters: 3 });
  const { cluster } = run;
  await run.spawn(controller);
  await run.site('shop', { step: 'delayedWrite' });
  await cluster.sleep(500);
  for (const master of ['master-0', 'master-1']) await cluster.kill(master);
  await cluster.sleep(withinMs);
  expect(run.logged('rejected')).toEqual([{ name }]);
});

test('without leader election, each replica reconciles and there is no Lease', async () => {
  await using run = await start();
  await run.spawn(controllers.unelected, 2);
  await run.site('shop');
  await run.cluster.sleep(100);
  const working = run.entries.filter(({ message }) => message === 'reconcile').map(({ actor }) => actor);
  expect(new Set(working).size).toBe(2);
  await expect(run.leader()).rejects.toMatchObject({ status: { reason: 'NotFound' } });
});

test.for([
  [
    'an unknown kind',
    controllers.ofMissingKind,
    'watches "widgets", but the cluster has no such kind: check the name, or apply its CRD',
  ],
  ['two names for a kind', controllers.ofTwoNames, 'calls one kind both "configmaps" and "cm"'],
] as const)('a controller with %s crashes with advice', async ([, controller, advice]) => {
  await using run = await start();
  await run.spawn(controller);
  await run.cluster.sleep(100);
  expect(run.cluster.actor('replica-0').crashes[0]?.message).toContain(advice);
});

test.for([
  [{ name: 'Sites' }, 'options.name must be up to 63 lower-case letters'],
  [{ name: 'kube-scheduler' }, 'do not begin with "kube-"'],
  [{ kind: 'apps/v1' }, 'options.kind must be the name of a kind as for kubectl'],
  [{ reconcile: undefined }, 'options.reconcile must be a function'],
  [{ own: [] }, 'Did you mean owns?'],
  [{ owns: 'pods' }, 'options.owns must be a list of kinds'],
  [{ watches: { pods: { selector: 'a in' } } }, '.selector must be a label selector'],
  [{ finalizer: { name: 'cleanup', finalize() {} } }, 'must be a name with a domain'],
  [{ workers: 0 }, 'options.workers must be an integer from 1'],
] as const)('the definition %o is refused', ([wrong, advice]) => {
  const define = () =>
    defineController(import.meta.url, { name: 'a', kind: 'pods', reconcile() {}, ...wrong } as never);
  expect(define).toThrow(TypeError);
  expect(define).toThrow(advice);
});

test('watch$ says once that its first list is complete, but only if it is asked to', async () => {
  await using run = await start({ masters: 3 });
  const { cluster } = run;
  for (const name of ['a', 'b']) await run.site(name);
  await run.spawn(controllers.watcher);
  const ofProgram: string[] = [];
  cluster.api
    .watch$('configmaps', { selector: 'test', emitSynced: true })
    .subscribe(({ type }) => ofProgram.push(type));
  await cluster.sleep(500);
  await cluster.restart('master-0');
  await run.site('c');
  await cluster.sleep(2_000);
  const types = (message: string) => run.logged(message).map(({ type }) => type);
  expect(types('plain')).toEqual(['added', 'added', 'added']);
  expect(types('empty')).toEqual(['synced']);
  expect(types('marked')).toEqual(['added', 'added', 'synced', 'added']);
  expect(ofProgram).toEqual(types('marked'));
});
