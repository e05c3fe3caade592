/**
 * Calls from outside of a universe are repeated in another one at the same positions: between events, during an event,
 * and during another such call.
 */
import { expect, test } from 'vitest';
import { Random } from '../../../src/base/random.ts';
import { journalActsMax } from '../../../src/runtime/sim/limits.ts';
import { Outside } from '../../../src/runtime/sim/outside.ts';
import { Universe } from '../../../src/runtime/sim/universe.ts';

/** A universe that writes down what is done there, and calls outside whenever it does. */
class World {
  readonly universe = new Universe({ seed: 1 });
  readonly log: string[] = [];
  readonly outside = new Outside<World>(this.universe, this);
  onCall: (name: string) => void = () => {};

  do(name: string): void {
    this.log.push(`${name} at ${this.universe.nowMs}`);
    this.universe.trace.addText(name);
    this.outside.called();
    this.onCall(name);
  }

  /** As programs do it. */
  act(name: string): void {
    this.outside.perform((world) => world.do(name));
  }
}

function lived(): World {
  const world = new World();
  world.onCall = (name) => {
    if (name !== 'first') return;
    world.act('within first');
    world.act('within first, too');
  };
  world.act('first');
  world.act('second');
  world.outside.wait(5, () => world.act('after 5'));
  const cancel = world.outside.wait(6, () => world.act('never'));
  world.outside.wait(20, () => world.act('later'), 'task');
  while (world.universe.nowMs < 5) world.outside.step();
  cancel();
  world.outside.step();
  world.act('last');
  return world;
}

function resultOf(following: Generator<void, boolean>): boolean {
  const next = following.next();
  return next.done ? next.value : resultOf(following);
}

test('a replayed universe has the same history and takes over pending tasks', () => {
  const original = lived();
  const history = original.outside.history();
  if (history === null) throw new Error('it was short');
  const follower = new World();
  const tasks: string[] = [];
  expect(resultOf(follower.outside.follow(history, (name) => tasks.push(name)))).toBe(true);
  expect(follower.log).toEqual(original.log);
  expect(follower.log).toContain('after 5 at 5');
  follower.outside.step();
  expect(tasks).toEqual(['task']);
  expect(follower.universe.nowMs).toBe(20);
  expect(original.universe.nowMs).toBe(6);
});

test('a replay detects a different seed or a diverging action', () => {
  const original = lived();
  let isFirst = true;
  original.outside.perform((world) => {
    world.do(isFirst ? 'once' : 'twice');
    isFirst = false;
  });
  const history = original.outside.history();
  if (history === null) throw new Error('it was short');
  expect(resultOf(new World().outside.follow(history, () => {}))).toBe(false);
});

test('a history with more actions than are recorded cannot be replayed', () => {
  const world = new World();
  for (let count = 0; count <= journalActsMax; count += 1) world.outside.perform(() => {});
  expect(world.outside.history()).toBeNull();
});

test('reseed changes a generator and its forks deterministically, and a copy draws the same values', () => {
  const make = (...seeds: readonly number[]): readonly number[] => {
    const random = new Random(1, 'chance');
    const child = random.fork('child');
    for (const seed of seeds) {
      random.uint32();
      random.reseed(seed);
    }
    return [random.copy().uint32(), random.uint32(), child.uint32()];
  };
  const [copied, next] = make(7);
  expect(copied).toBe(next);
  expect(make(7)).toEqual(make(7));
  const different = [make(), make(7), make(8), make(7, 7), make(7, 8)].flatMap(([, ...drawn]) => drawn);
  expect(new Set(different).size).toBe(10);
});
