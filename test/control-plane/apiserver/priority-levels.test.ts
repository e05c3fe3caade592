/** What an API server does when more nodes ask than it has seats. */
import { expect, test } from 'vitest';
import { PriorityLevels } from '../../../src/control-plane/apiserver/background/priority-levels.ts';
import { levelQueueMax, levelSeats } from '../../../src/control-plane/apiserver/objects/limits.ts';
import { sleep } from '../../../src/runtime/actor/flow.ts';

/** Returns levels whose seats for statuses are taken. */
function crowded() {
  const levels = new PriorityLevels();
  const send = (resource = 'pods', groups = ['system:nodes']) => {
    const flow = levels.admit(
      { type: 'resource', resource, credentials: { type: 'component', groups } },
      sleep(1),
      0,
      5_000,
    );
    return { flow, step: flow.next().value };
  };
  return { levels, send, seated: Array.from({ length: levelSeats.others }, () => send()) };
}

test('heartbeats and the requests of others pass waiting statuses', () => {
  const { send } = crowded();
  expect([send(), send('leases'), send('pods', [])].map(({ step }) => step.type)).toEqual(['wait', 'sleep', 'sleep']);
});

test('the seat of a finished or cancelled request goes to the oldest one that still waits', () => {
  const { levels, send, seated } = crowded();
  const [gone, second, third] = [send(), send(), send(), send()];
  gone.flow.return();
  expect(levels.takeSignals(1)).toEqual([]);
  seated[0].flow.next();
  seated[1].flow.return();
  expect(levels.takeSignals(2)).toEqual([second.step.signal, third.step.signal]);
  expect(second.flow.next().value.type).toBe('sleep');
});

test('a request is refused if too little of its time is left, or if the queue is full', () => {
  const { levels, send, seated } = crowded();
  const [first] = Array.from({ length: levelQueueMax }, () => send());
  expect(() => send()).toThrow('Too many requests');
  seated[0].flow.next();
  expect(levels.takeSignals(4_000)).toHaveLength(levelQueueMax);
  expect(() => first.flow.next()).toThrow('Too many requests');
  expect(send().step.type).toBe('sleep');
});
