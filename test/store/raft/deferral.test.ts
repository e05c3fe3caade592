/** In a stream of writes, the leader sends each entry at once, but announces commits only once a tick. */
import { expect, test } from 'vitest';
import { Group } from './group.ts';

const timing = { electionTicks: 20, heartbeatTicks: 4, defersToTick: true };
const writes = Array.from({ length: 20 }, (_, index) => `write ${index}`);

function groupOf(voters, options = {}) {
  const group = new Group(voters, { timing: { ...timing, ...options } });
  group.elect(1);
  group.tick(5);
  return group;
}

function stream(group, replica = 1) {
  for (const text of writes) group.propose(replica, text);
}

const appliedCounts = (group) => [...group.hosts.keys()].map((replica) => group.applied(replica).length);
const completeLogs = (group) =>
  [...group.hosts.keys()].filter((replica) => group.status(replica).stableIndex === group.status(1).lastIndex);

test('a single write reaches every replica at once', () => {
  const group = groupOf([1, 2, 3]);
  group.propose(1, 'only');
  expect(appliedCounts(group)).toEqual([1, 1, 1]);
});

test('in a stream, every log has each write at once, and followers hear of the last commit after one tick', () => {
  const group = groupOf([1, 2, 3]);
  let appends = 0;
  group.filter = ({ type }) => {
    if (type === 'append') appends += 1;
    return true;
  };
  stream(group);
  expect(completeLogs(group)).toEqual([1, 2, 3]);
  expect(appliedCounts(group)).toEqual([20, 19, 19]);
  expect(appends).toBe(2 * (writes.length + 1));
  expect(group.host(1).node.quietTicks()).toBe(0);
  group.tick(1);
  expect(appliedCounts(group)).toEqual([20, 20, 20]);
});

test.each([2, 3])('nothing is deferred for follower %i while it forwards writes', (follower) => {
  const group = groupOf([1, 2, 3]);
  stream(group);
  stream(group, follower);
  expect(group.applied(follower)).toEqual([...writes, ...writes]);
});

test('a follower that asks for a read hears of the deferred commit at once', () => {
  const group = groupOf([1, 2, 3]);
  stream(group);
  group.host(3).node.readIndex(1);
  group.settle();
  expect(group.applied(3)).toEqual(writes);
});

test('a follower with a deferred commit can take over the leadership without a tick', () => {
  const group = groupOf([1, 2, 3]);
  stream(group);
  group.host(1).node.transferLeadership(3);
  group.settle();
  expect(group.leaders()).toEqual([3]);
  expect(group.applied(3)).toEqual(writes);
});

test('without the setting, every replica gets every write at once', () => {
  const group = groupOf([1, 2, 3], { defersToTick: false });
  stream(group);
  expect(appliedCounts(group)).toEqual([20, 20, 20]);
});
