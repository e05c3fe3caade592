/**
 * Collects the noise of an operator test: the differences that have occurred although no fault had been injected, in a
 * control run (an additional run without faults) or in any run before its fault. Such a difference says nothing about a
 * fault, so it does not count as a failure, but a run that shows it is inconclusive.
 */

import { type Difference, subjectOf } from './difference.ts';
import type { OperatorResult } from './operator-report.ts';

export class Noise {
  /** The key is the subject of a difference, such as `secret/shop:data.key`. */
  readonly differences = new Map<string, Difference>();

  /** Whether more than a status has differed. Then anything else can follow from it. */
  get isSevere(): boolean {
    return [...this.differences.values()].some(({ type }) => type !== 'status');
  }

  add(differences: readonly Difference[]): void {
    for (const difference of differences) this.differences.set(subjectOf(difference), difference);
  }

  /**
   * Whether a subject is known to be noise. The fields of a status are written together, so noise in one covers all.
   */
  covers(subject: string): boolean {
    const whole = (text: string): string => text.replace(/:status\..*/, ':status');
    return [...this.differences.keys()].some((known) => whole(known) === whole(subject));
  }

  /** Returns a result without the errors that have turned out to be noise, or that have one of these subjects. */
  removeFrom(result: OperatorResult, others: readonly string[] = []): OperatorResult {
    const kept = result.subjects.map((subject) => !this.covers(subject) && !others.includes(subject));
    const isOwn = (_: string, index: number): boolean => kept[index] === true;
    const errors = result.errors.filter(isOwn);
    return {
      ...result,
      errors,
      ...(kept.includes(false) && { excuses: [...(result.excuses ?? []), 'noise' as const] }),
      subjects: result.subjects.filter(isOwn),
      failed: errors.length > 0 ? result.failed : 0,
    };
  }
}
