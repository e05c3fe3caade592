/** One order, one stop and one supervision for top-level actors and children, on threads and in simulation. */
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { stress } from '../../../src/lab.ts';
import { boss as bossActor, doomed, hasty, quitter, worker } from './stopping-actors.ts';
import { patient, until } from './until.ts';

const isAlive = (actor) =>
  actor.ask('ping').then(
    () => true,
    () => false,
  );

describe.each([
  ['on threads', {}],
  ['in simulation', { simulated: { seed: 1 } }],
])('%s', (_where, options) => {
  let cluster: Cluster;
  let boss;

  beforeAll(async () => {
    cluster = await Cluster.start({ kubernetes: false, ...options });
    boss = await cluster.spawn('boss', bossActor);
    await cluster.spawn('keeps-the-thread', worker, { thread: 'pool' });
  });
  afterAll(() => cluster.stop());

  const deadLetters = async () => (await cluster.status()).deadLetters ?? 0;

  describe.each([
    ['a top-level actor with its own thread', () => cluster.spawn('job', worker)],
    ['a top-level actor on a shared thread', () => cluster.spawn('job', worker, { thread: 'pool' })],
    ["a child on its parent's thread", () => boss.ask('spawn', ['job'], patient)],
    ['a child on another thread', () => boss.ask('spawn', ['job', 'pool'], patient)],
  ])('%s', (_kind, spawn) => {
    let job;
    beforeEach(async () => {
      job = await spawn();
    });
    afterEach(async () => {
      await cluster.heal();
      await job.stop();
    });

    test('delivers its tells before its reply, and more than a window of them before terminated', async () => {
      expect(await boss.ask('resultsBeforeReply', job.name, patient)).toBe(3);
      expect(await boss.ask('resultsBeforeEnd', [job.name, 20_000], patient)).toBe(20_000);
    });

    test('delivers its delayed tells before terminated', async () => {
      await cluster.disturb({ from: job.name, to: 'boss', delayMinMs: 20, delayMaxMs: 60 });
      expect(await boss.ask('resultsBeforeEnd', [job.name, 5], patient)).toBe(5);
    });

    test('handles no request after it has called stop(), and its name is free at once', async () => {
      const [, later] = await Promise.all([job.ask('quit'), job.ask('ping').catch((error) => error.failure.code)]);
      expect(later).toMatch(/peerFailed|noSuchActor/);
      expect(await isAlive(await spawn())).toBe(true);
    });

    test('confirms the send that makes it stop', async () => {
      await expect(job.send('finish', 0)).resolves.toBeUndefined();
    });

    test.each([false, true])('reports its waiting tells and sends as dead letters, paused: %s', async (isPaused) => {
      const before = await deadLetters();
      await job.send('wait');
      await job.send('note');
      if (isPaused) await job.pause();
      for (let sent = 0; sent < 100; sent += 1) job.tell('note');
      await job.stop();
      await until(cluster, async () => (await deadLetters()) >= before + 101);
      if (job.name.includes('/')) await job.resume();
    });

    test('is not restarted if it is stopped while it crashes', async () => {
      await boss.ask('crashAndStop', job.name, patient);
      expect(await isAlive(job)).toBe(false);
      expect(await isAlive(await spawn())).toBe(true);
    });

    test('is not restarted if another actor stops it while a fault holds it down', async () => {
      await cluster.faults.run(
        { steps: [{ kill: `actor ${job.name}`, for: '1h', until: 'healed' }] },
        { onFault: ({ untilMs }) => untilMs === null && void boss.ask('stop', job.name).then(() => cluster.heal()) },
      );
      expect(await isAlive(job)).toBe(false);
    });
  });

  test.each([1, 20_000])('a paused actor gets the last %i tells of one whose thread has ended', async (count) => {
    // The end of the thread races with its last batch.
    for (let round = 0; round < (count === 1 && 'simulated' in options ? 50 : 1); round += 1) {
      const job = await cluster.spawn('job', worker);
      const before = await boss.ask('resultsBeforeReply', job.name, patient);
      await boss.pause();
      await cluster.disturb({ from: job.name, to: 'boss', delayMinMs: 20, delayMaxMs: 20 });
      await job.ask('report', count, patient);
      await job.stop();
      await cluster.heal();
      await boss.resume();
      await until(cluster, async () => (await boss.ask('results', undefined, patient)) === before + count);
    }
  });

  test('a name is free at once after each of many stops', async () => {
    for (let round = 0; round < 300; round += 1) {
      const job = await cluster.spawn('reused', worker, { thread: 'pool' });
      expect(await Promise.all([job.ask('quit'), isAlive(job)])).toEqual([undefined, false]);
    }
  });

  test('the start and the crash of a child are known as soon as a message shows them', async () => {
    for (let round = 0; round < ('simulated' in options ? 10 : 300); round += 1) {
      const job = await boss.ask('spawn', [`new-${round}`, 'pool'], patient);
      const { faults } = await cluster.faults.run({ steps: [{ pause: `actor ${job.name}`, for: '1ms' }] });
      expect(faults).toMatchObject([{ targets: [job.name], prevented: null }]);
      await job.ask('ping');
      await boss.ask('crashAndStop', job.name, patient);
      expect(job.crashes).toHaveLength(1);
    }
  });

  test('an object with 70,000 keys arrives as a request and as a reply', async () => {
    const value = Object.fromEntries(Array.from({ length: 70_000 }, (_, index) => [`key-${index}`, index]));
    const echo = await cluster.actor('keeps-the-thread').ask('echo', value, patient);
    expect(JSON.stringify(echo)).toBe(JSON.stringify(value));
  });

  test('a child is reached while its thread is still starting', async () => {
    const parent = await cluster.spawn('hasty', hasty, { thread: 'pool', args: 'new' });
    expect(await cluster.actor('hasty/far').ask('ping', undefined, patient)).toBe('alive');
    await parent.stop();
  });

  test('a crash that a child escalates does not reject the spawn of its parent', async () => {
    for (let round = 0; round < 20; round += 1) {
      const parent = await cluster.spawn('doomed', doomed, { thread: 'pool', supervision: 'stop' });
      await until(cluster, () => parent.crashes.length === 1);
      await parent.stop();
    }
  });

  test('the limit of a top-level actor is final until the program restarts it or uses its name again', async () => {
    const settings = { thread: 'pool', supervision: { restartsMax: 1 } };
    const job = await cluster.spawn('job', worker, settings);
    const exhaust = async () => {
      for (const count of [job.crashes.length + 1, job.crashes.length + 2]) {
        job.tell('crash');
        await until(cluster, () => job.crashes.length === count);
      }
      await cluster.restart('thread.pool');
      expect(await isAlive(job)).toBe(false);
    };
    await exhaust();
    await job.restart();
    await exhaust();
    await cluster.spawn('job', worker, settings);
    expect(await isAlive(job)).toBe(true);
    await job.stop();
  });

  test('the program can still get and restart an actor that has stopped itself', async () => {
    await (await cluster.spawn('job', worker, { thread: 'pool' })).ask('quit');
    await until(cluster, async () => (await cluster.actors()).every(({ path }) => path !== 'job'));
    await cluster.actor('job').restart();
    expect(await isAlive(cluster.actor('job'))).toBe(true);
    await cluster.actor('job').stop();
    expect(() => cluster.actor('job')).toThrow('no actor job');
  });
});

