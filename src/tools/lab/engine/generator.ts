/** A drawer chooses the tests of a hunt, one after another, and learns from their results. */

import type { RecordedRequests } from '../crashes/crash-point.ts';
import type { Place } from '../fuzz/coverage.ts';
import type { Trial } from './failure.ts';

/** What a run has shown. */
export interface Experience {
  /** The number of messages of the run. It stands for the processor time, and is the same on every machine. */
  readonly messages: number;
  /** The number of situations that no earlier run had reached. */
  readonly news: number;
  /** A failed run gets no further faults, because they would only hide its failure. */
  readonly hasFailed: boolean;
  /** The messages at which a further fault can be placed. */
  readonly places: readonly Place[];
  /** The requests and watches of a tested controller. Absent for workloads. */
  readonly asked?: RecordedRequests | undefined;
}

export interface Drawer {
  next(): Trial;
  /** Takes the result of a test of `next`. Several tests can run at the same time. */
  learn(test: Trial, experience: Experience): void;
}
