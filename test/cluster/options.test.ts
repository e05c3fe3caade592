/** The default number of threads, and single timings in addition to a profile. */
import { availableParallelism } from 'node:os';
import { expect, test } from 'vitest';
import type { TimingOptions } from '../../src/cluster/options/timing.ts';
import { checkOptions } from './on-node.ts';

const simulated = { seed: 1 };

test('a simulated cluster has the same threads on every machine', () => {
  expect(checkOptions({ simulated })).toMatchObject({ threadsPerMaster: 3, nodesPerThread: 1 });
  expect(checkOptions({ simulated, nodes: 32 }).nodesPerThread).toBe(1);
  expect(checkOptions({ simulated, nodes: 100 }).nodesPerThread).toBe(25);
});

test('more than four nodes share threads, or all on a machine with few processors, unless told otherwise', () => {
  expect(checkOptions({ nodes: 1 }).nodesPerThread).toBe(1);
  expect(checkOptions({ nodes: 4 }).nodesPerThread).toBe(availableParallelism() <= 2 ? 4 : 1);
  expect(checkOptions({ nodes: 5 }).nodesPerThread).toBeGreaterThan(1);
  expect(checkOptions({ nodes: 5, nodesPerThread: 1 }).nodesPerThread).toBe(1);
});

test('no thread has more nodes than its heap has room for, however few processors there are', () => {
  for (const nodes of [33, 1_000, 1_001, 5_000]) {
    const { nodesPerThread } = checkOptions({ nodes });
    expect(nodesPerThread).toBeGreaterThan(1);
    expect(nodesPerThread).toBeLessThanOrEqual(2_500);
  }
});

test('valid explicit options override the defaults', () => {
  expect(checkOptions({ threadsPerMaster: 2, nodes: 100, nodesPerThread: 7 })).toMatchObject({
    threadsPerMaster: 2,
    nodesPerThread: 7,
  });
  expect(() => checkOptions({ threadsPerMaster: 4 as never })).toThrow(
    'threadsPerMaster must be an integer from 1 to 3',
  );
  expect(checkOptions({ mastersPerThread: 2, simulated })).toMatchObject({ threadsPerMaster: 1, mastersPerThread: 2 });
  expect(() => checkOptions({ mastersPerThread: 2, threadsPerMaster: 3 })).toThrow('omit threadsPerMaster');
});

test('timings replace those of the profile, in ticks that fit them', () => {
  const timing = { heartbeatMs: 50, electionTimeoutMs: 500, roleLeaseSeconds: 1 };
  expect(checkOptions({ timing }).timing).toMatchObject({
    tickMs: 10,
    raft: { heartbeatTicks: 5, electionTicks: 50 },
    roleLeaseSeconds: 1,
    evictionSeconds: 2,
  });
  const kubernetes = (given: TimingOptions) => checkOptions({ profile: 'kubernetes', timing: given }).timing;
  expect(kubernetes({ electionTimeoutMs: 2_000 })).toMatchObject({ tickMs: 100, raft: { electionTicks: 20 } });
  expect(kubernetes(timing)).toMatchObject({ tickMs: 10, raft: { heartbeatTicks: 5, electionTicks: 50 } });
});

test('without an election timeout, it leaves room for five heartbeats', () => {
  const raftWith = (timing: TimingOptions) => checkOptions({ timing }).timing.raft;
  expect(raftWith({})).toEqual({
    heartbeatTicks: 4,
    idleHeartbeatTicks: 16,
    electionTicks: 20,
    expectedDelayTicks: 5,
    defersToTick: true,
  });
  // Whoever sets the time between heartbeats gets them at this interval, also in an idle cluster.
  expect(raftWith({ heartbeatMs: 60 })).toEqual({
    heartbeatTicks: 6,
    electionTicks: 30,
    expectedDelayTicks: 5,
    defersToTick: true,
  });
  expect(raftWith({ electionTimeoutMs: 300 })).toMatchObject({ electionTicks: 30, expectedDelayTicks: 0 });
});

test.each<[TimingOptions, string]>([
  [{ heartbeatMs: 15 }, 'timing.heartbeatMs must be a multiple of 10 from 10 to 12000, not 15'],
  [{ electionTimeoutMs: 100 }, 'timing.electionTimeoutMs must be a multiple of 10 from 200 to 60000, not 100'],
  [{ nodeGraceMs: 1_000 }, 'timing.nodeGraceMs must be an integer from 2000 to'],
  [
    { election: 300 } as TimingOptions,
    'unknown option timing.election; the options are heartbeatMs, electionTimeoutMs,',
  ],
])('timings %j are refused', (timing, message) => {
  expect(() => checkOptions({ timing })).toThrow(message);
});

test('at least one master must be a voter', () => {
  expect(checkOptions({ masters: 3, learners: 2 }).learners).toBe(2);
  expect(() => checkOptions({ masters: 3, learners: 3 })).toThrow('learners must be an integer from 0 to 2, not 3');
});
