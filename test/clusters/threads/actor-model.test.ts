/** Payloads, crashes, lifecycle, mailboxes, streams and children of spawned actors, on threads and in simulation. */
import { deepStrictEqual } from 'node:assert';
import * as fc from 'fast-check';
import { filter, firstValueFrom, lastValueFrom, take, toArray } from 'rxjs';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { cloneable, shapeOf } from '../../runtime/host/cloneable.ts';
import * as actors from './model-actors.ts';
import slowlyLoading from './slowly-loading-actor.ts';

const patient = { timeoutMs: 60_000 };
const full = { name: 'RangeError', message: 'disk is full' };
const numbers = (count: number) => Array.from({ length: count }, (_, index) => index);

describe.each([
  ['on threads', {}],
  ['in simulation', { simulated: { seed: 1 } }],
])('%s', (where, options) => {
  let cluster: Cluster;
  const spawned = [];

  beforeAll(async () => {
    cluster = await Cluster.start({ nodes: 0, controllers: [], scheduler: false, ...options });
    // These keep the two threads, whose start would otherwise take most of the time.
    for (const thread of ['one', 'two']) await cluster.spawn(thread, actors.journal, { thread });
  });
  afterEach(async () => {
    await cluster.heal();
    for (const actor of spawned.splice(0).reverse()) await actor.stop();
  });
  afterAll(() => cluster.stop());

  async function spawn(name: string, definition, settings = {}) {
    const actor = await cluster.spawn(name, definition, { thread: 'one', ...settings });
    spawned.push(actor);
    return actor;
  }

  async function until(holds: () => unknown): Promise<void> {
    while (!(await holds())) await cluster.sleep(10);
  }

  const statusOf = (actor, status: string) => firstValueFrom(actor.status$.pipe(filter((now) => now === status)));

  test('a value arrives as structuredClone delivers it, or its field is named', async () => {
    const journal = await spawn('journal', actors.journal);
    const values = await fc.sample(cloneable, { numRuns: 300 });
    for (const value of values) journal.tell('note', value);
    const notes = await journal.ask('notes', undefined, patient);
    deepStrictEqual(
      notes.map((note) => shapeOf(note)),
      values.map((value) => shapeOf(structuredClone(value))),
    );
    expect(() => journal.tell('note', { items: [() => {}] })).toThrow('tell: message.items[0] must be data');
  });

  describe('crashes', () => {
    test.each(Object.keys(actors.slips))('an uncaught error in a %s crashes only its actor', async (slip) => {
      const [a, b] = [await spawn('a', actors.careless, { supervision: 'stop' }), await spawn('b', actors.careless)];
      a.tell(slip);
      await until(() => a.crashes.length > 0);
      await expect(a.ask('ping')).rejects.toMatchObject({ failure: { code: 'noSuchActor' }, cause: full });
      expect([a.crashes, b.crashes, await b.ask('ping')]).toMatchObject([[full], [], 'pong']);
    });

    test('a forgotten await crashes the actor, and what it has sent before a crash arrives', async () => {
      const [journal, a] = [await spawn('journal', actors.journal), await spawn('a', actors.careless)];
      a.tell('ask');
      await until(() => a.crashes.length === 1);
      a.tell('afterTell');
      await until(() => a.crashes.length === 2);
      expect(a.crashes).toMatchObject([{ name: 'AskFailedError' }, full]);
      expect(await journal.ask('notes')).toEqual(['last words']);
    });

    test('a first start that fails is reported with its own error, and leaves the name free', async () => {
      await expect(spawn('a', actors.failing)).rejects.toMatchObject(full);
      await expect(spawn('a', actors.rejecting, { supervision: 'stop' })).rejects.toMatchObject(full);
      await expect(spawn('a', slowlyLoading)).rejects.toMatchObject(full);
      await expect((await spawn('a', actors.failingLate)).ask('anything')).rejects.toMatchObject({ cause: full });
    });

    test('messages wait for a restart, and a stop cancels it', async () => {
      const a = await spawn('a', actors.source, { supervision: { backoffMinMs: 300, backoffMaxMs: 300 } });
      a.tell('crash');
      await until(() => a.crashes.length === 1);
      expect(await lastValueFrom(a.stream$('list'))).toBe(3);
      const b = await spawn('b', actors.source, { supervision: { backoffMinMs: 1e6, backoffMaxMs: 1e6 } });
      b.tell('crash');
      await statusOf(b, 'restarting');
      const waiting = b.ask('state', undefined, patient).catch((error) => error.failure.code);
      await b.stop();
      expect(await waiting).toBe('noSuchActor');
    });
  });

  describe('lifecycle', () => {
    async function spawnTicking() {
      const channel = new BroadcastChannel(where);
      const posts: [string, number][] = [];
      channel.addEventListener('message', ({ data }) => posts.push(data));
      onTestFinished(() => channel.close());
      const journal = await spawn('journal', actors.journal);
      const a = await spawn('a', actors.ticking, { args: where });
      const wordsOf = (life: number) => posts.flatMap(([word, from]) => (from === life ? [word] : []));
      return { a, journal, wordsOf, life: await a.ask('life') };
    }

    test('a crash aborts the signal, calls the hook and ends the timers', async () => {
      const { a, wordsOf, life } = await spawnTicking();
      await until(() => wordsOf(life).includes('interval') && wordsOf(life).includes('rxjs'));
      a.tell('crash');
      await until(() => a.crashes.length > 0);
      const next = await a.ask('life');
      await until(() => wordsOf(next).length > 20);
      expect([wordsOf(life).slice(-2), a.crashes]).toMatchObject([['abort', 'hook'], [full]]);
    });

    test.each(['stop', 'quit'])('a %s waits for the hook, and aborted work is no crash', async (how) => {
      const { a, journal } = await spawnTicking();
      if (how === 'stop') await a.stop();
      else a.tell('quit');
      await statusOf(a, 'terminated');
      expect([await journal.ask('notes'), a.crashes]).toEqual([['flushed'], []]);
    });
  });

  describe('mailboxes', () => {
    test.each([
      [{}, [true, true]],
      [{ concurrency: 1 }, [true, false]],
    ])('with %o, two withdrawals of the full balance give %o', async (args, results) => {
      const a = await spawn('a', actors.account, { args });
      expect(await Promise.all([a.ask('withdraw', 100), a.ask('withdraw', 100)])).toEqual(results);
    });

    test('20,000 tells arrive', async () => {
      const a = await spawn('a', actors.account, { args: {} });
      for (let sent = 0; sent < 20_000; sent += 1) a.tell('add');
      expect(await a.ask('count', undefined, patient)).toBe(20_000);
    });

    test('send waits for room in the mailbox', async () => {
      const a = await spawn('a', actors.account, { args: {} });
      for (let sent = 0; sent < 256; sent += 1) await a.send('wait');
      let hasRoom = false;
      const last = a.send('wait', undefined, patient).then(() => (hasRoom = true));
      expect([await a.ask('count'), hasRoom]).toEqual([0, false]);
      await Promise.all([a.ask('open'), last]);
      expect(await a.ask('count')).toBe(257);
    });
  });

  describe('streams', () => {
    test('a stream completes, fails with its error, or is refused', async () => {
      const a = await spawn('a', actors.source);
      const all = (type: string) => lastValueFrom(a.stream$(type).pipe(toArray()));
      expect(await all('list')).toEqual([1, 2, 3]);
      const read = [];
      const reading = async () => {
        for await (const item of a.stream$('broken')) read.push(item);
      };
      await expect(reading()).rejects.toMatchObject({ name: 'StreamEndedError', reason: 'failed', cause: full });
      await expect(all('unsendable')).rejects.toThrow('the item of unsendable.run must be data');
      await expect(all('toString')).rejects.toMatchObject({ reason: 'rejected' });
      expect([read, a.crashes]).toEqual([[1], []]);
    });

    test('unsubscribing ends the source, and a crash ends the subscription', async () => {
      const a = await spawn('a', actors.source);
      const first = firstValueFrom(a.stream$('news'));
      a.tell('announce', 7);
      expect(await first).toBe(7);
      expect(await lastValueFrom(a.stream$('numbers', Infinity).pipe(take(500)))).toBe(499);
      await until(async () => (await a.ask('state')).open === 0);
      expect(await a.ask('state')).toMatchObject({ isObserved: false });
      const second = firstValueFrom(a.stream$('news'));
      a.tell('crash');
      await expect(second).rejects.toMatchObject({ reason: 'peerFailed', cause: full });
    });

    test('a slow reader slows down all stages of a pipeline', async () => {
      const a = await spawn('a', actors.source);
      const b = await spawn('b', actors.doubler, { args: a, thread: 'two' });
      let read = 0;
      for await (const item of b.stream$('doubled', 1_000)) {
        expect(item).toBe(2 * read++);
        expect((await a.ask('state')).produced - read).toBeLessThan(200);
      }
      expect(read).toBe(1_000);
    });

    test('an Observable that outruns its subscriber ends with overflow', async () => {
      const a = await spawn('a', actors.source);
      await expect(lastValueFrom(a.stream$('flood'))).rejects.toMatchObject({ reason: 'overflow' });
    });

    test('a stream loses nothing on a link that drops messages', async () => {
      const a = await spawn('a', actors.source);
      const b = await spawn('b', actors.doubler, { args: a, thread: 'two' });
      await cluster.disturb({ from: 'a', to: 'b', drop: 0.02 }, { from: 'b', to: 'a', drop: 0.3 });
      expect(await b.ask('all', 300, patient)).toEqual(numbers(300));
    });
  });

  describe.each([{}, { thread: 'two' }])('children with %o', (placement) => {
    let journal;
    // The stop hooks write to it, and would crash without it.
    beforeEach(async () => {
      journal = await spawn('journal', actors.journal);
    });

    test('a child has its own state, and its reference can be sent', async () => {
      const [a, b] = [await spawn('a', actors.parent), await spawn('b', actors.parent, { thread: 'two' })];
      const child = await a.ask('spawn', ['x', placement]);
      expect([child.name, await child.ask('count'), await b.ask('relay', child), await a.ask('count')]).toEqual([
        'a/x',
        1,
        2,
        1,
      ]);
      expect(await cluster.actor('a/x').ask('count')).toBe(3);
      await expect(a.ask('spawn', ['x', placement])).rejects.toThrow('a/x exists already');
      await expect(a.ask('spawn', ['Lobby 1', placement])).rejects.toThrow('lower-case letters');
    });

    test('a child restarts, stops or escalates by its supervision, and its parent sees that', async () => {
      const a = await spawn('a', actors.parent);
      const x = await a.ask('spawn', ['x', placement]);
      x.tell('crash');
      await until(async () => (await a.ask('seen')).length === 3);
      const y = await a.ask('spawn', ['y', { supervision: 'stop', ...placement }]);
      y.tell('crash');
      await until(async () => (await a.ask('seen')).length === 5);
      expect(await a.ask('seen')).toEqual(['running', 'restarting', 'running', 'running', 'terminated']);
      expect([x.crashes, a.crashes]).toMatchObject([[full], []]);
      (await a.ask('spawn', ['y', { supervision: 'escalate', ...placement }])).tell('crash');
      await statusOf(x, 'terminated');
      await until(() => a.crashes.length > 0);
      expect([a.crashes, await a.ask('seen')]).toMatchObject([[full], []]);
    });

    test('children stop before their parent, and a name can be used again', async () => {
      const a = await spawn('a', actors.parent);
      await a.ask('cycle', placement, patient);
      for (let round = 0; round < 2; round += 1)
        await expect(a.ask('spawnFailing', placement)).rejects.toMatchObject({ cause: full });
      await (await a.ask('spawn', ['x', placement])).stop();
      await a.ask('spawn', ['y', placement]);
      await a.stop();
      expect(await journal.ask('notes')).toEqual(['a/short', 'a/short', 'a/short', 'a/x', 'a/y', 'a']);
    });
  });

  test('an actor uses the store without a lock, and lists and updates objects', async () => {
    const a = await spawn('a', actors.client);
    expect(await a.ask('store', undefined, patient)).toEqual(['seat/1', 'ann']);
    expect(await a.ask('api', undefined, patient)).toEqual(['Conflict', [{ is: 'on' }]]);
  });
});

