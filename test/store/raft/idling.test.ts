/** An idle group sends a quarter of the heartbeats. The usual election timeouts are 20 to 39 ticks here. */
import { expect, test } from 'vitest';
import type { RaftTiming } from '../../../src/store/raft/timing.ts';
import { Group } from './group.ts';

const timing: RaftTiming = { electionTicks: 20, heartbeatTicks: 4, idleHeartbeatTicks: 16 };

/** Three idle replicas, led by the first. */
function idleGroup(): Group {
  const group = new Group([1, 2, 3], { timing });
  group.elect(1);
  group.tick(200);
  return group;
}

/** Returns after how many ticks `isReached` returns true. */
function ticksUntil(group: Group, isReached: () => boolean): number {
  for (let ticks = 0; ticks < 400; ticks += 1) {
    if (isReached()) return ticks;
    group.tick(1);
  }
  return Number.POSITIVE_INFINITY;
}

test('an idle leader sends few heartbeats, and keeps its leadership', () => {
  const group = idleGroup();
  let heartbeats = 0;
  group.filter = ({ type }) => {
    if (type === 'heartbeat') heartbeats += 1;
    return true;
  };
  const { term } = group.status(1);
  group.tick(1_600);
  expect(heartbeats).toBe(2 * 100);
  expect(group.status(1)).toMatchObject({ role: 'leader', term });
});

test('a lost leader is replaced in the usual time after the first request, and without one after a longer time', () => {
  const hasSuccessor = (group: Group) => () => group.leaders().some((leader) => leader !== 1);
  const asked = idleGroup();
  asked.isolate(1);
  asked.tick(5);
  asked.host(2).node.awaitLeader(true);
  expect(ticksUntil(asked, hasSuccessor(asked))).toBeLessThan(40);

  const unasked = idleGroup();
  unasked.isolate(1);
  const ticks = ticksUntil(unasked, hasSuccessor(unasked));
  expect(ticks).toBeGreaterThan(60);
  expect(ticks).toBeLessThan(160);
});

test('a follower returns to the idle timeout once its request is answered', () => {
  const group = idleGroup();
  group.isolate(1);
  group.host(2).node.awaitLeader(true);
  group.tick(15);
  group.host(2).node.awaitLeader(false);
  group.tick(30);
  expect(group.status(2).role).toBe('follower');
});

test('a leader that cannot complete a request sends usual heartbeats, and steps down in the usual time', () => {
  const group = idleGroup();
  group.isolate(1);
  group.propose(1, 'lost');
  const heartbeats: number[] = [];
  let now = 0;
  group.filter = ({ from, to, type }) => {
    if (from === 1 && to === 2 && type === 'heartbeat') heartbeats.push(now);
    return from !== 1 && to !== 1;
  };
  for (; group.status(1).role === 'leader'; now += 1) group.tick(1, 1);
  expect(now).toBeLessThanOrEqual(timing.heartbeatTicks + timing.electionTicks);
  expect(heartbeats.length).toBeGreaterThanOrEqual(now / timing.heartbeatTicks - 2);
});

test('an idle leader detects a partition without pending requests', () => {
  const group = idleGroup();
  group.isolate(1);
  const ticks = ticksUntil(group, () => group.status(1).role !== 'leader');
  expect(ticks).toBeGreaterThan(0);
  expect(ticks).toBeLessThanOrEqual(2 * 16 + timing.electionTicks);
});

test('one follower that lacks entries gets them with the next usual heartbeat', () => {
  const group = idleGroup();
  group.filter = ({ to }) => to !== 3;
  group.propose(1, 'missed');
  group.heal();
  expect(group.applied(3)).toEqual([]);
  expect(ticksUntil(group, () => group.applied(3).length > 0)).toBeLessThanOrEqual(2 * timing.heartbeatTicks);
});
