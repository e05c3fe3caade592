/** On a busy machine, replicas wait longer for each other. Election timeouts are 10 to 19 ticks here. */
import { expect, test } from 'vitest';
import { Group } from './group.ts';
import { id } from './host.ts';

/** Three replicas, led by the first, which ran late by these ticks. */
function lateLeader(...delays: number[]): Group {
  const group = new Group([1, 2, 3]);
  group.elect(1);
  for (const ticks of delays) group.host(1).node.ranLate(ticks);
  group.tick(2);
  return group;
}

/** Returns after how many ticks without the first replica another one leads. */
function ticksUntilReplaced(group: Group): number {
  group.isolate(1);
  for (let ticks = 1; ticks < 200; ticks += 1) {
    group.tick(1, 2, 3);
    if (group.leaders().some((leader) => leader !== 1)) return ticks;
  }
  return Number.POSITIVE_INFINITY;
}

test('followers wait longer for a leader that often runs late, even if they do not', () => {
  expect(ticksUntilReplaced(lateLeader())).toBeLessThan(20);
  const late = ticksUntilReplaced(lateLeader(8, 8));
  expect(late).toBeGreaterThanOrEqual(10 + 2 * 8);
  expect(late).toBeLessThan(20 + 2 * 8);
});

test('one long pause does not count, and no delay counts for more than ten election timeouts', () => {
  expect(ticksUntilReplaced(lateLeader(1_000))).toBeLessThan(20);
  const late = ticksUntilReplaced(lateLeader(1_000, 1_000));
  expect(late).toBeGreaterThanOrEqual(110);
  expect(late).toBeLessThan(120);
});

test('followers wait for a leader whose host is behind, until they hear it or ten election timeouts are over', () => {
  const seeingLag = (ticks: number): Group => {
    const group = lateLeader();
    for (const replica of [2, 3]) group.host(replica).node.ranLate(0, ticks);
    return group;
  };
  expect(ticksUntilReplaced(seeingLag(8))).toBeGreaterThanOrEqual(10 + 2 * 8);
  expect(ticksUntilReplaced(seeingLag(1_000))).toBeLessThan(120);
  const heard = seeingLag(8);
  heard.tick(2);
  expect(ticksUntilReplaced(heard)).toBeLessThan(20);
});

test('a late leader waits longer for its followers before it steps down', () => {
  const ticksAlone = (group: Group): number => {
    group.isolate(1);
    let ticks = 0;
    for (; group.status(1).role === 'leader'; ticks += 1) group.tick(1, 1);
    return ticks;
  };
  expect(ticksAlone(lateLeader())).toBeLessThanOrEqual(20);
  expect(ticksAlone(lateLeader(8, 8))).toBeGreaterThan(20);
});

test('a dead leader is replaced as quickly as on an idle machine', () => {
  const group = lateLeader(8, 8);
  group.isolate(1);
  for (const replica of [2, 3]) group.host(replica).node.peerGone(id(1));
  group.settle();
  group.tick(12, 2, 3);
  expect(group.leaders()).toHaveLength(2);
});

test('delays are forgotten', () => {
  const group = lateLeader(8, 8);
  for (let period = 0; period < 2; period += 1) {
    group.tick(300);
    group.host(1).node.ranLate(0);
  }
  group.tick(2);
  expect(ticksUntilReplaced(group)).toBeLessThan(20);
});

test('an expected delay counts until the replica has measured for a while', () => {
  const timing = { electionTicks: 10, heartbeatTicks: 1, expectedDelayTicks: 8 };
  const calm = (ticks: number): Group => {
    const group = new Group([1, 2, 3], { timing });
    group.elect(1);
    group.tick(ticks);
    return group;
  };
  expect(ticksUntilReplaced(calm(2))).toBeGreaterThanOrEqual(10 + 2 * 8);
  expect(ticksUntilReplaced(calm(600))).toBeLessThan(20);
});
