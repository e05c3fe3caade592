/** The guide follows a user who acts without it. */
import { expect, test } from 'vitest';
import { type Facts, guideView } from '../../../../src/additions/pages/playground/core/guide.ts';
import { scenarios } from '../../../../src/additions/pages/playground/core/scenarios.ts';

const healthy: Facts = {
  leaders: [{ name: 'master-0', term: 2 }],
  elected: ['master-0'],
  masters: ['master-0', 'master-1', 'master-2'],
  outages: [],
  isReady: true,
  readyPods: 6,
  isProgramPaused: false,
  performed: [],
  stored: () => '{"spec":{"replicas":6}}',
};
const replaced = { leaders: [{ name: 'master-1', term: 3 }], elected: ['master-0', 'master-1'] };
const out = (type: string, ...numbers: number[]) => ({
  outages: numbers.map((number) => ({ type, member: `master-${number}` })),
});
const did = (action: object) => ({ performed: [{ action, end: { error: null } }] });
const scaled = (count: number) => ({
  readyPods: count,
  stored: () => `{"spec":{"replicas":${count}}}`,
  ...did({ type: 'apply' }),
});
const upgraded = did({ type: 'faults', plan: { steps: [{ upgrade: 'master-0', version: '1.35' }] } });

test.each([
  ['failover', 1, 'kills the leader', { ...replaced, ...out('down', 0) }, '2 Scale to nine pods'],
  ['failover', 1, 'isolates the leader', out('cut off', 0), '2 waits'],
  ['failover', 1, 'kills a follower', out('down', 2), '1 Restart master-2'],
  ['failover', 1, 'scales down', scaled(2), '1 Scale to 6 pods'],
  ['failover', 2, 'resumes the leader in time', {}, '1 Kill master-0'],
  ['failover', 2, 'kills a second master', { leaders: [], ...out('down', 0, 2) }, '2 Restart master-2'],
  ['failover', 2, 'scales up', { ...replaced, ...out('paused', 0), ...scaled(9) }, '3 Resume master-0'],
  ['failover', 3, 'restarts the old leader', replaced, '4 ends'],
  ['split-brain', 1, 'isolates the leader', out('cut off', 0), '2 waits'],
  ['split-brain', 1, 'isolates a follower', out('cut off', 1), '1 Heal the partition'],
  ['split-brain', 2, 'heals before the election', {}, '1 Cut off master-0'],
  ['split-brain', 2, 'heals after the election', replaced, '4 ends'],
  ['split-brain', 2, 'kills the old leader', { ...replaced, ...out('down', 0) }, '1 Restart master-0'],
  ['lost-majority', 1, 'kills one follower', out('down', 1), '1 Kill master-2'],
  ['lost-majority', 1, 'kills two masters', { leaders: [], ...out('down', 0, 1) }, '2 Try to scale to nine pods'],
  ['lost-majority', 3, 'restarts a master', out('down', 1), '4 Scale to nine pods'],
  ['unfenced-lock', 1, 'pauses the program', { isProgramPaused: true }, '2 waits'],
  ['rolling-upgrade', 1, 'upgrades a master', upgraded, '2 Scale to 7 pods'],
])('%s, step %i: the user %s', (name, from, _, facts, expected) => {
  const { step, next, isWaiting } = guideView(scenarios[name], from - 1, { ...healthy, ...facts });
  expect(`${step} ${next?.label ?? (isWaiting ? 'waits' : 'ends')}`).toBe(expected);
});

test('a step that has reached its state names the action for which it still waits', () => {
  const performed = [{ action: { type: 'addMaster' }, end: null }];
  const textOf = (facts: object) =>
    guideView(scenarios.failover, 1, { ...healthy, ...out('cut off', 0), performed, ...facts }).text;
  expect(textOf({})).toMatch(/^Waiting for a new leader/);
  expect(textOf(replaced)).toBe('Waiting for an action to end: add a master …');
});
