/**
 * What has differed although no fault had happened: in a control run, or in any run before its fault. It says nothing
 * about a fault, so it is not held against the operator. It is not decided either.
 */

import { type Difference, subjectOf } from './difference.ts';
import type { OperatorResult } from './operator-report.ts';

export class Noise {
  /** By their subjects. */
  readonly differences = new Map<string, Difference>();

  /** Whether more than a status has differed. Then anything else can follow from it. */
  get isGrave(): boolean {
    return [...this.differences.values()].some(({ type }) => type !== 'status');
  }

  add(differences: readonly Difference[]): void {
    for (const difference of differences) this.differences.set(subjectOf(difference), difference);
  }

  /** The fields of a status are written together, so one of them stands for all. */
  covers(subject: string): boolean {
    const whole = (text: string): string => text.replace(/:status\..*/, ':status');
    return [...this.differences.keys()].some((known) => whole(known) === whole(subject));
  }

  /** Returns a result without the errors that have turned out to be noise, or that have one of these subjects. */
  strikeFrom(result: OperatorResult, others: readonly string[] = []): OperatorResult {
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