test('timers, streams and children are deterministic in a simulation and in a fork', async () => {
  const hashes = [];
  for (let run = 0; run < 2; run += 1) {
    await using cluster = await Cluster.start({ nodes: 0, simulated: { seed: 1 } });
    const source = await cluster.spawn('source', actors.source);
    const careless = await cluster.spawn('careless', actors.careless);
    await (await cluster.spawn('parent', actors.parent)).ask('spawn', ['x']);
    for await (const number of source.stream$('numbers', 200)) if (number % 50 === 0) careless.tell('timeout');
    await cluster.sleep(100);
    await using fork = await cluster.fork();
    for (const each of [cluster, fork]) expect(await each.actor('parent/x').ask('count')).toBe(1);
    hashes.push(cluster.traceHash(), fork.traceHash());
  }
  expect(new Set(hashes).size).toBe(1);
});

test('a stop hook has two seconds', async () => {
  await using cluster = await Cluster.start({ nodes: 0, simulated: { seed: 1 } });
  const journal = await cluster.spawn('journal', actors.journal);
  const actor = await cluster.spawn('a', actors.lingering);
  const startMs = cluster.nowMs();
  await actor.stop();
  expect([await journal.ask('notes'), Math.round((cluster.nowMs() - startMs) / 100)]).toEqual([['still here'], 20]);
});

