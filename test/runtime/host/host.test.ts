/** Tests each guarantee in docs/reference/actors.md, on the same host as on real threads, with a virtual clock. */
import { expect, test } from 'vitest';
import { must } from '../../../src/base/assert.ts';
import type { Effect } from '../../../src/runtime/actor/effect.ts';
import { inputsPerTurn, livenessPingMs, livenessTimeoutMs, stopGraceMs } from '../../../src/runtime/actor/limits.ts';
import { askTwo, echo, nothing, onStart, startPair } from './scripted-actor.ts';

test('an ask is answered with its reply', () => {
  const { universe, scripted } = startPair(onStart(askTwo(7, { n: 1, bytes: new Uint8Array([1, 2]) })), echo);
  universe.runFor(50);
  const [reply] = scripted.of('a/one', 'reply');
  expect(reply?.id).toBe(7);
  expect(reply?.body).toEqual({ n: 1, bytes: new Uint8Array([1, 2]) });
});

test('an ask without a reply fails at its deadline, and the receiver is notified', () => {
  const { universe, scripted } = startPair(onStart(askTwo(1)), nothing);
  universe.runFor(99);
  expect(scripted.of('a/one', 'askFailed')).toEqual([]);
  universe.runFor(50);
  expect(scripted.of('a/one', 'askFailed').map((input) => input.failure)).toEqual([
    { code: 'deadlineExceeded', definite: false },
  ]);
  expect(scripted.of('b/two', 'cancelled')).toHaveLength(1);
});

test('an ask to an unknown path fails at once with a definite error', () => {
  const { universe, scripted } = startPair(
    onStart({ type: 'ask', to: 'c/nobody', id: 1, body: { type: 'echo' }, timeoutMs: 100 }),
    nothing,
  );
  universe.runFor(10);
  expect(scripted.of('a/one', 'askFailed').map((input) => input.failure)).toEqual([
    { code: 'noSuchActor', definite: true },
  ]);
});

test('an ask fails with peerFailed when the asked actor throws', () => {
  const { universe, scripted } = startPair(onStart(askTwo(1)), (input) => {
    if (input.type === 'ask') throw new Error('broken');
    return [];
  });
  universe.runFor(50);
  expect(scripted.of('a/one', 'askFailed').map((input) => input.failure.code)).toEqual(['peerFailed']);
});

test('an ask fails with peerFailed when the thread of the asked actor dies', () => {
  const { universe, scripted } = startPair(onStart(askTwo(1)), nothing);
  universe.runFor(20);
  universe.killThread('b');
  universe.runFor(20);
  expect(scripted.of('a/one', 'askFailed').map((input) => input.failure.code)).toEqual(['peerFailed']);
});

test('messages of all verbs between two actors arrive in the order in which they were sent', () => {
  const effects: Effect[] = [];
  for (let n = 0; n < 300; n += 1) {
    effects.push(n % 3 === 0 ? askTwo(n) : { type: 'send', to: 'b/two', body: { type: 'note', message: n } });
  }
  const { universe, scripted } = startPair(onStart(...effects), echo);
  universe.runFor(50);
  const got = (scripted.seen.get('b/two') ?? []).flatMap((input) =>
    input.type === 'tell'
      ? [(input.body as { message: number }).message]
      : input.type === 'ask'
        ? [(input.body as { request: number }).request]
        : [],
  );
  expect(got).toEqual(Array.from({ length: 300 }, (_, n) => n));
});

test('two actors never share an object', () => {
  const shared = { list: [1, 2, 3] };
  const { universe, scripted } = startPair(
    onStart({ type: 'send', to: 'a/one', body: { type: 'note', message: shared } }),
    nothing,
  );
  universe.runFor(10);
  const tell = must(scripted.of('a/one', 'tell')[0], 'the message did not arrive');
  const { message } = tell.body as unknown as { message: typeof shared };
  expect(message).toEqual(shared);
  expect(message).not.toBe(shared);
});

