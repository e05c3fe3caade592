/** Every actor is within reach: docs/reference/faults.md, "Single actors". */
import { describe, expect, test } from 'vitest';
import { Cluster, type ClusterEvent, type ClusterOptions, type LogEntry } from '../../../../src/index.ts';
import { actorAt, flattened } from '../../../support/actor-tree.ts';
import tally from './tally-actor.ts';

const simulated = { seed: 1 };
const bare = { masters: 1, nodes: 0, controllers: [], scheduler: false, simulated } as const;
const few = { ...bare, controllers: ['deployment-controller', 'serviceaccount-controller'] } satisfies ClusterOptions;
const controllerOf = (master: string): string => `${master}/controllers/deployment-controller`;
const controller = controllerOf('master-0');

/** Creates a Deployment, and resolves with whether it gets a ReplicaSet within a second. */
async function isReconciled(cluster: Cluster, name: string): Promise<boolean> {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers: [{ name, image: name }] } };
  const spec = { selector: { matchLabels: labels }, template };
  await cluster.apply({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec });
  await cluster.sleep(1_000);
  return (await cluster.api.list('replicasets', { selector: `app=${name}` })).length > 0;
}

async function othersWork(cluster: Cluster, name: string): Promise<void> {
  await cluster.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
  await cluster.waitFor('serviceaccount/default', () => true, { namespace: name, timeoutMs: 1_000 });
}

function recorded(cluster: Cluster) {
  const events: ClusterEvent[] = [];
  const logs: LogEntry[] = [];
  cluster.inspection.events$.subscribe((event) => events.push(event));
  cluster.inspection.logs$.subscribe((entry) => logs.push(entry));
  return {
    crashes: () => events.filter(({ type }) => type === 'actorFailed' || type === 'threadCrashed'),
    letters: () => events.filter((event) => event.type === 'deadLetters'),
    lines: () => logs.filter(({ actor }) => actor === 'main/dead-letters').map(({ message }) => message),
  };
}

