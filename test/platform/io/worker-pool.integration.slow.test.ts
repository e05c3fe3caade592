/** Time limits of the work on other threads. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { WorkerPool } from '../../../src/platform/io/pools/worker-pool.ts';
import { StarvationMeter } from '../../../src/platform/system/starvation-meter.ts';

test('the time limit of a task begins when it has a thread', async () => {
  const pool = new WorkerPool('#workers/slow-task', 1);
  const take = (ms: number, limitMs: number): Promise<number> => pool.run('take', ms, limitMs);
  try {
    // Together they take longer than the limit of each.
    expect(await Promise.all([1, 2, 3, 4].map(() => take(1_500, 5_000)))).toEqual([1_500, 1_500, 1_500, 1_500]);
    await expect(take(60_000, 100)).rejects.toMatchObject({ name: 'AbortError' });
    expect(await take(1, 5_000)).toBe(1);
  } finally {
    pool.close();
  }
});

test('the time limit of a task excludes waits for a CPU', async () => {
  const pool = new WorkerPool('#workers/slow-task', 1);
  const beganMs = performance.now();
  const starved = vi.spyOn(StarvationMeter.prototype, 'read').mockImplementation(() => performance.now() - beganMs);
  onTestFinished(() => {
    starved.mockRestore();
    pool.close();
  });
  expect(await pool.run('take', 500, 100)).toBe(500);
});
