/** The roster of masters: it is saved before each change, and no name is reused. */
import { expect, test } from 'vitest';
import { firstMemberList, MemberList, type MemberListRecord } from '../../src/cluster/topology/member-list.ts';

test('each change is persisted before it is visible, and names are never reused', async () => {
  const kept: MemberListRecord[] = [];
  const roster: MemberList = new MemberList(firstMemberList(2), async (record) => {
    expect(roster.record).not.toEqual(record);
    kept.push(record);
  });
  expect(await roster.add()).toBe('master-2');
  expect([roster.members(), roster.replicas()]).toEqual([
    ['master-0', 'master-1'],
    ['master-0', 'master-1', 'master-2'],
  ]);
  await roster.set('master-2', 'promoting');
  await roster.set('master-2', 'promoting');
  await roster.set('master-2', 'abandoned');
  expect(roster.replicas()).toEqual(['master-0', 'master-1']);
  expect(roster.isFormer('master-2')).toBe(false);
  await roster.remove('master-2');
  expect(kept.length).toBe(4);
  expect(['master-2', 'master-1', 'master-3', 'master-02', 'node-1'].map((name) => roster.isFormer(name))).toEqual([
    true,
    false,
    false,
    false,
    false,
  ]);
  expect(await roster.add()).toBe('master-3');
});

test('a change that cannot be persisted has no effect', async () => {
  const roster = new MemberList(firstMemberList(1), () => Promise.reject(new Error('disk full')));
  await expect(roster.add()).rejects.toThrow('disk full');
  expect(roster.record).toEqual(firstMemberList(1));
});

test('founding and joining learners stay known as such after they serve', async () => {
  const roster = new MemberList(firstMemberList(3, 0, 1), async () => {});
  for (const isLearner of [true, false]) await roster.set(await roster.add({ isLearner }), 'member');
  expect(roster.members().filter((name) => roster.beganAsLearner(name))).toEqual(['master-2', 'master-3']);
});

test('writes that overlap keep the changes of each other', async () => {
  const roster = new MemberList(firstMemberList(1), async () => {});
  await Promise.all([roster.add(), roster.setVersion('master-0', '1.35')]);
  expect(roster.record.masters).toMatchObject([{ emulatedVersion: '1.35' }, { name: 'master-1' }]);
});
