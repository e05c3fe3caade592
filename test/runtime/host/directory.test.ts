/** Routes of spawned actors in simulation: links on first use, and watches of paths that come, go and move. */
import { expect, test } from 'vitest';
import type { Effect } from '../../../src/runtime/actor/effect.ts';
import { Universe } from '../../../src/runtime/sim/universe.ts';
import { echo, onStart, ScriptedRole } from './scripted-actor.ts';

function mesh(...threads: readonly string[]) {
  const universe = new Universe({ seed: 1 });
  const scripted = new ScriptedRole();
  const startThread = (name: string): void => void universe.startThread(name, [scripted.role()], 'mesh');
  for (const name of threads) startThread(name);
  let incarnation = 0;
  const spawn = (thread: string, path: string, ...effects: Effect[]): void => {
    scripted.scripts.set(path, { step: effects.length === 0 ? echo : onStart(...effects) });
    universe.directory.set(thread, [path]);
    incarnation += 1;
    universe.thread(thread)?.host.start({ path, role: 'scripted', args: null, incarnation });
    universe.runFor(20);
  };
  const remove = (thread: string, path: string): void => {
    universe.directory.set(null, [path]);
    universe.killActor(thread, path);
    universe.runFor(20);
  };
  const seenBy = (path: string): string[] =>
    scripted
      .of(path, 'watched')
      .map(({ status }) => status)
      .filter((status, index, all) => status !== all[index - 1]);
  return { universe, scripted, startThread, spawn, remove, seenBy };
}

const watch = (path: string): Effect => ({ type: 'watch', path });

test('only the threads that talk to each other are linked', () => {
  const { universe, scripted, spawn } = mesh('a', 'b', 'c');
  spawn('b', 'two');
  spawn('c', 'three');
  spawn('a', 'one', { type: 'ask', to: 'two', id: 1, body: { type: 'echo', request: 7 }, timeoutMs: 100 });
  expect(scripted.of('one', 'reply')).toMatchObject([{ body: 7 }]);
  expect(universe.threads().map((thread) => thread.linkedPeers())).toEqual([['b'], ['a'], []]);
});

test.each(['a', 'b'])('a watch sees a path start later on thread %s, and move to another thread', (first) => {
  const { spawn, remove, seenBy } = mesh('a', 'b', 'c');
  spawn('a', 'watcher', watch('late'));
  spawn(first, 'late');
  remove(first, 'late');
  spawn('c', 'late');
  remove('c', 'late');
  spawn(first, 'late');
  expect(seenBy('watcher')).toEqual(['terminated', 'running', 'terminated', 'running', 'terminated', 'running']);
});

test('a watch of a child begins when its parent is spawned', () => {
  const { universe, spawn, seenBy } = mesh('a', 'b');
  spawn('a', 'watcher', watch('parent/child'));
  spawn('b', 'parent');
  universe.thread('b')?.host.start({ path: 'parent/child', role: 'scripted', args: null, incarnation: 1 });
  universe.runFor(20);
  expect(seenBy('watcher')).toEqual(['terminated', 'running']);
});

test.each([0, 20])('a watch sees the restart of a thread %i ms after its death', (downMs) => {
  const { universe, startThread, spawn, seenBy } = mesh('a', 'b');
  spawn('b', 'two');
  spawn('a', 'watcher', watch('two'));
  universe.killThread('b');
  universe.runFor(downMs);
  startThread('b');
  spawn('b', 'two');
  expect(seenBy('watcher')).toEqual(['running', 'terminated', 'running']);
});

test('a thread that has died no longer follows the paths that it watched', () => {
  const { universe, spawn } = mesh('a', 'b');
  spawn('a', 'watcher', watch('late'));
  universe.killThread('a');
  spawn('b', 'late');
  expect(universe.thread('b')?.linkedPeers()).toEqual([]);
});