test('a stream delivers its items in order and ends once', () => {
  const { universe, scripted } = startPair(
    onStart({ type: 'subscribe', to: 'b/two', id: 5, body: { type: 'count' }, credit: 10 }),
    (input) =>
      input.type === 'subscribed'
        ? [
            { type: 'emit', stream: input.stream, body: 'first' },
            { type: 'emit', stream: input.stream, body: 'second' },
            { type: 'end', stream: input.stream, reason: 'completed' },
          ]
        : [],
  );
  universe.runFor(50);
  expect(scripted.of('a/one', 'item').map((input) => input.body)).toEqual(['first', 'second']);
  expect(scripted.of('a/one', 'ended').map(({ id, reason }) => [id, reason])).toEqual([[5, 'completed']]);
});

test('an item for several streams of one thread is sent once, and each stream gets its own object', () => {
  const streams: number[] = [];
  const { universe, scripted } = startPair(
    (input) =>
      input.type === 'started'
        ? [5, 6, 7].map((id) => ({ type: 'subscribe', to: 'b/two', id, body: { type: 'count' }, credit: 10 }))
        : [],
    (input) => {
      if (input.type === 'subscribed') streams.push(input.stream);
      if (input.type !== 'tell') return [];
      const items = [{ bytes: new Uint8Array(1_000).fill(1) }, { bytes: new Uint8Array(1_000).fill(2) }];
      return items.flatMap((body) => streams.map((stream) => ({ type: 'emit', stream, body })));
    },
  );
  universe.runFor(20);
  const { host } = must(universe.thread('b'), 'the thread of the publisher');
  let sent = 0;
  host.transport.observe = (_from, _to, _envelope, bytes) => {
    sent += bytes;
  };
  universe.thread('a')?.host.kernel.send('b', 'a/one', 'b/two', [1, 'b/two', 'a/one', 1, { type: 'go' }]);
  universe.thread('a')?.wake();
  universe.runFor(20);
  const items = scripted.of('a/one', 'item').map(({ id, body }) => ({ id, body: body as { bytes: Uint8Array } }));
  expect(items.map(({ id, body }) => [id, body.bytes.length, body.bytes[0]])).toEqual(
    [1, 2].flatMap((first) => [5, 6, 7].map((id) => [id, 1_000, first])),
  );
  expect(new Set(items.map(({ body }) => body)).size).toBe(6);
  expect(sent).toBeLessThan(2_200);
});

test('a message within a thread is delivered soon, even if it was sent at the end of a full turn', () => {
  let told = 0;
  const { universe, scripted } = startPair(
    (input) => {
      if (input.type !== 'tell') return [];
      told += 1;
      return told === inputsPerTurn ? [{ type: 'send', to: 'a/one', body: { type: 'last' } }] : [];
    },
    onStart(
      ...Array.from({ length: inputsPerTurn }, (): Effect => ({ type: 'send', to: 'a/one', body: { type: 'go' } })),
    ),
  );
  universe.runFor(20);
  expect(scripted.of('a/one', 'tell').at(-1)?.body).toEqual({ type: 'last' });
});

test('a publisher that emits beyond its credit is cut with overflow', () => {
  const { universe, scripted } = startPair(
    onStart({ type: 'subscribe', to: 'b/two', id: 5, body: { type: 'count' }, credit: 2 }),
    (input) =>
      input.type === 'subscribed' ? [1, 2, 3].map((body) => ({ type: 'emit', stream: input.stream, body })) : [],
  );
  universe.runFor(50);
  expect(scripted.of('a/one', 'item').map((input) => input.body)).toEqual([1, 2]);
  expect(scripted.of('a/one', 'ended').map(({ reason }) => reason)).toEqual(['overflow']);
  expect(scripted.of('b/two', 'unsubscribed')).toHaveLength(1);
});

test('a stream that lost an item ends with gap instead of skipping it', () => {
  const { universe, scripted } = startPair(
    onStart({ type: 'subscribe', to: 'b/two', id: 5, body: { type: 'count' }, credit: 100 }),
    (input) => {
      if (input.type === 'subscribed') return [{ type: 'timer', key: `emit:${input.stream}`, afterMs: 10 }];
      if (input.type !== 'timer') return [];
      const stream = Number(input.key.slice(5));
      return [
        { type: 'emit', stream, body: input.monotonicMs },
        { type: 'timer', key: input.key, afterMs: 10 },
      ];
    },
  );
  universe.runFor(100);
  const before = scripted.of('a/one', 'item').length;
  expect(before).toBeGreaterThan(5);
  universe.setFaults([{ from: 'b', to: 'a', drop: 1 }]);
  universe.runFor(50);
  universe.setFaults([]);
  universe.runFor(50);
  expect(scripted.of('a/one', 'item')).toHaveLength(before);
  expect(scripted.of('a/one', 'ended').map(({ reason }) => reason)).toEqual(['gap']);
  expect(scripted.of('b/two', 'unsubscribed')).toHaveLength(1);
});

