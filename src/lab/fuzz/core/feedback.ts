/**
 * The interface of the generators that choose the trials (the individual test runs) of `fuzz`, and the feedback that
 * they get from each finished run. A mark is a named recovery path that a cluster component reports when it takes it.
 */

import { type Mark } from '../../../base/marks.ts';
import type { RecordedRequests } from '../../controllers/core/crash-point.ts';
import type { TrialGenerator } from '../../engine/core/generator.ts';
import type { Trial } from '../../engine/core/trial.ts';
import type { Coverage } from './coverage.ts';
import type { RareSituation } from './rare-situations.ts';
import type { Covered } from './single-faults.ts';

/** A fault that had an effect, and the index of its step in the plan. */
export interface Happened {
  readonly step: number;
  readonly fromMs: number;
  readonly lastedMs: number;
}

export interface Feedback
  extends Pick<
    Coverage,
    | 'messages'
    | 'marks'
    | 'injectionPoints'
    | 'clients'
    | 'actors'
    | 'hasChildren'
    | 'controllers'
    | 'seen'
    | 'timeouts'
  > {
  readonly happened?: readonly Happened[];
  /** The number of coverage points that no earlier run had reached. */
  readonly newPoints: number;
  /** A failed run gets no further faults, because they would only hide its failure. */
  readonly hasFailed: boolean;
  /** The run has a violation, and a fault had begun before it. */
  readonly isBrokenByFault?: boolean;
  /** The test has used more of the cluster than the store. */
  readonly needsAllLayers?: boolean | undefined;
  /** The requests and watches of a tested controller. Absent for workloads. */
  readonly requests?: RecordedRequests | undefined;
}

export interface FuzzGenerator extends Required<TrialGenerator<Trial, Feedback>> {
  next(): Trial;
  /**
   * The labels of the faults and cluster setups that the search should try, so that the report can list the untried
   * ones.
   */
  readonly aims: readonly string[];
  /** The clients and actors are those of the user, so each of them should get a fault. */
  readonly isOwn?: boolean;
  /** The test leaves the length of its runs to the generator. */
  readonly choosesLength?: boolean;
  /** The marks of the components that the trials have. */
  readonly marks?: readonly Mark[];
  /** Returns the single faults of a user's test, and how often they have happened so far. */
  covered?(): Covered;
  /** Takes the steps that shrinking has left of the plan of a failed run. */
  blame?(planned: Trial['steps'], needed: Trial['steps']): void;
  /** Returns whether a situation can make a difference to the test. Default: each can. */
  matters?(situation: RareSituation): boolean;
}
