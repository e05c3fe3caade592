/** An actor ends in the same way wherever it runs: each end at each placement, with the checks of `actors`. */
import { filter, firstValueFrom } from 'rxjs';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { lifecycleGuarantees } from '../../../src/lab/stress/core/actors/lifecycle-guarantees.ts';
import { EpisodeRun } from '../../../src/lab/stress/workloads/actors/episode-run.ts';
import { mortal, witness } from './ending-actors.ts';
import { patient, until } from './until.ts';

const message = (...script) => ({ script, sender: 'test', sequence: 0 });
const outcomeOf = (asked) =>
  asked.then(
    () => 'reply',
    (error) => error.failure.code,
  );
const statusOf = (actor, wanted) => firstValueFrom(actor.status$.pipe(filter((status) => status === wanted)));

const ends = {
  stop: { end: (actor) => actor.stop(), hasHook: true, restarts: false },
  kill: { end: (actor) => actor.kill(), hasHook: false, restarts: false },
  throw: { end: (actor) => actor.tell('tell', message({ type: 'crash' })), hasHook: true, restarts: true },
  exit: { end: (actor) => actor.tell('tell', message({ type: 'exit' })), hasHook: false, restarts: true },
};

describe.each([
  ['on threads', false],
  ['in simulation', true],
])('%s', (_where, isSimulated) => {
  let cluster: Cluster;
  let observer;
  let count = 0;
  const nextName = () => `job-${++count}`;

  beforeAll(async () => {
    cluster = await Cluster.start({ kubernetes: false, masters: 1, ...(isSimulated && { simulated: { seed: 1 } }) });
    observer = await cluster.spawn('witness', witness);
    await cluster.spawn('keeps-the-thread', witness, { thread: 'pool' });
  });
  afterAll(() => cluster.stop());

  describe.each([
    ['its own thread', '', null],
    ['a shared thread', '', 'pool'],
    ["its parent's thread", '/child', null],
    ['another thread than its parent', '/child', 'pool'],
  ])('an actor on %s', (_placement, suffix, thread) => {
    test.each(Object.entries(ends))('ends by %s', async (how, { end, hasHook, restarts }) => {
      const root = nextName();
      const path = root + suffix;
      const common = { supervision: 'restart', concurrency: null, startMs: 0, hookMs: 0, heir: root } as const;
      const actors = [...(suffix === '' ? [] : [{ path: root, thread: null, ...common }]), { path, thread, ...common }];
      const run = new EpisodeRun(cluster, { actors, scripts: [], faults: [] }, 'lock');
      onTestFinished(() => run.close());
      await run.play();
      const { sender } = await cluster.actor(path).ask<{ sender: string }>('reply', message(), patient);
      // An exit on the thread of the parent is a crash of that parent.
      const watched = cluster.actor(how === 'exit' && thread === null ? root : path);
      const seen: string[] = [];
      let asked;
      const watch = watched.status$.pipe(filter((status) => status !== 'unresponsive')).subscribe((status) => {
        if (seen.push(status) === 2) asked = outcomeOf(watched.ask('reply', message(), patient));
      });
      await observer.ask('askAfterEnd', [watched, message()], patient);
      await until(cluster, () => seen.length > 0);

      await end(cluster.actor(path));

      await until(cluster, () => seen.length >= (restarts ? 3 : 2));
      watch.unsubscribe();
      expect(seen).toEqual(restarts ? ['running', 'restarting', 'running'] : ['running', 'terminated']);
      if (how !== 'stop') expect(await asked).toBe(restarts ? 'reply' : 'noSuchActor');
      if (how !== 'stop') expect(await observer.ask('outcome', null, patient)).toBe(await asked);
      const facts = { ...run.facts(), kills: !hasHook };
      expect(run.journal.isRunning(sender), 'its signal is not aborted').toBe(false);
      expect(run.journal.first(sender, 'hook') !== undefined, 'its hook has run').toBe(hasHook);
      const due = lifecycleGuarantees.filter(
        ({ unless = [], needsSimulation }) =>
          !unless.some((fault) => facts[fault]) && (isSimulated || !needsSimulation),
      );
      expect(due.flatMap(({ violations }) => [...violations(run.journal, facts)])).toEqual([]);
      await run.stopActors();
    });
  });

  test.each([{}, { thread: 'pool' }])('a killed actor with %o sends and writes nothing', async (options) => {
    const actor = await cluster.spawn(nextName(), mortal, options);
    await actor.ask('speakOnAbort', null, patient);
    await actor.kill();
    await actor.restart();
    await actor.ask('speak', 'restarted', patient);
    expect(await observer.ask('takeWords', null, patient)).toEqual(['restarted']);
    expect(await cluster.store.get('aborted')).toBeUndefined();
    await actor.stop();
  });

  test.each([
    ['a kill', (actor) => actor.kill()],
    ['a stop', (actor) => actor.stop()],
    ['a stop by another actor', (actor) => observer.ask('stop', actor, patient)],
  ])('after process.exit, %s ends the wait for the restart', async (_how, end) => {
    const actor = await cluster.spawn(nextName(), mortal, { supervision: { backoffMinMs: 1e6, backoffMaxMs: 1e6 } });
    actor.tell('exit');
    await statusOf(actor, 'restarting');
    const waits = Promise.all([outcomeOf(actor.ask('ping', null, patient)), statusOf(actor, 'terminated')]);
    expect(await outcomeOf(actor.ask('ping', null, { timeoutMs: 100 }))).toBe('deadlineExceeded');
    await end(actor);
    expect(await waits).toEqual(['peerFailed', 'terminated']);
  });

  test('after process.exit, requests to an actor that stays down fail', async () => {
    const supervision = { restartsMax: 0, backoffMinMs: 1e6, backoffMaxMs: 1e6 };
    const actor = await cluster.spawn(nextName(), mortal, { supervision });
    actor.tell('exit');
    await statusOf(actor, 'terminated');
    expect(await outcomeOf(actor.ask('ping', null, patient))).toBe('noSuchActor');
  });
});

