/**
 * Adding and removing masters in the simulator, with one situation in each test. Incomplete changes are undone or
 * continue automatically. All actors with a list of masters receive the new ones.
 */
import { expect, test } from 'vitest';
import { Cluster, StoreRequestError } from '../../../src/index.ts';

async function membersOf(cluster: Cluster): Promise<string> {
  const leader = (await cluster.storeStatuses()).find(({ role }) => role === 'leader');
  return `${leader?.membership.voters.join() ?? '?'} + ${leader?.membership.learners.join() ?? '?'}`;
}

async function until(cluster: Cluster, limitMs: number, condition: () => Promise<boolean>): Promise<void> {
  const endMs = cluster.nowMs() + limitMs;
  while (!(await condition())) {
    expect(cluster.nowMs()).toBeLessThan(endMs);
    await cluster.sleep(2);
  }
}

test('the join of a master that cannot catch up is rolled back completely', async () => {
  await using cluster = await Cluster.start({ simulated: { seed: 1 }, masters: 1, nodes: 0 });
  const cut = { drop: 1 };
  await cluster.disturb({ from: 'master-0', to: 'master-1', ...cut }, { from: 'master-1', to: 'master-0', ...cut });
  await expect(cluster.addMaster()).rejects.toMatchObject({ name: 'MembershipError', code: 'timeout' });
  expect(cluster.masters()).toEqual(['master-0']);
  expect(() => cluster.member('master-1')).toThrow('no member master-1');
  expect(await membersOf(cluster)).toBe('1 + ');
  await cluster.removeMaster('master-1');
  expect((await cluster.addMaster()).name).toBe('master-2');
  expect(await membersOf(cluster)).toBe('1,3 + ');
});

test('a learner serves requests but does not count towards the quorum until it is promoted', async () => {
  await using cluster = await Cluster.start({ simulated: { seed: 4 }, masters: 2, nodes: 0 });
  const { name } = await cluster.addMaster({ learner: true });
  expect(await membersOf(cluster)).toBe('1,2 + 3');
  expect((await cluster.status()).masters.map(({ ready }) => ready)).toEqual([true, true, true]);
  await cluster.kill(name);
  await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'written' } });
  await cluster.restart(name);
  await cluster.ready();
  await cluster.promoteMaster(name);
  await cluster.promoteMaster(name);
  expect(await membersOf(cluster)).toBe('1,2,3 + ');
  await expect(cluster.promoteMaster('master-9')).rejects.toThrow('no master master-9');
  await cluster.addMaster({ learner: true });
  await cluster.removeMaster('master-3');
  expect(await membersOf(cluster)).toBe('1,2,3 + ');
});

test('a join interrupted by quorum loss is rolled back once the quorum returns', async () => {
  await using cluster = await Cluster.start({ simulated: { seed: 2 }, masters: 3, nodes: 0 });
  // It hears nothing of the others, so a learner is what it stays.
  await cluster.disturb(...cluster.masters().map((from) => ({ from, to: 'master-3', drop: 1 })));
  const join = cluster.addMaster().catch((error: unknown) => error);
  await until(cluster, 5_000, async () => (await membersOf(cluster)) === '1,2,3 + 4');
  await Promise.all(['master-0', 'master-1'].map((name) => cluster.kill(name)));
  expect(await join).toMatchObject({ name: 'MembershipError', code: 'timeout' });
  expect(cluster.masters()).toEqual(['master-0', 'master-1', 'master-2']);
  expect(isGone(cluster, 'master-3')).toBe(true);
  await Promise.all(['master-0', 'master-1'].map((name) => cluster.restart(name)));
  await until(cluster, 30_000, async () => (await membersOf(cluster)) === '1,2,3 + ');
  await cluster.ready();
});