test.each([
  ['completed', (stream) => [{ type: 'end', stream, reason: 'completed' }]],
  ['peerFailed', () => expect.unreachable('the publisher crashes')],
  ['gap', (stream) => [1, 2].map((body) => ({ type: 'emit', stream, body }))],
])('a stream that ends during a partition reports %s after the heal', (expected, end) => {
  const { universe, scripted } = startPair(
    onStart({ type: 'subscribe', to: 'b/two', id: 5, body: { type: 'count' }, credit: 1 }),
    (input) => {
      if (input.type === 'subscribed') return [{ type: 'timer', key: `${input.stream}`, afterMs: 100 }];
      return input.type === 'timer' ? end(Number(input.key)) : [];
    },
  );
  universe.runFor(50);
  universe.setFaults([{ from: 'b', to: 'a', drop: 1 }]);
  universe.runFor(1_000);
  expect(scripted.of('a/one', 'ended')).toEqual([]);
  universe.setFaults([]);
  universe.runFor(250);
  expect(scripted.of('a/one', 'ended').map(({ reason }) => reason)).toEqual([expected]);
});

test('a watcher sees running, terminated when the actor fails, and running again after its restart', () => {
  const { universe, scripted } = startPair(onStart({ type: 'watch', path: 'b/two' }), (input) => {
    if (input.type === 'tell') throw new Error('broken');
    return [];
  });
  universe.runFor(20);
  universe.thread('a')?.host.kernel.send('b', 'a/one', 'b/two', [1, 'b/two', 'a/one', 1, { type: 'break' }]);
  universe.thread('a')?.wake();
  universe.runFor(1_000);
  expect(scripted.of('a/one', 'watched').map(({ status, incarnation }) => [status, incarnation])).toEqual([
    ['running', 1],
    ['terminated', 1],
    ['running', 2],
  ]);
});

function replaceSecondThread(universe, scripted) {
  universe.runFor(20);
  universe.killThread('b');
  universe.runFor(20);
  universe
    .startThread('b', [scripted.role()])
    .host.start({ path: 'b/two', role: 'scripted', args: null, incarnation: 2 });
}

test('a watcher sees terminated when the thread dies and running when the path is taken again', () => {
  const { universe, scripted } = startPair(onStart({ type: 'watch', path: 'b/two' }), nothing);
  replaceSecondThread(universe, scripted);
  universe.connect('a', ['a/one'], 'b', ['b/two']);
  universe.runFor(20);
  expect(scripted.of('a/one', 'watched').map(({ status }) => status)).toEqual(['running', 'terminated', 'running']);
});

test('a watcher sees the child of an actor again whose thread has restarted', () => {
  const spawn = onStart({ type: 'spawn', path: 'b/two/child', role: 'scripted', args: null });
  const watchLater = (input) => {
    if (input.type === 'started') return [{ type: 'timer', key: 'watch', afterMs: 10 }];
    return input.type === 'timer' ? [{ type: 'watch', path: 'b/two/child' }] : [];
  };
  const { universe, scripted } = startPair(watchLater, spawn);
  scripted.scripts.set('b/two/child', { step: nothing });
  replaceSecondThread(universe, scripted);
  universe.runFor(20);
  universe.connect('a', ['a/one'], 'b', ['b/two']);
  universe.runFor(20);
  expect(scripted.of('a/one', 'watched').map(({ status }) => status)).toEqual(['running', 'terminated', 'running']);
});

test('a watcher sees the whole life of an actor that starts later on its thread, however short it is', () => {
  const { universe, scripted } = startPair(onStart({ type: 'watch', path: 'a/late' }), nothing);
  scripted.scripts.set('a/late', { step: nothing });
  universe.runFor(20);
  universe.thread('a')?.host.start({ path: 'a/late', role: 'scripted', args: null, incarnation: 1 });
  universe.thread('a')?.host.kill('a/late');
  universe.runFor(20);
  expect(scripted.of('a/one', 'watched').map(({ status }) => status)).toEqual(['terminated', 'running', 'terminated']);
});