test('the deaths of its thread count towards the limit of an actor', async () => {
  await using cluster = await Cluster.start({ kubernetes: false });
  const other = await cluster.spawn('other', worker, { thread: 'pool' });
  const job = await cluster.spawn('job', worker, { thread: 'pool', supervision: { restartsMax: 1 } });
  for (const count of [1, 2]) {
    await until(cluster, () => isAlive(job));
    job.tell('exit');
    await until(cluster, () => job.crashes.length === count);
  }
  await until(cluster, () => isAlive(other));
  expect(await isAlive(job)).toBe(false);
});

test('a pause of the whole cluster during a stop loses no delayed tell', async () => {
  await using cluster = await Cluster.start({ kubernetes: false, simulated: { seed: 1 } });
  const [boss, job] = [await cluster.spawn('boss', bossActor), await cluster.spawn('job', worker)];
  await cluster.disturb({ from: 'job', to: 'boss', delayMinMs: 500, delayMaxMs: 500 });
  await job.ask('report', 3);
  await Promise.all([job.stop(), cluster.faults.run({ steps: [{ at: '100ms', pause: 'cluster', for: '10s' }] })]);
  await until(cluster, async () => (await boss.ask('results')) === 3);
});

test('a tell to a child whose thread has yet to start outlasts the thread of its sender', async () => {
  await using cluster = await Cluster.start({ kubernetes: false, simulated: { seed: 1 } });
  const [boss, sender] = [await cluster.spawn('boss', bossActor), await cluster.spawn('sender', bossActor)];
  await cluster.spawn('job', worker, { thread: 'pool' });
  await cluster.kill('thread.pool');
  await cluster.spawn('hasty', hasty, { args: 'pool' });
  await sender.ask('finish', 'hasty/far');
  await Promise.all([sender.stop(), cluster.sleep(500).then(() => cluster.restart('thread.pool'))]);
  await until(cluster, async () => (await boss.ask('results')) === 1);
});

test('an actor that has called stop() is not restarted for the crash of its child', async () => {
  await using cluster = await Cluster.start({ kubernetes: false, simulated: { seed: 1 } });
  const boss = await cluster.spawn('boss', bossActor);
  for (let round = 0; round < 200; round += 1) {
    const before = await boss.ask('results');
    const parent = await cluster.spawn('quitter', quitter);
    parent.tell('quit', 2);
    await cluster.sleep(200);
    const hasQuit = (await boss.ask('results')) > before;
    expect(await isAlive(cluster.actor('quitter/child')), `round ${round}`).toBe(!hasQuit);
    await parent.stop();
  }
});

test('the workload actors finds nothing on threads', async () => {
  const verdict = await stress({ kubernetes: false, seconds: 4, seed: 1, workloads: ['actors'] });
  expect(verdict.ok, verdict.text).toBe(true);
});
