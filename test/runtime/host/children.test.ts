/** Children behave the same on their parent's thread and on another one, also under faults of their own. */
import { describe, expect, test } from 'vitest';
import type { Effect } from '../../../src/runtime/actor/effect.ts';
import type { Input } from '../../../src/runtime/actor/input.ts';
import { linkWindowMessages, stopGraceMs } from '../../../src/runtime/actor/limits.ts';
import type { ActorFaultRule } from '../../../src/runtime/host/faults/actor-faults.ts';
import { noHostFaults } from '../../../src/runtime/host/faults/host-faults.ts';
import type { HostEvent } from '../../../src/runtime/host/host-world.ts';
import { echo, nothing, onStart, startPair } from './scripted-actor.ts';

const parent = 'a/one';
const other = 'b/two';
const child = 'a/one/kid';

const tell = (to: string, type: string, message: unknown = null): Effect => ({
  type: 'send',
  to,
  body: { type, message },
});
const ask = (id: number, type = 'echo'): Effect => {
  return { type: 'ask', to: child, id, body: { type, request: id }, timeoutMs: 1_000 };
};
const subscribe: Effect = { type: 'subscribe', to: child, id: 9, body: { type: 'count', request: null }, credit: 1 };

function childScript(input: Input): readonly Effect[] {
  if (input.type === 'stop') return [{ type: 'stop' }];
  if (input.type === 'tell' && input.body.type === 'fail') throw new Error('as told');
  if (input.type === 'tell' && input.body.type === 'do') return [input.body.message as Effect];
  if (input.type === 'subscribed' || input.type === 'credit') return [{ type: 'emit', stream: input.stream, body: 1 }];
  return input.type === 'ask' && input.body.type === 'echo' ? echo(input) : [];
}

/** The actors `parent` and `other` emit what `act` gives them. Threads start when they are needed, as in a cluster. */
function startFamily(thread: string) {
  const orders = new Map<string, readonly Effect[]>();
  const obey = (path: string) => (input: Input) => (input.type === 'io' ? (orders.get(path) ?? []) : []);
  const { universe, scripted } = startPair(nothing, nothing);
  for (const name of ['a', 'b']) universe.killThread(name);
  scripted.scripts.set(child, { step: childScript });
  const events: HostEvent[] = [];
  const startThread = (name: string): void => {
    if (universe.thread(name) === undefined) universe.startThread(name, [scripted.role()], 'mesh');
  };
  for (const path of [parent, other]) {
    const name = path.slice(0, 1);
    scripted.scripts.set(path, { step: obey(path) });
    startThread(name);
    universe.directory.set(name, [path]);
    universe.thread(name)?.host.start({ path, role: 'scripted', args: null, incarnation: 1 });
  }
  universe.onReport = (_, event) => {
    events.push(event);
    if (event.type === 'threadNeeded') universe.schedule(30, () => startThread(event.name));
  };
  const act = (path: string, ...effects: Effect[]): void => {
    orders.set(path, effects);
    universe.thread(path.slice(0, 1))?.host.cellAt(path)?.context.wake?.();
    universe.runFor(100);
  };
  const hold = (...actors: ActorFaultRule[]): void => {
    universe.setHostFaults({ ...noHostFaults, actors });
    universe.runFor(100);
  };
  const spawn: Effect = { type: 'spawn', path: child, role: 'scripted', args: 'first', thread };
  const cell = () => universe.thread(thread)?.host.cellAt(child);
  const statuses = () => scripted.of(other, 'watched').map(({ status, incarnation }) => `${status} ${incarnation}`);
  const told = () => scripted.of(child, 'tell').map(({ body }) => body.message);
  return { universe, scripted, events, act, hold, spawn, cell, statuses, told };
}