describe('in virtual time', () => {
  const start = () => Cluster.start({ kubernetes: false, masters: 1, simulated: { seed: 1 } });
  const chunk = new Uint8Array(8 * 2 ** 20);

  test.each(['throw', 'exit'] as const)('the backoff after %s resets only after a quiet incarnation', async (how) => {
    await using cluster = await start();
    const supervision = { backoffMinMs: 1_000, backoffMaxMs: 4_000, resetAfterMs: 1_500, jitter: 0 };
    const actor = await cluster.spawn('job', mortal, { supervision });
    const seconds: number[] = [];
    for (const quietMs of [0, 0, 0, 0, 2_000]) {
      await cluster.sleep(quietMs);
      const crashedMs = cluster.nowMs();
      actor.tell(how);
      await cluster.sleep(10);
      await actor.ask('ping');
      seconds.push(Math.round((cluster.nowMs() - crashedMs) / 1_000));
    }
    expect(seconds).toEqual([1, 2, 4, 4, 1]);
  });

  test.each([
    ['awaits', (actor) => actor.tell('wait', 5_000)],
    ['is paused', (actor) => actor.pause()],
    ['waits for its restart', (actor) => actor.tell('throw')],
  ])('the mailbox of an actor that %s has a byte limit', async (_state, hold) => {
    await using cluster = await start();
    await cluster.spawn('neighbour', witness, { thread: 'pool' });
    const actor = await cluster.spawn('job', mortal, { thread: 'pool', supervision: { backoffMinMs: 5_000 } });
    await hold(actor);
    for (let sent = 0; sent < 20; sent += 1) {
      await cluster.sleep(10);
      actor.tell('save', chunk);
    }
    expect(await outcomeOf(actor.ask('ping'))).toBe('mailboxFull');
    await actor.resume();
    await cluster.sleep(10_000);
    expect(await actor.ask('saved')).toBe(16);
    expect((await cluster.status()).deadLetters).toBe(5);
  });

  test('send waits for room in bytes, and loses nothing', async () => {
    await using cluster = await start();
    const actor = await cluster.spawn('job', mortal);
    actor.tell('wait', 2_000);
    for (let sent = 0; sent < 20; sent += 1) await actor.send('save', chunk);
    expect(await actor.ask('saved')).toBe(20);
  });
});