describe.each([false, true])('a single controller, with dedicatedThreads: %s', (dedicatedThreads) => {
  test.each([
    ['kill', 'restart', 'killed', 'is down'],
    ['pause', 'resume', 'paused', 'is paused'],
    ['isolate', 'heal', 'running', 'is cut off'],
  ] as const)('does nothing between %s and %s, while the others work', async (begin, end, state, problem) => {
    await using cluster = await Cluster.start({ ...few, dedicatedThreads });
    await othersWork(cluster, 'before');
    await cluster[begin](controller);
    expect(await isReconciled(cluster, 'web')).toBe(false);
    await othersWork(cluster, 'during');
    const thread = dedicatedThreads ? controller : 'master-0/control';
    expect(await actorAt(cluster, controller)).toMatchObject({ state, thread, restarts: 0 });
    expect((await actorAt(cluster, controller))?.mailbox !== 0).toBe(begin === 'pause');
    const { ready, masters, problems } = await cluster.status();
    expect([ready, masters[0]?.ready]).toEqual([true, true]);
    expect(problems).toMatchObject([{ description: `${controller} ${problem}` }]);
    await (end === 'heal' ? cluster.heal() : cluster[end](controller));
    await cluster.waitFor('deployment/web', 'Progressing');
    expect(await actorAt(cluster, controller)).toMatchObject({ state: 'running', restarts: begin === 'kill' ? 1 : 0 });
    expect((await cluster.status()).problems).toEqual([]);
  });

  test('is slowed without the others', async () => {
    await using cluster = await Cluster.start({ ...few, dedicatedThreads });
    await cluster.slow(controller, { runMs: 1, ofMs: 60_000 });
    expect(await isReconciled(cluster, 'web')).toBe(false);
    await othersWork(cluster, 'during');
    expect((await actorAt(cluster, controller))?.state).toBe('slowed');
    await cluster.resume(controller);
    await cluster.waitFor('deployment/web', 'Progressing', { timeoutMs: 1_000 });
  });

  test('is paused with its parent, and stays paused by a fault of its own when the parent resumes', async () => {
    await using cluster = await Cluster.start({ ...few, dedicatedThreads });
    await othersWork(cluster, 'before');
    const states = async () => (await actorAt(cluster, 'master-0/controllers'))?.children.map(({ state }) => state);
    await cluster.pause('master-0/controllers');
    expect(await states()).toEqual(['paused', 'paused']);
    await cluster.pause(controller);
    await cluster.resume('master-0/controllers');
    expect(await states()).toEqual(['paused', 'running']);
    await cluster.restart('master-0');
    expect(await isReconciled(cluster, 'web')).toBe(true);
  });

  test.each(['kill', 'pause'] as const)('keeps a %s while leadership comes, goes and returns', async (fault) => {
    await using cluster = await Cluster.start({ ...few, masters: 3, dedicatedThreads });
    const { crashes } = recorded(cluster);
    const first = (await cluster.status()).leaders.controllers ?? '';
    const [second = '', third = ''] = cluster.masters().filter((name) => name !== first);
    await cluster[fault](controllerOf(second));
    expect(await isReconciled(cluster, 'a')).toBe(true);
    for (const name of [third, first]) await cluster.kill(`${name}/controllers`);
    expect(await isReconciled(cluster, 'b')).toBe(false);
    await cluster.restart(`${first}/controllers`);
    await cluster.isolate(second);
    await cluster.waitFor('deployment/b', 'Progressing');
    await cluster.heal();
    await cluster.kill(`${first}/controllers`);
    await cluster.sleep(10_000);
    expect((await cluster.status()).leaders.controllers).toBe(second);
    expect(await isReconciled(cluster, 'c')).toBe(false);
    await cluster[fault === 'kill' ? 'restart' : 'resume'](controllerOf(second));
    await cluster.waitFor('deployment/c', 'Progressing', { timeoutMs: 1_000 });
    expect(crashes()).toEqual([]);
  });

  test('takes the faults of a plan, which a fork ends, too', async () => {
    await using cluster = await Cluster.start({ ...few, dedicatedThreads });
    const target = 'controllers leader/controllers/deployment-controller';
    const steps = [
      { kill: target, for: '3s' },
      { pause: controller, for: '12s' },
      { slow: target, run: '10ms', of: '50ms', for: '2s' },
      { isolate: target, for: '2s' },
    ];
    const report = cluster.faults.run({ steps });
    expect(await isReconciled(cluster, 'web')).toBe(false);
    await using fork = await cluster.fork();
    for (const each of [cluster, fork]) {
      expect((await actorAt(each, controller))?.state).toBe('killed');
      await each.sleep(4_000);
      expect((await actorAt(each, controller))?.state).toBe('paused');
      await each.waitFor('deployment/web', 'Progressing');
    }
    expect((await report).faults.map(({ targets }) => targets)).toEqual(steps.map(() => [controller]));
  });
});

test('the threads of controllers end a while after their master has lost the leadership', async () => {
  await using cluster = await Cluster.start({ ...few, masters: 3, dedicatedThreads: true });
  const threads = () =>
    cluster.inspection.universe?.threads().flatMap(({ name }) => name.match(/.*-controller$/) ?? []);
  const first = (await cluster.status()).leaders.controllers ?? '';
  await cluster.kill(`${first}/controllers`);
  await cluster.sleep(16_000);
  const next = (await cluster.status()).leaders.controllers;
  expect(next).not.toBe(first);
  expect(threads()).toEqual(few.controllers.map((name) => `${next}/controllers/${name}`));
});

test('an unknown actor name is rejected with a list of valid names', async () => {
  await using cluster = await Cluster.start(few);
  await cluster.spawn('chat', tally);
  await expect(cluster.kill('master-0/controllers/job')).rejects.toThrow('the controllers are deployment-controller');
  await expect(cluster.pause('chat/room-1')).rejects.toThrow('no actor chat/room-1; chat has no children');
  await expect(Cluster.start({ ...bare, dedicatedThreads: true, nodesPerThread: 2 })).rejects.toThrow('omit one');
});

test('a component that shares its thread is slowed alone', async () => {
  await using cluster = await Cluster.start({ ...bare, threadsPerMaster: 1 });
  await cluster.slow('master-0/apiserver', { runMs: 1, ofMs: 60_000 });
  await cluster.store.put('door', 'open', { timeoutMs: 100 });
  await expect(cluster.api.list('pods', { timeoutMs: 1_000 })).rejects.toThrow();
});

