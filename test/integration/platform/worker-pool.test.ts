/** Time limits of the work on other threads. */
import { expect, test } from 'vitest';
import { WorkerPool } from '../../../src/platform/io/worker-pool.ts';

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
