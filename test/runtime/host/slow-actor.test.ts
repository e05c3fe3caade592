/** The periods of a slowed actor, with timers that fire late. */
import { expect, test } from 'vitest';
import { ActorFaultInjector } from '../../../src/runtime/host/faults/actor-fault-injector.ts';
import { ActorFaultRules } from '../../../src/runtime/host/faults/actor-faults.ts';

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
