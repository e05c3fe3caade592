import { expect, test } from 'vitest';
import { stepText } from '../../../src/lab/fuzz/core/plan-text.ts';

test.each([
  ['drop all messages to and from a', { drop: 'a', chance: 1 }],
  ['drop 7% of messages from a to b, c', { chance: 0.07, drop: 'a', to: ['b', 'c'], oneWay: true }],
  ['reorder 50% of messages between a and b', { reorder: 'a', to: 'b', chance: 0.5, oneWay: false }],
  ['delay all messages from a by 5ms to 1s', { delay: 'a', oneWay: true, by: [5, '1s'] }],
  ['isolate a (outgoing messages only)', { isolate: 'a', oneWay: true }],
  ['refuseWrites a (30% of writes)', { refuseWrites: 'a', chance: 0.3 }],
  ['slow a (runs 10ms of every 200ms)', { slow: 'a', run: 10, of: '200ms' }],
  ['driftClock a at 1.1 times the normal speed', { driftClock: 'a', rate: 1.1 }],
  ['upgrade a to version 1.35 gracefully', { upgrade: 'a', version: '1.35', graceful: true }],
])('describes the fault "%s"', (text, fault) => {
  expect(stepText({ ...fault, for: '1s', at: 20 })).toBe(`${text} for 1s at 20ms`);
});

test.each([
  [', starting 8ms after a sends put b (occurrence 3)', { when: 'a sends put b', at: '8ms', skip: 2 }],
  [' when a sends put b (occurrence 1)', { when: 'a sends put b', at: '0ms' }],
  [', starting 8ms after the mark nodeLost, up to 2 times', { when: 'nodeLost', at: 8, times: 2 }],
  [' after leaderElected', { when: 'leaderElected' }],
])('keeps the duration apart from the start in "for 19ms%s"', (text, timing) => {
  expect(stepText({ kill: 'a', for: '19ms', ...timing })).toBe(`kill a for 19ms${text}`);
});