test('a thread that answers no ping is unresponsive until it is heard of again', () => {
  const { universe, scripted } = startPair(onStart({ type: 'watch', path: 'b/two' }), nothing);
  universe.runFor(livenessPingMs * 3);
  universe.pauseThread('b');
  universe.runFor(livenessTimeoutMs + livenessPingMs * 2);
  expect(scripted.of('a/one', 'watched').map(({ status }) => status)).toEqual(['running', 'unresponsive']);
  universe.resumeThread('b');
  universe.runFor(livenessPingMs * 2);
  expect(scripted.of('a/one', 'watched').map(({ status }) => status)).toEqual(['running', 'unresponsive', 'running']);
});

test.each([
  { from: 'a', to: 'b' },
  { from: 'b', to: 'a' },
])('a watch that begins while messages from $from to $to are lost gets its status afterwards', (link) => {
  const watchLater = (input) => {
    if (input.type === 'started') return [{ type: 'timer', key: 'watch', afterMs: 50 }];
    return input.type === 'timer' ? [{ type: 'watch', path: 'b/two' }] : [];
  };
  const { universe, scripted } = startPair(watchLater, nothing);
  universe.setFaults([{ ...link, drop: 1 }]);
  universe.runFor(100);
  expect(scripted.of('a/one', 'watched')).toEqual([]);
  universe.setFaults([]);
  universe.runFor(livenessPingMs * 3);
  expect(scripted.of('a/one', 'watched').map(({ status }) => status)).toEqual(['running']);
});

test.each([1, 100, 800, livenessTimeoutMs + livenessPingMs * 2, 60_000])(
  'a watcher learns after a partition of %i ms that the actor has ended in it',
  (durationMs) => {
    const { universe, scripted } = startPair(onStart({ type: 'watch', path: 'b/two' }), nothing);
    universe.runFor(20);
    universe.setFaults([{ from: 'b', to: 'a', drop: 1 }]);
    universe.thread('b')?.host.kill('b/two');
    universe.runFor(durationMs);
    universe.setFaults([]);
    universe.runFor(livenessPingMs * 2);
    expect(scripted.of('a/one', 'watched').at(-1)?.status).toBe('terminated');
  },
);

test('a timer says how late it fired, without the time in which its thread was paused', () => {
  const { universe, scripted } = startPair(onStart({ type: 'timer', key: 'paused', afterMs: 20 }), nothing);
  universe.runFor(10);
  universe.pauseThread('a');
  universe.runFor(500);
  universe.resumeThread('a');
  universe.runFor(10);
  const [timer] = scripted.of('a/one', 'timer');
  expect(timer?.monotonicMs).toBeGreaterThanOrEqual(500);
  expect(timer?.lateMs).toBeLessThan(5);
});

test('the notice of a death is withheld while the link is partitioned', () => {
  const { universe, scripted } = startPair(onStart({ type: 'watch', path: 'b/two' }), nothing);
  universe.runFor(20);
  universe.setFaults([{ from: 'b', to: 'a', drop: 1 }]);
  universe.killThread('b');
  universe.runFor(100);
  expect(scripted.of('a/one', 'watched').map(({ status }) => status)).toEqual(['running']);
  universe.setFaults([]);
  universe.runFor(20);
  expect(scripted.of('a/one', 'watched').map(({ status }) => status)).toEqual(['running', 'terminated']);
});

test('an actor that keeps failing is restarted with backoff, then given up', () => {
  const starts: number[] = [];
  const { universe, scripted } = startPair(nothing, (input) => {
    if (input.type === 'started') starts.push(input.monotonicMs);
    throw new Error('always broken');
  });
  const escalated: string[] = [];
  universe.onReport = (_thread, event) => {
    if (event.type === 'escalated') escalated.push(event.path);
  };
  universe.runFor(120_000);
  const pauses = starts.slice(1).map((atMs, index) => atMs - (starts[index] as number));
  expect(starts).toHaveLength(11);
  expect(pauses[5]).toBeGreaterThan((pauses[1] as number) * 4);
  expect(escalated).toEqual(['b/two']);
  expect(scripted.of('b/two', 'started')).toHaveLength(11);
});

