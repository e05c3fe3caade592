/**
 * Forks of a simulated cluster have the same state as the original. With the same seed and the same calls, they also
 * have the same future. The tests compare the trace hash, which includes every message between threads.
 */
import { filter, firstValueFrom } from 'rxjs';
import { expect, test } from 'vitest';
import { Cluster, ForkError, putKey } from '../../../../src/index.ts';
import { nodePlatform } from '../../../../src/platform/cluster/node-platform.ts';
import { web } from './web.ts';

/** What a program may do with a cluster, and what comes of it. */
async function live(cluster: Cluster): Promise<readonly unknown[]> {
  const former = await cluster.leader();
  await former.kill();
  const { name } = await cluster.waitForNewLeader(former);
  await cluster.api.scale('deployment/web', 3);
  await cluster.waitFor('deployment/web', 'Available');
  const pods = await cluster.api.list('pods');
  return [name, pods.map(({ metadata }) => metadata.name), cluster.nowMs(), cluster.traceHash()];
}

test('a fork has the state and the future of the original, another seed another future, and a fork can be forked', async () => {
  await using original = await Cluster.start({ masters: 3, simulated: { seed: 5 } });
  await original.apply(web);
  await original.waitFor('deployment/web', 'Available');
  const [hash, nowMs] = [original.traceHash(), original.nowMs()];
  await using twin = await original.fork();
  await using other = await original.fork({ seed: 7 });
  await using another = await other.fork();
  for (const cluster of [original, twin, other, another]) {
    expect([cluster.traceHash(), cluster.nowMs()]).toEqual([hash, nowMs]);
  }
  const future = await live(twin);
  expect(original.nowMs()).toBe(nowMs);
  const otherFuture = await live(other);
  expect(otherFuture).not.toEqual(future);
  expect(await live(another)).toEqual(otherFuture);
  expect(await live(original)).toEqual(future);
  await using late = await other.fork({ seed: 7 });
  expect(late.traceHash()).toBe(otherFuture.at(-1));
});

test('killed, paused and isolated members keep their faults in a fork, and recover there', async () => {
  await using original = await Cluster.start({ masters: 3, nodes: 2, simulated: { seed: 6 } });
  await original.removeNode('node-0');
  await original.addNode();
  await original.kill('master-2/store');
  await original.kill('node-1');
  await original.isolate('master-1');
  await original.pause('node-2', { forMs: 2_000 });
  await original.sleep(500);
  await using fork = await original.fork();
  expect(fork.nodes()).toEqual(['node-1', 'node-2']);
  const states = async (cluster: Cluster): Promise<unknown> => {
    const resumed = firstValueFrom(cluster.events$.pipe(filter(({ type }) => type === 'resumed')));
    const before = await cluster.status();
    expect(await resumed).toMatchObject({ name: 'node-2' });
    await cluster.heal();
    for (const name of ['master-2/store', 'node-1']) await cluster.restart(name);
    await cluster.ready();
    await cluster.addMaster();
    return [before, cluster.nowMs(), cluster.traceHash()];
  };
  expect(await states(fork)).toEqual(await states(original));
});

test('pending calls of the program stay with the original cluster', async () => {
  await using original = await Cluster.start({ simulated: { seed: 8 } });
  const seen: string[] = [];
  const following = original.api.watch('configmaps').subscribe(({ object }) => seen.push(object.metadata?.name ?? ''));
  await original.sleep(100);
  const waiting = original.sleep(5_000);
  const fork = await original.fork();
  await fork.apply('{ apiVersion: v1, kind: ConfigMap, metadata: { name: elsewhere } }');
  await fork.sleep(1_000);
  await fork.stop();
  expect(seen).not.toContain('elsewhere');
  await waiting;
  await original.apply('{ apiVersion: v1, kind: ConfigMap, metadata: { name: late } }');
  await original.sleep(100);
  expect(seen).toContain('late');
  following.unsubscribe();
});

test('a call from an event handler is replayed at the same point', async () => {
  // With a subscription, time would pass in the original when the program has left it alone for 20 ms of real time.
  const withoutTimers = { ...nodePlatform, after: () => () => {} };
  await using original = await Cluster.startOn(withoutTimers, { masters: 3, simulated: { seed: 9 } });
  let messages = 0;
  const counting = original.messages$.subscribe(() => {
    messages += 1;
  });
  const avenging = original.events$.subscribe((event) => {
    if (event.type === 'actorEnded' && event.path === 'master-1/scheduler') void original.kill('master-2/controllers');
  });
  await original.kill('master-1/scheduler');
  await original.sleep(3_000);
  avenging.unsubscribe();
  const before = messages;
  await using fork = await original.fork();
  await fork.sleep(1_000);
  expect(messages).toBe(before);
  counting.unsubscribe();
  await original.sleep(1_000);
  expect(fork.traceHash()).toBe(original.traceHash());
});

