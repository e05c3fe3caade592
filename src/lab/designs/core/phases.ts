/** Sorts the operations of a run of `compare` into those before, during and after its faults. */
import type { DesignRun, Operation } from './run.ts';

export const phases = ['before', 'during', 'after'] as const;

export type Phase = (typeof phases)[number];

/**
 * An operation is `during` if a fault was active at any time while it ran, and `before` if it ended before the first
 * fault began. All others are `after`, including those between two faults.
 */
export function phaseOf({ atMs, ms }: Operation, { faults }: Pick<DesignRun, 'faults'>): Phase {
  const begun = faults.filter(({ fromMs }) => fromMs <= atMs + ms);
  if (begun.length === 0) return 'before';
  return begun.some(({ untilMs }) => atMs <= untilMs) ? 'during' : 'after';
}