test('a fault in the init of a spawned child is the fault of its parent', () => {
  const { universe, scripted } = startPair(
    onStart({ type: 'spawn', path: 'a/one/child', role: 'scripted', args: null, supervision: { type: 'stop' } }),
    nothing,
  );
  scripted.scripts.set('a/one/child', {
    init: () => {
      throw new Error('no');
    },
    step: nothing,
  });
  const faults: string[] = [];
  universe.onReport = (_thread, event) => {
    if (event.type === 'fault') faults.push(event.fault.path);
  };
  universe.runFor(5);
  expect(faults).toEqual(['a/one']);
});

test('children end with their parent', () => {
  const { universe } = startPair(
    onStart({ type: 'spawn', path: 'a/one/child', role: 'scripted', args: null }),
    nothing,
  );
  universe.runFor(10);
  const host = universe.thread('a')?.host;
  expect(host?.inspect().actors.map(({ path }) => path)).toEqual(['a/one', 'a/one/child']);
  host?.kill('a/one');
  expect(host?.inspect().actors).toEqual([]);
});

test('a respawned child gets different random numbers, even after its parent restarts', () => {
  const spawn: Effect = { type: 'spawn', path: 'a/one/child', role: 'scripted', args: null };
  const again: Effect = { type: 'timer', key: 'again', afterMs: 10 };
  const { universe, scripted } = startPair((input) => {
    if (input.type === 'started') return [spawn, again];
    return input.type === 'timer' ? [spawn] : [];
  }, nothing);
  const drawn: number[] = [];
  scripted.scripts.set('a/one/child', {
    init: ({ random }) => void drawn.push(random.uint32()),
    step: onStart({ type: 'stop' }),
  });
  universe.runFor(20);
  const { host } = must(universe.thread('a'), 'the thread runs');
  host.kill('a/one');
  host.start({ path: 'a/one', role: 'scripted', args: null, incarnation: 2 });
  universe.runFor(20);
  expect(drawn).toHaveLength(4);
  expect(new Set(drawn).size).toBe(4);
});

test('a stopping actor may finish its work, and is terminated after its grace period', () => {
  const polite = startPair(nothing, (input) => (input.type === 'stop' ? [{ type: 'stop' }] : []));
  polite.universe.runFor(10);
  polite.universe.thread('b')?.host.stop('b/two');
  polite.universe.runFor(10);
  expect(polite.universe.thread('b')?.host.cellAt('b/two')).toBeUndefined();

  const stubborn = startPair(nothing, nothing);
  stubborn.universe.runFor(10);
  stubborn.universe.thread('b')?.host.stop('b/two');
  stubborn.universe.runFor(stopGraceMs - 10);
  expect(stubborn.universe.thread('b')?.host.cellAt('b/two')).toBeDefined();
  stubborn.universe.runFor(20);
  expect(stubborn.universe.thread('b')?.host.cellAt('b/two')).toBeUndefined();
});

test('the grace period starts at the stop request, however long the thread was idle', () => {
  const { universe } = startPair(nothing, nothing);
  const host = universe.thread('b')?.host;
  universe.runFor(10);
  // Nothing keeps the thread awake: without links it pings nobody.
  universe.killThread('a');
  universe.runFor(10 * stopGraceMs);
  host?.stop('b/two');
  universe.runFor(stopGraceMs / 2);
  expect(host?.cellAt('b/two')).toBeDefined();
});

test('a timer fires once, not early, and one that is set again or cancelled does not fire', () => {
  const { universe, scripted } = startPair(
    onStart(
      { type: 'timer', key: 'kept', afterMs: 30 },
      { type: 'timer', key: 'moved', afterMs: 10 },
      { type: 'timer', key: 'moved', afterMs: 60 },
      { type: 'timer', key: 'gone', afterMs: 10 },
      { type: 'cancelTimer', key: 'gone' },
    ),
    nothing,
  );
  universe.runFor(200);
  const started = scripted.of('a/one', 'started')[0]?.monotonicMs as number;
  const fired = scripted.of('a/one', 'timer').map(({ key, monotonicMs }) => [key, Math.floor(monotonicMs - started)]);
  expect(fired).toEqual([
    ['kept', 30],
    ['moved', 60],
  ]);
});