test('a removal interrupted by quorum loss resumes automatically', async () => {
  await using cluster = await Cluster.start({ simulated: { seed: 3 }, masters: 3, nodes: 1 });
  const gone: string[] = [];
  cluster.events$.subscribe((event) => event.type === 'masterRemoved' && gone.push(event.name));
  const [first = '', second = '', third = ''] = cluster.masters();
  const leave = cluster.removeMaster(third).catch((error: unknown) => error);
  await until(cluster, 5_000, async () => !cluster.masters().includes(third));
  await cluster.kill(first);
  await cluster.kill(second);
  expect(await leave).toMatchObject({ name: 'MembershipError', code: 'timeout' });
  await cluster.restart(first);
  await cluster.restart(second);
  await until(cluster, 30_000, async () => (await membersOf(cluster)) === '1,2 + ' && isGone(cluster, third));
  expect(gone).toEqual([third]);
  await cluster.removeMaster(third);
  await cluster.ready();
});

test('the leader can fail as soon as a master is removed, although its messages were slow', async () => {
  await using cluster = await Cluster.start({ simulated: { seed: 5 }, masters: 4, nodes: 0 });
  const leader = await cluster.leader();
  const [removed, ...staying] = cluster.masters().filter((name) => name !== leader.name);
  await cluster.disturb(...staying.map((to) => ({ from: leader.name, to, delayMinMs: 80, delayMaxMs: 80 })));
  await cluster.removeMaster(removed);
  expect((await cluster.storeStatuses()).map(({ membership }) => membership.voters.length)).toEqual([3, 3, 3]);
  await leader.pause();
  expect(staying).toContain((await cluster.waitForNewLeader(leader)).name);
});

test.each([0, 1, 2])('the leader can leave although it cannot reach follower %i', async (index) => {
  await using cluster = await Cluster.start({ simulated: { seed: 5 }, masters: 4, nodes: 0 });
  const { name } = await cluster.leader();
  const others = cluster.masters().filter((each) => each !== name);
  await cluster.disturb({ from: name, to: others[index], drop: 1 }, { from: others[index], to: name, drop: 1 });
  await cluster.removeMaster(name);
  expect(cluster.masters()).toEqual(others);
});

test('a removed replica keeps running for as long as the others count on its vote', async () => {
  await using cluster = await Cluster.start({
    simulated: { seed: 5 },
    controlPlane: [{ count: 4, parts: ['store'] }],
    nodes: 0,
    controllers: [],
    scheduler: false,
  });
  const leader = await cluster.leader();
  const [removed, ...staying] = cluster.masters().filter((name) => name !== leader.name);
  const statusOf = async (name) => (await cluster.storeStatuses()).find((each) => each.name === name);
  const votersOf = async (name) => (await statusOf(name)).membership.voters.length;
  // The followers get the removal, and the leader commits it. They never hear of that.
  const { lastIndex } = await statusOf(leader.name);
  await cluster.disturb(...staying.map((from) => ({ from, to: leader.name, delayMinMs: 80, delayMaxMs: 80 })));
  const removal = cluster.removeMaster(removed);
  while ((await statusOf(staying[1])).lastIndex === lastIndex) await cluster.sleep(1);
  await cluster.sleep(10);
  await cluster.partition([leader.name], [staying[0]], [staying[1]], [removed]);
  await cluster.sleep(6_000);
  expect(await Promise.all([leader.name, ...staying].map(votersOf))).toEqual([3, 4, 4]);
  await leader.kill();
  await cluster.heal();
  await cluster.waitForNewLeader(leader);
  await removal;
  await cluster.store.put('key', 'value');
  expect((await cluster.storeStatuses()).map(({ name }) => name)).toEqual(staying);
});

test('concurrent membership changes are serialized', async () => {
  await using cluster = await Cluster.start({ simulated: { seed: 4 }, masters: 2, nodes: 0 });
  const [one, two] = await Promise.all([
    cluster.addMaster(),
    cluster.addMaster(),
    cluster.removeMaster('master-0'),
    cluster.removeMaster('master-0'),
  ]);
  expect([one.name, two.name, cluster.masters().join()]).toEqual([
    'master-2',
    'master-3',
    'master-1,master-2,master-3',
  ]);
  const refused = await Promise.allSettled(cluster.masters().map((name) => cluster.removeMaster(name)));
  expect(refused.map(({ status }) => status)).toEqual(['fulfilled', 'fulfilled', 'rejected']);
  await expect(cluster.removeMaster('master-3')).rejects.toMatchObject({ code: 'lastMaster' });
  for (let count = 1; count < 7; count += 1) await cluster.addMaster();
  await expect(cluster.addMaster()).rejects.toMatchObject({ code: 'tooMany' });
  await cluster.ready();
});