test('the end of its thread is a crash of an actor, under its supervision', async () => {
  await using cluster = await Cluster.start({ nodes: 0, controllers: [], scheduler: false });
  const stays = await cluster.spawn('stays', actors.journal, { thread: 'shared' });
  const actor = await cluster.spawn('a', actors.exiting, { thread: 'shared', supervision: 'stop' });
  actor.tell('exit');
  while (actor.crashes.length === 0) await cluster.sleep(10);
  while (!(await stays.ask('notes').catch(() => false))) await cluster.sleep(10);
  expect(actor.crashes).toMatchObject([{ message: expect.stringContaining('the thread thread.shared has ended') }]);
  await expect(actor.send('exit')).rejects.toThrow('noSuchActor');
});

test('with one message at a time, a timeout neither ends a handler nor starts a waiting one', async () => {
  await using cluster = await Cluster.start({ nodes: 0, simulated: { seed: 1 } });
  const a = await cluster.spawn('a', actors.account, { args: { concurrency: 1 } });
  await Promise.allSettled([a.ask('withdraw', 60, { timeoutMs: 25 }), a.ask('withdraw', 30, { timeoutMs: 1 })]);
  expect([await a.ask('withdraw', 60), await a.ask('withdraw', 40)]).toEqual([false, true]);
});

test.each([{}, { thread: 'other' }])(
  'a killed child with %o comes back, and its parent can replace it',
  async (place) => {
    await using cluster = await Cluster.start({ nodes: 0, simulated: { seed: 1 } });
    const parent = await cluster.spawn('a', actors.parent);
    const child = await parent.ask('spawn', ['x', place]);
    await child.kill();
    await cluster.sleep(100);
    await child.restart();
    await cluster.sleep(100);
    expect([await child.ask('count'), await child.ask('count')]).toEqual([1, 2]);
    await parent.ask('spawn', ['x', place]);
    expect(await child.ask('count')).toBe(1);
    await expect(parent.ask('spawn', ['x', place])).rejects.toThrow('a/x exists already');
    expect(parent.crashes).toEqual([]);
  },
);
