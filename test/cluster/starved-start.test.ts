/** The time limits of a start leave out the time in which the process waits for a CPU. */
import { expect, test } from 'vitest';
import type { Bridge } from '../../src/cluster/fabric/bridge.ts';
import { Listeners } from '../../src/cluster/lifecycle/listeners.ts';
import { StatusReader, type StatusSources } from '../../src/cluster/reports/status.ts';
import { waitForLeader, waitForReady } from '../../src/cluster/reports/status-waits.ts';
import type { ClusterIdentity } from '../../src/cluster/topology/identity.ts';
import { StarvationClock } from '../../src/waiting/starvation-clock.ts';

/** Returns the sources of a start on a machine that makes the process wait for this share of the time. */
function machine(starvedShare: number) {
  const fabric = {
    nowMs: 0,
    monotonicMs: () => fabric.nowMs,
    starvedMs: () => fabric.nowMs * starvedShare,
    sleep: async (durationMs: number) => void (fabric.nowMs += durationMs),
  };
  const startClock = new StarvationClock(fabric);
  const progressAtMs = () => Number.NEGATIVE_INFINITY;
  return { fabric, startClock, bridge: { isClosed: false }, takeoverMs: 0, nodes: () => [], progressAtMs };
}

function clusterThatIsReadyAt(readyAtMs: number, { fabric }: ReturnType<typeof machine>) {
  return {
    leader: async () => (fabric.nowMs >= readyAtMs / 4 ? 'master-0' : null),
    missing: async () => (fabric.nowMs >= readyAtMs ? null : 'node-0 is not Ready'),
    maxWaitMs: async () => 0,
  };
}

test('a start that gets a tenth of the time it needs elects a leader and becomes ready', async () => {
  const sources = machine(0.9);
  const reader = clusterThatIsReadyAt(200_000, sources);
  expect(await waitForLeader(reader, sources)).toBe('master-0');
  await waitForReady(reader, sources, () => {});
});

test.each([
  [0, 30_000],
  [0.9, 300_000],
  [1, 900_000],
])('with a starved share of %d, a start that is stuck fails with its reason after %d ms', async (share, endMs) => {
  const sources = machine(share);
  const reader = { ...clusterThatIsReadyAt(0, sources), missing: async () => 'node-0 is not Ready' };
  await expect(waitForReady(reader, sources, () => {})).rejects.toThrow('node-0 is not Ready');
  expect(sources.fabric.nowMs / endMs).toBeCloseTo(1, 1);
});

test('a starved replica gets more time for its reply', async () => {
  const { startClock, ...sources } = machine(0.9);
  const request = async (_request: unknown, _type: unknown, { timeoutMs }: { timeoutMs: number }) => {
    if (timeoutMs < 2_000) throw new Error('no reply in time');
    return { status: {} };
  };
  const parts = { options: { nodes: 0 }, replicas: () => ['master-0'], faults: { isRunning: () => true } };
  const reader = new StatusReader({ ...sources, ...parts, store: { request } } as unknown as StatusSources);
  await startClock.sleep(1_000);
  startClock.monotonicMs();
  expect(await reader.storeStatuses()).toEqual([]);
  expect(await reader.forStart(startClock).storeStatuses()).toEqual([{ name: 'master-0' }]);
});

test.each([
  [0.9, { balancer: 4001 }],
  [0, 'balancer does not listen: deadlineExceeded after 15000 ms'],
])('with a starved share of %d, a listener that needs a minute gives %j', async (share, expected) => {
  const { fabric, startClock } = machine(share);
  const ask = async (_path: string, _body: object, timeoutMs: number) => {
    await fabric.sleep(timeoutMs);
    if (fabric.nowMs < 60_000) return { type: 'failed', failure: { code: 'deadlineExceeded' } };
    return { type: 'reply', reply: { port: 4001 } };
  };
  const identity = { ports: {} } as ClusterIdentity;
  const nothing = async (): Promise<void> => {};
  const listeners = new Listeners({ ask } as unknown as Bridge, identity, nothing, nothing);
  const outcome = listeners.openAll([], ['balancer'], 0, startClock).then(
    () => identity.ports,
    ({ message }: Error) => message,
  );
  expect(await outcome).toEqual(expected);
});
