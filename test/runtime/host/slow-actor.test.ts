/** The periods of a slowed actor, with timers that fire late. */
import { expect, test } from 'vitest';
import { ActorFaultInjector } from '../../../src/runtime/host/faults/actor-fault-injector.ts';
import { ActorFaultRules } from '../../../src/runtime/host/faults/actor-faults.ts';
import { growthOfReads, linear, numbersBelow } from '../../support/work-growth.ts';

test.each([0, 5, 50])('a slowed actor that is woken %i ms late runs for its time, and then rests', (lateMs) => {
  const timers = [];
  const kernel = {
    stamp: { monotonicMs: 20 },
    after(ms, fire) {
      timers.push({ ms, fire });
      return () => {};
    },
  };
  const actorFaults = new ActorFaultRules();
  actorFaults.set([{ type: 'slow', path: 'actor', runMs: 10, ofMs: 200, shiftMs: 0 }]);
  const injector = new ActorFaultInjector({ kernel, actorFaults });
  const cell = { self: { path: 'actor' }, readyAtMs: 0, status: 'running', mailbox: [] };
  expect(injector.isThrottled(cell)).toBe(true);
  kernel.stamp.monotonicMs += timers[0].ms + lateMs;
  timers[0].fire();
  kernel.stamp.monotonicMs += 9;
  expect(injector.isThrottled(cell)).toBe(false);
  kernel.stamp.monotonicMs += 2;
  expect(injector.isThrottled(cell)).toBe(true);
});

test('a rule covers the descendants of its actor, except for a kill, and the slowest one counts', () => {
  const rules = new ActorFaultRules();
  rules.set([
    { type: 'slow', path: 'shop/cart', runMs: 50, ofMs: 100, shiftMs: 0 },
    { type: 'slow', path: 'shop', runMs: 10, ofMs: 100, shiftMs: 0 },
    { type: 'pause', path: 'shop/cart' },
    { type: 'kill', path: 'shop/cart' },
  ]);
  const paths = ['shopper', 'shop', 'shop/cart', 'shop/cart/line'];
  expect(paths.map((path) => Math.round(rules.restMs(path, 20)))).toEqual([0, 80, 80, 80]);
  expect(paths.map((path) => rules.isPaused(path))).toEqual([false, false, true, true]);
  expect(paths.map((path) => rules.isKilled(path))).toEqual([false, false, true, false]);
});

test.each(['slow', 'pause', 'kill'])('an actor does not read the %s rules of other actors', (type) => {
  const growth = growthOfReads(50, (size, counted) => {
    const paths = numbersBelow(size).map((index) => `parent/child-${index}`);
    const rules = new ActorFaultRules();
    rules.set(paths.map((path) => counted({ type, path, runMs: 10, ofMs: 200, shiftMs: 0 })));
    for (const path of paths) void [rules.isPaused(path), rules.isKilled(path), rules.restMs(path, 0)];
  });
  expect(growth).toBeLessThan(linear);
});
