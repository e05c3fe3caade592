/**
 * Aggregates the rounds (single failovers) of `measureFailover` into the rows of its report, by cluster setup, fault
 * and phase of the recovery.
 */

import { type Distribution, distributionOf } from '../../reports/core/statistics.ts';
import { type FailoverPhase, type FailoverRound, type FailoverSetup, roleOf, roundsOf } from './failover-round.ts';

/** The times of one phase for one setup and one fault, from the rounds in which the leader for that phase changed. */
export interface FailoverRow extends Pick<FailoverRound, 'setup' | 'fault'> {
  readonly phase: FailoverPhase;
  /** Milliseconds since the fault. Null if the phase never ended within the limit. */
  readonly times: Distribution | null;
  /** The number of rounds in which the phase did not end within the limit. */
  readonly missing: number;
}

/** The requests to a Service in all rounds with one setup and one fault. */
export type TrafficRow = Pick<FailoverRound, 'setup' | 'fault'> & FailoverRound['traffic'];

/** The rounds with one setup and one fault. */
export interface Series extends FailoverSetup, Pick<FailoverRound, 'fault'> {
  readonly rounds: readonly FailoverRound[];
}

export const writesNote =
  'ten a second without retries, to a surviving API server, or through the loadBalancer if there is one.';

/** Returns the series by fault and then setup, in the order of measurement. */
export function seriesOf(setups: readonly FailoverSetup[], measured: readonly FailoverRound[]): readonly Series[] {
  return [...Map.groupBy(measured, ({ fault }) => fault)]
    .flatMap(([fault, all]) =>
      setups.map((setup) => ({ fault, rounds: all.filter((round) => round.setup === setup.name), ...setup })),
    )
    .filter(({ rounds }) => rounds.length > 0);
}

export function rowOf({ name: setup, fault, rounds: all }: Series, phase: FailoverPhase): FailoverRow {
  const rounds = roundsOf(roleOf(phase), all);
  const times = rounds.flatMap(({ phases }) => phases[phase] ?? []);
  return { setup, fault, phase, times: distributionOf(times), missing: rounds.length - times.length };
}

type Failures = NonNullable<FailoverRound['writes']>;

export function failuresText({ sent, failed }: Failures): string {
  return `${failed} of ${sent}`;
}

export function writesOf({ rounds }: Series): Failures {
  const sumOf = (field: keyof Failures): number => rounds.reduce((sum, { writes }) => sum + (writes?.[field] ?? 0), 0);
  return { sent: sumOf('sent'), failed: sumOf('failed') };
}

export function trafficOf({ name: setup, fault, rounds }: Series): TrafficRow {
  const sumOf = (field: 'sent' | 'failed'): number => rounds.reduce((sum, { traffic }) => sum + traffic[field], 0);
  const longestGapMs = Math.max(...rounds.map(({ traffic }) => traffic.longestGapMs));
  return { setup, fault, sent: sumOf('sent'), failed: sumOf('failed'), longestGapMs };
}