describe.each([
  ['the thread of its parent', 'a'],
  ['another thread', 'c'],
])('a child on %s', (_, thread) => {
  test('gets the messages that follow its spawn, in order', () => {
    const { scripted, act, spawn, cell, told } = startFamily(thread);
    act(parent, spawn, tell(child, 'note', 1), ask(1), tell(child, 'note', 2));
    expect(cell()?.spec.args).toBe('first');
    expect(scripted.seen.get(child)?.map(({ type }) => type)).toEqual(['started', 'tell', 'ask', 'tell']);
    expect(told()).toEqual([1, 2]);
    expect(scripted.of(parent, 'reply')).toMatchObject([{ id: 1, body: 1 }]);
  });

  test('answers, streams to and is watched by an actor of a third thread', () => {
    const { scripted, act, spawn, statuses } = startFamily(thread);
    act(parent, spawn);
    act(other, { type: 'watch', path: child }, ask(1), ask(2, 'never'), ask(3, 'never'), subscribe);
    act(other, { type: 'credit', id: 9, messages: 1 }, { type: 'cancelAsk', id: 2 });
    expect(scripted.of(other, 'reply')).toMatchObject([{ id: 1, body: 1 }]);
    expect(scripted.of(other, 'item')).toHaveLength(2);
    expect(scripted.of(child, 'cancelled')).toHaveLength(1);
    expect(scripted.of(child, 'ask')[0]?.from.path).toBe(other);
    act(other, tell(child, 'fail'));
    expect(scripted.of(other, 'askFailed')).toMatchObject([{ id: 3, failure: { code: 'peerFailed' } }]);
    expect(scripted.of(other, 'ended')).toMatchObject([{ id: 9, reason: 'peerFailed' }]);
    expect(statuses()).toEqual(['running 1', 'terminated 1', 'running 2']);
  });

  test('is reconfigured and stopped by its parent, which can spawn it again', () => {
    const { scripted, act, spawn, cell } = startFamily(thread);
    act(parent, spawn, { type: 'reconfigure', path: child, args: 'second' });
    expect(cell()?.spec.args).toBe('second');
    act(parent, { type: 'stop', path: child });
    expect([scripted.of(child, 'stop').length, cell()]).toEqual([1, undefined]);
    act(parent, spawn);
    expect(cell()?.self.incarnation).toBe(1);
  });

  test('ends with its parent, and fails it by an escalation or an error of its start', () => {
    const { scripted, events, act, spawn, cell } = startFamily(thread);
    act(parent, { ...spawn, supervision: { type: 'escalate' } }, tell(child, 'fail'));
    act(parent, spawn);
    expect(cell()).toBeDefined();
    act(parent, { type: 'crash', error: new Error('own') });
    expect(cell()).toBeUndefined();
    scripted.onInit = (args) => expect(args, 'refused').not.toBe('first');
    act(parent, spawn);
    const faults = events.flatMap((event) =>
      event.type === 'fault' && event.fault.path === parent ? event.fault : [],
    );
    expect(faults.map(({ error }) => error.message.slice(0, 7))).toEqual(['as told', 'own', 'refused']);
  });

  test('stays down while it is killed, and returns with its latest arguments', () => {
    const { scripted, act, hold, spawn, cell, statuses } = startFamily(thread);
    act(parent, spawn);
    act(other, { type: 'watch', path: child });
    hold({ type: 'kill', path: child });
    act(parent, { type: 'reconfigure', path: child, args: 'second' }, ask(1));
    expect(scripted.of(parent, 'askFailed')).toMatchObject([{ failure: { code: 'noSuchActor' } }]);
    hold();
    expect(cell()?.spec).toMatchObject({ args: 'second', incarnation: 2 });
    expect(statuses()).toEqual(['running 1', 'terminated 1', 'running 2']);
  });

  test('does not start while its path is killed, and does not return if its parent has stopped it', () => {
    const { act, hold, spawn, cell } = startFamily(thread);
    hold({ type: 'kill', path: child });
    act(parent, spawn);
    expect(cell()).toBeUndefined();
    act(parent, { type: 'stop', path: child });
    hold();
    expect(cell()).toBeUndefined();
  });

  test('can be replaced while a pause keeps it from stopping, and its successor is paused, too', () => {
    const { universe, events, act, hold, spawn, cell, told } = startFamily(thread);
    act(parent, spawn);
    hold({ type: 'pause', path: child });
    act(parent, { type: 'stop', path: child }, { ...spawn, args: 'second' }, tell(child, 'note', 1));
    universe.runFor(2 * stopGraceMs);
    expect([cell()?.spec.args, told()]).toEqual(['second', []]);
    hold();
    expect(told()).toEqual([1]);
    expect(events.filter(({ type }) => type === 'fault')).toEqual([]);
  });

  test('runs only in its share of each period while it is slowed, unlike its parent', () => {
    const { universe, scripted, act, hold, spawn, told } = startFamily(thread);
    act(parent, spawn);
    hold({ type: 'slow', path: child, runMs: 10, ofMs: 1_000, shiftMs: 0 });
    act(other, tell(child, 'note', 1), tell(parent, 'note'));
    expect([told(), scripted.of(parent, 'tell').length]).toEqual([[], 1]);
    universe.runFor(1_000);
    expect(Math.floor(scripted.of(child, 'tell')[0]?.monotonicMs ?? 0)).toBe(1_000);
  });

  test('is cut off from its own parent by a rule that names it, but not by one that names their member', () => {
    const { universe, act, spawn, told } = startFamily(thread);
    act(parent, spawn);
    for (const to of [child, 'a']) {
      universe.setFaults([{ from: '*', to, drop: 1 }]);
      act(parent, tell(child, 'note', to));
    }
    expect(told()).toEqual(['a']);
  });
});

