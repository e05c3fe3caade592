/**
 * Computes when a fake container exceeds its memory limit. A fake container runs no program; its memory usage is a
 * curve over time in its profile (container-profile.ts).
 */
import type { ContainerConfig } from '../../../kubernetes/protocol/runtime.ts';
import type { ContainerProfile } from './container-profile.ts';
import { amountAt } from './usage-curve.ts';

/**
 * Returns the time after its start in milliseconds, at least `ageMs`. Returns infinity if it never exceeds the limit.
 */
export function outOfMemoryAfterMs(
  { memoryBytes }: ContainerProfile,
  { memoryLimitBytes }: ContainerConfig,
  ageMs = 0,
): number {
  if (memoryLimitBytes === 0) return Number.POSITIVE_INFINITY;
  if (amountAt(memoryBytes, ageMs) > memoryLimitBytes) return ageMs;
  const later = memoryBytes.find(({ fromMs, amount }) => fromMs > ageMs && amount > memoryLimitBytes);
  return later?.fromMs ?? Number.POSITIVE_INFINITY;
}