/** The module of an actor that answers with an expression. */
function counter(expression: string): string {
  const text = `let count = 0; export default ({ answers$ }) => answers$('count', () => ${expression});`;
  return `data:text/javascript,${encodeURIComponent(text)}`;
}

test('a spawned actor is forked, unless it depends on state outside the cluster', async () => {
  await using original = await Cluster.start({ simulated: { seed: 11 } });
  const actor = await original.spawn('honest', counter('++count'));
  expect(await actor.ask('count')).toBe(1);
  await using fork = await original.fork();
  expect(await fork.actor('honest').ask('count')).toBe(2);
  expect(await actor.ask('count')).toBe(2);
  await (await original.spawn('leaky', counter('(Math.leaked = (Math.leaked ?? 0) + 1)'))).ask('count');
  await expect(original.fork()).rejects.toMatchObject({ code: 'diverged' });
  expect(await actor.ask('count')).toBe(3);
});

test('a fork replays the recorded replies of a webhook function, and calls it for new requests', async () => {
  await using original = await Cluster.start({ nodes: 0, simulated: { seed: 12 } });
  const seen: string[] = [];
  const reply = { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response: {} };
  const url = 'https://hook.example.com/check';
  const stop = original.webhooks.handle(url, ({ request }) => {
    seen.push(request.name);
    // It uses its reply again, and counts: neither can mislead a fork.
    return Object.assign(reply, { response: { uid: request.uid, allowed: seen.length !== 2 } });
  });
  await original.api.create({
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'ValidatingWebhookConfiguration',
    metadata: { name: 'hook' },
    webhooks: [
      {
        name: 'hook.example.com',
        clientConfig: { url },
        rules: [{ operations: ['CREATE'], apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'] }],
        sideEffects: 'None',
        admissionReviewVersions: ['v1'],
      },
    ],
  });
  await original.sleep(500);
  const create = (cluster: Cluster, name: string) =>
    cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } });
  await create(original, 'one');
  await expect(create(original, 'two')).rejects.toThrow('denied the request');
  await using fork = await original.fork();
  expect(seen).toEqual(['one', 'two']);
  await create(fork, 'three');
  expect(seen).toEqual(['one', 'two', 'three']);
  stop();
  await create(fork, 'four');
  await expect(create(original, 'four')).rejects.toThrow('connection refused');
});

test('a cluster that cannot be forked says why', async () => {
  await using original = await Cluster.start({ simulated: { seed: 10 } });
  await expect(original.fork({ seed: -1 })).rejects.toThrow('seed must be an integer from 0 to');
  const joining = original.addMaster();
  await expect(original.fork()).rejects.toMatchObject({ code: 'busy' });
  await joining;
  const plan = original.faults.run({ steps: [{ at: '1s', pause: 'node-0', for: '1s' }] });
  await expect(original.fork()).rejects.toMatchObject({ code: 'busy' });
  await plan;
  await (await original.fork()).stop();
  await original.stop();
  await expect(original.fork()).rejects.toThrow(ForkError);
});

test.each([
  [
    'a request was retried',
    async (cluster) => {
      const faults = cluster.faults.run({ steps: [{ pause: 'master-0', for: '6s' }] });
      await cluster.sleep(50);
      await Promise.all([cluster.api.list('pods'), faults]);
    },
  ],
  ['the bytes of a write were reused', ({ store }, bytes) => store.put('key', bytes)],
  [
    'the list of a transaction was reused',
    async ({ store }) => {
      const success = [putKey('key', 'value')];
      await store.transaction({ compares: [], success, failure: [] });
      success.pop();
    },
  ],
])('a cluster can be forked after %s', async (_, call) => {
  await using original = await Cluster.start({ masters: 1, nodes: 0, simulated: { seed: 5 } });
  const bytes = Buffer.from('value');
  await call(original, bytes);
  bytes.fill(0);
  await using fork = await original.fork();
  expect(fork.traceHash()).toBe(original.traceHash());
  expect(await fork.store.get('key')).toEqual(await original.store.get('key'));
});
