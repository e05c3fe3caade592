/** The part of a cluster that must work during faults. */
import { expect, test } from 'vitest';
import { type FaultState, findCore } from '../../../src/lab/checks/core/core.ts';

const masters = ['master-0', 'master-1', 'master-2'];

function coreWith(stopped: readonly string[], more: Partial<FaultState> = {}): ReturnType<typeof findCore> {
  return findCore({
    masters,
    voters: masters,
    possibleVoters: masters,
    nodes: ['node-0'],
    rules: [],
    isImpaired: (member) => stopped.includes(member),
    isStopped: (path) => stopped.some((member) => path.startsWith(`${member}/`)),
    partsOf: (member) => [`${member}/store`],
    ...more,
  });
}

test('the core is a majority without faults, and a learner does not count for it', () => {
  expect(coreWith([])).toMatchObject({ masters, isWhole: true });
  expect(coreWith(['master-0'])).toMatchObject({ masters: ['master-1', 'master-2'], isWhole: false });
  expect(coreWith(['master-0', 'master-1']).masters).toEqual([]);
  expect(coreWith(['master-0'], { voters: ['master-0', 'master-1'] }).masters).toEqual([]);
});

test('a fault on one link takes both of its ends out of the core', () => {
  const rules = [{ from: 'master-0', to: 'master-1', drop: 0.1 }];
  expect(coreWith([], { rules }).masters).toEqual(['master-2']);
});

test('a node is dead only if no master can hear from it', () => {
  const healthWith = (drop: number): unknown =>
    coreWith([], { rules: [{ from: 'node-0', to: '*', drop }] }).nodes.get('node-0');
  expect([healthWith(0.5), healthWith(1), coreWith(['node-0']).nodes.get('node-0')]).toEqual([
    'unsure',
    'dead',
    'dead',
  ]);
});

test('a master that leads with the only other voter it reaches leaves the rest without service', () => {
  const all = [...masters, 'master-3', 'master-4'];
  const rules = ['master-1', 'master-3', 'master-4'].map((to) => ({ from: 'master-2', to, drop: 1 }));
  expect(coreWith([], { masters: all, possibleVoters: all, rules }).masters).toEqual(['master-0']);
});

test('a master that is leaving may still lead', () => {
  const staying = ['master-1', 'master-2'];
  const rules = [{ from: 'master-0', to: 'master-1', drop: 1 }];
  expect(coreWith([], { masters: staying, voters: staying, rules }).masters).toEqual(['master-2']);
});
