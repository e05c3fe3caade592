/** A start waits for stores that read large logs as long as they make progress, and reports this progress. */
import { expect, test } from 'vitest';
import { ReplayProgress } from '../../src/cluster/lifecycle/replay-progress.ts';
import { StatusReader, type StatusSources } from '../../src/cluster/reports/status.ts';
import type { Fabric } from '../../src/runtime/fabric/fabric.ts';
import type { LogEntry } from '../../src/runtime/host/cell.ts';
import { replayingMessage } from '../../src/store/protocol/store.ts';

function entry(master: string, readBytes: number): LogEntry {
  return { actor: `${master}/store`, message: replayingMessage, fields: { readBytes } } as unknown as LogEntry;
}

test('replay progress is reported periodically', () => {
  let nowMs = 0;
  const told: string[] = [];
  const replayProgress = new ReplayProgress({ monotonicMs: () => nowMs } as Fabric, (text) => told.push(text));
  for (const [atMs, master, megabytes] of [
    [10, 'master-1', 64],
    [500, 'master-0', 64],
    [2_500, 'master-0', 128],
  ] as const) {
    nowMs = atMs;
    expect(replayProgress.take(entry(master, megabytes * 1e6))).toBe(true);
    expect(replayProgress.progressAtMs).toBe(atMs);
  }
  expect(told).toEqual(['reading the logs of the store: 128 MB by master-0, 64 MB by master-1']);
  expect(replayProgress.take({ ...entry('master-0', 0), message: 'something else' })).toBe(false);
});

test('the timeout for the first leader restarts whenever a replica makes progress', async () => {
  let nowMs = 0;
  let progressAtMs = Number.NEGATIVE_INFINITY;
  const sleep = async (): Promise<void> => {
    nowMs += 1_000;
    if (nowMs <= 100_000 && nowMs % 5_000 === 0) progressAtMs = nowMs;
  };
  const fabric = { monotonicMs: () => nowMs, sleep } as unknown as Fabric;
  const sources = {
    fabric,
    bridge: { isClosed: false },
    options: { nodes: 0 },
    replicas: () => [],
    progressAtMs: () => progressAtMs,
  } as unknown as StatusSources;
  await expect(new StatusReader(sources).untilLeader()).rejects.toThrow(
    'Timed out after 60000 ms waiting for the store to elect a leader',
  );
  expect(nowMs).toBe(160_000);
});