test.each([5, 6, 7])('seed %i: no component depends on the initial masters', async (seed) => {
  await using cluster = await Cluster.start({ simulated: { seed }, masters: 1, nodes: 2 });
  const founders = cluster.masters();
  const leaders: string[] = [];
  cluster.storeLeader$.subscribe(({ leader }) => void leaders.push(leader));
  const lock = await cluster.acquireLock('mine');
  let lost = 0;
  lock.lost$.subscribe(() => {
    lost += 1;
  });
  const events: string[] = [];
  cluster.api.watch('configmaps').subscribe(({ object }) => void events.push(object.metadata.name ?? ''));
  for (let count = 0; count < 3; count += 1) await cluster.addMaster();
  for (const name of founders) await cluster.removeMaster(name);
  await cluster.ready();
  await cluster.apply('apiVersion: v1\nkind: ConfigMap\nmetadata: { name: later }\n');
  await cluster.kill((await cluster.leader()).name);
  const { leaders: held } = await cluster.status();
  await until(cluster, 10_000, async () => (await cluster.status()).leader !== null);
  await cluster.apply(
    'apiVersion: apps/v1\nkind: Deployment\nmetadata: { name: web }\nspec: { replicas: 3, selector: { matchLabels: { app: web } }, template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: web, image: "web:1" }] } } }\n',
  );
  await cluster.waitFor('deployment/web', 'Available', { timeoutMs: 30_000 });
  for (const node of cluster.nodes()) await cluster.waitFor(`node/${node}`, 'Ready');
  expect(founders).not.toContain(held.store);
  expect(leaders.at(-1)).toBe((await cluster.leader()).name);
  expect(lost).toBe(0);
  await lock.release();
});

test('adding and removing masters fails at most two writes', async () => {
  await using cluster = await Cluster.start({ simulated: { seed: 8 }, masters: 1, nodes: 0 });
  const last = { isOver: false };
  let written = 0;
  const failures: string[] = [];
  const write = async (): Promise<void> => {
    for (; !last.isOver; written += 1) {
      await cluster.store.put(`k/${written}`, 'v').catch((error: unknown) => {
        if (!(error instanceof StoreRequestError)) throw error;
        failures.push(error.code);
      });
    }
  };
  const writing = write();
  for (let count = 0; count < 2; count += 1) await cluster.addMaster();
  for (const name of ['master-0', 'master-1']) await cluster.removeMaster(name);
  last.isOver = true;
  await writing;
  expect(written).toBeGreaterThan(20);
  // Handing over costs at most the write that was on its way.
  expect(failures.length).toBeLessThan(3);
});

test.each([1, 2, 3, 4, 5, 6])(
  'seed %i: the last master knows that it is alone, though it dies as soon as the other one has left',
  async (seed) => {
    await using cluster = await Cluster.start({ simulated: { seed }, masters: 2, nodes: 0 });
    await cluster.removeMaster('master-1');
    await cluster.kill('master-0/store');
    await cluster.restart('master-0/store');
    await cluster.ready();
    await cluster.store.put('k', 'v');
  },
);

test('stopping a cluster during a membership change is immediate and rejects pending calls', async () => {
  const cluster = await Cluster.start({ simulated: { seed: 9 }, masters: 2, nodes: 0 });
  const changes = [cluster.addMaster(), cluster.removeMaster('master-0'), cluster.addMaster()];
  const outcomes = Promise.all(changes.map((change) => change.catch((error: Error) => error.message)));
  await cluster.stop();
  expect(await outcomes).toEqual(Array.from({ length: 3 }, () => 'the cluster is stopping'));
});

function isGone(cluster: Cluster, name: string): boolean {
  try {
    cluster.member(name);
    return false;
  } catch {
    return true;
  }
}
