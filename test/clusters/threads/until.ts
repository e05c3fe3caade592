/** Waits in the time of a cluster, which can be simulated. */
import { expect } from 'vitest';
import type { Cluster } from '../../../src/index.ts';

export const patient = { timeoutMs: 60_000 };

export async function until(cluster: Cluster, holds: () => unknown): Promise<void> {
  const deadlineMs = cluster.nowMs() + patient.timeoutMs;
  while (!(await holds())) {
    expect(cluster.nowMs(), String(holds)).toBeLessThan(deadlineMs);
    await cluster.sleep(10);
  }
}