test('faults can drop, duplicate and reorder tells, but never duplicate asks', () => {
  const effects: Effect[] = [];
  for (let n = 0; n < 200; n += 1)
    effects.push({ type: 'send', to: 'b/two', body: { type: 'note', message: n } }, askTwo(n));
  const { universe, scripted } = startPair(nothing, echo);
  universe.setFaults([{ from: 'a', to: 'b', duplicate: 0.3, reorder: 0.3, drop: 0.2 }]);
  scripted.scripts.set('a/late', { step: onStart(...effects) });
  universe.thread('a')?.host.start({ path: 'a/late', role: 'scripted', args: null, incarnation: 1 });
  universe.runFor(500);
  const tells = scripted.of('b/two', 'tell').map((input) => (input.body as unknown as { message: number }).message);
  expect(new Set(tells).size).toBeLessThan(200);
  expect(tells.length).toBeGreaterThan(new Set(tells).size);
  expect(tells).not.toEqual(tells.toSorted((x, y) => x - y));
  const asked = scripted.of('b/two', 'ask').map((input) => (input.body as unknown as { request: number }).request);
  expect(new Set(asked).size).toBe(asked.length);
  expect(asked).toEqual(asked.toSorted((x, y) => x - y));
});

test('a delayed reply is not delivered to the next incarnation of the asking thread', () => {
  const { universe, scripted } = startPair(onStart(askTwo(1, 'first life')), echo);
  universe.setFaults([{ from: 'b', to: 'a', delayMinMs: 40 }]);
  universe.runFor(20);
  universe.killThread('a');
  universe.runFor(10);
  scripted.scripts.set('a/one', { step: onStart(askTwo(1, 'second life')) });
  const { host } = universe.startThread('a', [scripted.role()]);
  universe.connect('a', ['a/one'], 'b', ['b/two']);
  host.start({ path: 'a/one', role: 'scripted', args: null, incarnation: 2 });
  universe.runFor(90);
  expect(scripted.of('a/one', 'reply').map(({ body }) => body)).toEqual(['second life']);
});

test('one actor can be suspended while its neighbour runs on', () => {
  const { universe, scripted } = startPair(nothing, echo);
  scripted.scripts.set('b/other', { step: nothing });
  universe.runFor(5);
  universe.thread('b')?.host.suspend('b/two');
  universe.thread('b')?.host.start({ path: 'b/other', role: 'scripted', args: null, incarnation: 1 });
  universe.thread('a')?.host.kernel.send('b', 'a/one', 'b/two', [1, 'b/two', 'a/one', 1, { type: 'note' }]);
  universe.thread('a')?.wake();
  universe.runFor(50);
  expect(scripted.of('b/two', 'tell')).toHaveLength(0);
  expect(scripted.of('b/other', 'started')).toHaveLength(1);
  universe.thread('b')?.host.resume('b/two');
  universe.runFor(50);
  expect(scripted.of('b/two', 'tell')).toHaveLength(1);
});

test('equal seeds give equal runs, different seeds different ones', () => {
  const run = (seed: number): string => {
    const { universe } = startPair(
      (input) =>
        input.type === 'started' || input.type === 'reply' ? [askTwo(Math.floor(input.monotonicMs * 1000))] : [],
      echo,
      seed,
    );
    universe.runFor(300);
    return universe.trace.digest();
  };
  expect(run(3)).toBe(run(3));
  expect(run(3)).not.toBe(run(4));
});

test('a reconfigured actor is notified, and restarts with the new args', () => {
  const { universe, scripted } = startPair((input) => {
    if (input.type === 'reply') throw new Error('broken');
    return input.type === 'timer' ? [askTwo(1)] : [{ type: 'timer', key: 'ask', afterMs: 20 }];
  }, echo);
  const lives: unknown[] = [];
  const host = must(universe.thread('a'), 'a thread').host;
  scripted.onInit = (args, { self }) => void (self.path === 'a/one' && lives.push(args));
  host.reconfigure('a/one', { servers: ['x'] });
  host.reconfigure('a/nobody', {});
  universe.runFor(10);
  expect(scripted.of('a/one', 'reconfigured').map(({ args }) => args)).toEqual([{ servers: ['x'] }]);
  universe.runFor(20);
  // It has failed and waits for its restart.
  expect(host.cellAt('a/one')).toBeUndefined();
  host.reconfigure('a/one', { servers: ['y'] });
  universe.runFor(500);
  expect(lives[0]).toEqual({ servers: ['y'] });
});
