/**
 * Returns the pause before a condition is checked again, after a wait of `elapsedMs`. A change is noticed about 2 %
 * late, so that short waits are precise and long ones are cheap.
 */
export function pollIntervalMs(elapsedMs: number): number {
  return Math.min(500, Math.max(5, Math.floor(elapsedMs / 50)));
}