test('an isolated component still reaches the rest of its member', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 0, simulated: { seed: 1 } });
  await cluster.isolate('master-0/store');
  expect(await cluster.api.create({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'a' } })).toHaveProperty(
    'metadata.uid',
  );
});

test('the program can be isolated until the network heals', async () => {
  await using cluster = await Cluster.start(bare);
  await cluster.isolate('program');
  await cluster.isolate('program');
  await expect(cluster.store.put('door', 'open', { timeoutMs: 500 })).rejects.toThrow();
  await cluster.heal();
  expect(await cluster.store.get('door')).toBeUndefined();
});

test('the actor tree shows the state of each actor', async () => {
  await using cluster = await Cluster.start({ ...few, nodes: 1 });
  const crashing = await cluster.spawn('a-10', tally, { supervision: { backoffMinMs: 1_000 } });
  const stopping = await cluster.spawn('a-9', tally, { supervision: 'stop' });
  for (const actor of [crashing, stopping]) actor.tell('fail');
  await cluster.kill('node-0/proxy');
  await cluster.pause('master-0/api');
  await cluster.sleep(100);
  const rows = flattened(await cluster.actors()).map(({ path, state, mailbox }) => `${path} ${state} ${mailbox}`);
  expect(rows).toEqual([
    'a-9 stopped 0',
    'a-10 restarting 0',
    'master-0/apiserver paused null',
    'master-0/controllers running 0',
    `${controller} running 0`,
    'master-0/controllers/serviceaccount-controller running 0',
    'master-0/store running 0',
    'node-0/kubelet running 0',
    'node-0/proxy killed 0',
    'node-0/runtime running 0',
  ]);
  await cluster.sleep(1_000);
  expect(await actorAt(cluster, 'a-10')).toMatchObject({ state: 'running', restarts: 1 });
  await crashing.stop();
  await cluster.spawn('a-10', tally);
  expect(await actorAt(cluster, 'a-10')).toMatchObject({ restarts: 0 });
});

describe('dead letters', () => {
  test('of the program and of actors are counted, and reported together', async () => {
    await using cluster = await Cluster.start(bare);
    const { letters, lines } = recorded(cluster);
    const sender = await cluster.spawn('sender', tally);
    const receiver = await cluster.spawn('receiver', tally);
    await receiver.kill();
    await cluster.sleep(100);
    for (let sent = 0; sent < 50; sent++) {
      receiver.tell('add');
      sender.tell('forward', 'nobody');
      await cluster.sleep(10);
    }
    await cluster.sleep(2_000);
    expect(letters().map(({ from, to, messageType, count }) => `${from} ${to} ${messageType} ${count}`)).toEqual([
      'main/bridge receiver add 1',
      'sender nobody add 50',
      'main/bridge receiver add 49',
    ]);
    expect(lines()).toHaveLength(3);
    expect(lines()[1]).toBe('50 dead letters to nobody: no actor runs at that path');
    expect((await actorAt(cluster, 'receiver'))?.deadLetters).toBe(50);
    await using fork = await cluster.fork();
    expect((await fork.status()).deadLetters).toBe(100);
  });

  test('to many receivers take a few lines, and the last ones are reported at the stop', async () => {
    const cluster = await Cluster.start(bare);
    const { letters, lines } = recorded(cluster);
    const sender = await cluster.spawn('sender', tally);
    sender.tell('forward', 'first');
    await sender.ask('count');
    for (let sent = 0; sent < 100; sent++) sender.tell('forward', `nobody-${sent}`);
    await sender.ask('count');
    await cluster.stop();
    expect(letters()).toHaveLength(101);
    expect([lines().length, lines().at(-1)]).toEqual([7, '95 dead letters besides these']);
  });

  test('do not result from failovers', async () => {
    await using cluster = await Cluster.start({ masters: 3, nodes: 1, simulated });
    const { lines } = recorded(cluster);
    const steps = [
      { kill: 'leader', for: '3s' },
      { at: '5s', pause: 'leader', for: '5s' },
      { at: '12s', isolate: 'controllers leader', for: '4s' },
      { at: '17s', kill: 'node-0', for: '1s' },
    ];
    await cluster.faults.run({ steps });
    await cluster.ready();
    expect([(await cluster.status()).deadLetters, lines()]).toEqual([0, []]);
  });
});