describe('a child on another thread', () => {
  test('starts in a simulated mesh, whose threads are linked on first use, and again after its thread', () => {
    const { universe, scripted } = startPair(nothing, nothing);
    const start = (name: string) => universe.startThread(name, [scripted.role()], 'mesh');
    const spawn = (thread: string): Effect => ({
      type: 'spawn',
      path: `root/${thread}`,
      role: 'scripted',
      args: 0,
      thread,
    });
    scripted.scripts.set('root', { step: onStart(spawn('early'), spawn('late')) });
    start('early');
    start('root').host.start({ path: 'root', role: 'scripted', args: null, incarnation: 1 });
    universe.runFor(10);
    start('late');
    universe.killThread('early');
    universe.runFor(10);
    start('early');
    universe.runFor(10);
    const incarnationOn = (thread: string) => universe.thread(thread)?.host.cellAt(`root/${thread}`)?.self.incarnation;
    expect(['early', 'late'].map(incarnationOn)).toEqual([2, 1]);
  });

  test("ends with its parent's thread", () => {
    const { universe, act, spawn, cell } = startFamily('c');
    act(parent, spawn);
    universe.killThread('a');
    universe.runFor(10);
    expect([universe.thread('c') === undefined, cell()]).toEqual([false, undefined]);
  });

  test('fails its callers when its thread dies, and starts again with that thread', () => {
    const { universe, scripted, act, spawn, statuses } = startFamily('c');
    act(parent, spawn);
    act(other, { type: 'watch', path: child }, ask(1, 'never'), subscribe);
    universe.killThread('c');
    universe.runFor(100);
    expect(scripted.of(other, 'askFailed')).toMatchObject([{ failure: { code: 'peerFailed' } }]);
    expect(scripted.of(other, 'ended')).toMatchObject([{ reason: 'peerFailed' }]);
    expect(statuses().filter((status) => status !== 'terminated 0')).toEqual([
      'running 1',
      'terminated 1',
      'running 2',
    ]);
  });

  test("is reached by a third thread while its parent's thread is paused, even before it has started", () => {
    const { universe, scripted, act, spawn, told } = startFamily('c');
    universe.startThread('c', [scripted.role()], 'mesh');
    universe.pauseThread('c');
    act(parent, spawn);
    universe.pauseThread('a');
    act(other, tell(child, 'note', 1), ask(1));
    universe.resumeThread('c');
    universe.runFor(100);
    expect([told(), scripted.of(other, 'reply').length]).toEqual([[1], 1]);
  });

  test('gets a message that has overtaken the order to spawn it', () => {
    const { universe, scripted, act, spawn, told } = startFamily('c');
    universe.startThread('c', [scripted.role()], 'mesh');
    universe.directory.place(child, { id: 'on its way', thread: 'c', owner: 'a' });
    act(other, tell(child, 'note', 1));
    act(parent, spawn);
    expect(told()).toEqual([1]);
  });

  test('learns that the thread of a caller has died', () => {
    const { universe, scripted, act, spawn } = startFamily('c');
    act(parent, spawn);
    act(other, ask(1, 'never'), subscribe);
    universe.killThread('b');
    universe.runFor(10);
    expect([scripted.of(child, 'cancelled').length, scripted.of(child, 'unsubscribed').length]).toEqual([1, 1]);
  });

  test.each(['c', 'd', 'a'])('has a child on the thread %s that others reach and watch', (thread) => {
    const { universe, scripted, act, spawn, statuses } = startFamily('c');
    const path = `${child}/grandchild`;
    scripted.scripts.set(path, { step: childScript });
    act(parent, spawn, tell(child, 'do', { ...spawn, path, thread }));
    act(other, { ...ask(1), to: path } as Effect, { type: 'watch', path });
    act(parent, { type: 'stop', path: child });
    expect(scripted.of(other, 'reply')).toMatchObject([{ id: 1 }]);
    expect(statuses().slice(0, 2)).toEqual(['running 1', 'terminated 1']);
    expect(universe.thread(thread)?.host.cellAt(path)).toBeUndefined();
  });

  test('applies backpressure like a full mailbox, and loses nothing', () => {
    const { universe, scripted, act, spawn } = startFamily('c');
    const count = 2 * linkWindowMessages + 100;
    const got: unknown[] = [];
    const step = (input: Input): readonly Effect[] => {
      if (input.type === 'tell') got.push(input.body.message);
      scripted.seen.clear();
      return [];
    };
    scripted.scripts.set(child, { step });
    act(parent, spawn);
    universe.pauseThread('c');
    act(
      other,
      ...Array.from({ length: count }, (_, n) => ({ ...tell(child, 'note', n), overflow: 'queue' }) as Effect),
    );
    expect(got).toEqual([]);
    universe.resumeThread('c');
    universe.runFor(200);
    expect(got).toEqual(Array.from({ length: count }, (_, n) => n));
  });
});

test('a watch follows a child that is replaced while its predecessor still runs on the thread of the watcher', () => {
  const { act, spawn, statuses } = startFamily('b');
  act(parent, spawn);
  act(other, { type: 'watch', path: child });
  act(parent, { type: 'stop', path: child }, { ...spawn, thread: 'a' });
  expect(statuses()).toEqual(['running 1', 'terminated 1', 'running 1']);
});
