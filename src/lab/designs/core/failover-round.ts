/**
 * The result of one round of `measureFailover`, in which the leading master fails once, and the times that are expected
 * for it. A phase is a milestone of the recovery, such as the election. All times are milliseconds since the fault, in
 * cluster time.
 */

import { durationText } from '../../reports/core/format.ts';
import type { Recording } from '../../reports/core/picture/recording.ts';

/**
 * `kill` crashes the leading master, `pause` freezes it, and `partition` disconnects it from all others. After a pause
 * or a partition, the other masters detect the failure only through their timeouts.
 */
export type FailoverFault = 'kill' | 'pause' | 'partition';

export const failoverPhases = {
  noticed: 'another master has detected the failure',
  elected: 'the store has a leader again',
  written: 'a write through the API is acknowledged',
  controlled: 'a controller has created a pod',
  scheduled: 'the scheduler has bound a pod',
} as const;

/** The limit for a phase. A longer phase counts as not happened. */
export const phaseLimitMs = 60_000;
/** How long the only master with some part is paused or disconnected. No other master can take over. */
export const loneOutageMs = 1_000;

export type FailoverPhase = keyof typeof failoverPhases;
export const failoverPhaseNames = Object.keys(failoverPhases) as readonly FailoverPhase[];

export const failoverRoles = ['store', 'controllers', 'scheduler'] as const;
export type FailoverRole = (typeof failoverRoles)[number];

/** Returns the role whose failover a phase measures. */
export function roleOf(phase: FailoverPhase): FailoverRole {
  return phase === 'controlled' ? 'controllers' : phase === 'scheduled' ? 'scheduler' : 'store';
}

/** Returns the rounds in which a role had to move. The others say nothing about its failover. */
export function roundsOf(role: FailoverRole, rounds: readonly FailoverRound[]): readonly FailoverRound[] {
  return rounds.filter(({ moved = failoverRoles }) => moved.includes(role));
}

export interface FailoverRound {
  /** The name of the measured setup. */
  readonly setup: string;
  readonly fault: FailoverFault;
  /** The number of the round within one setup and one fault, starting at 1. */
  readonly round: number;
  /** The roles for which the failed master was the leader. */
  readonly moved?: readonly FailoverRole[];
  /**
   * The time when each phase ended. Null if it did not end within the limit, or if the phase cannot happen, as when the
   * only master has failed.
   */
  readonly phases: Readonly<Record<FailoverPhase, number | null>>;
  /** Writes through the API during the round: ten a second, without retries. */
  readonly writes?: { readonly sent: number; readonly failed: number };
  /** Requests to a Service during the round. */
  readonly traffic: {
    readonly sent: number;
    readonly failed: number;
    /** The longest time without a reply. */
    readonly longestGapMs: number;
  };
}

export interface FailoverSetup {
  readonly name: string;
  /** The timing profile of the cluster. */
  readonly profile?: string;
  readonly timings: {
    /** A follower starts an election after one to two times this long without a message from the leader. */
    readonly electionTimeoutMs: number;
    /** How long the leader of the controllers or of the scheduler keeps its lease without renewal. */
    readonly roleLeaseMs: number;
  };
  /** True for a setup with one master. No other master can take over, so there are no expected times. */
  readonly isLone: boolean;
}

/**
 * Returns when a phase is due according to the timings. A time outside of this window has another cause.
 *
 * With the profile `fast`, a kill is noticed at once, because the ports close, and all roles move. Other faults are
 * noticed after the election timeout. A new leader of the store extends each lease by its full time and an election
 * timeout (src/store/replica/lease-clock.ts). Only then can another master take over the controllers or the scheduler.
 */
export function windowOf(
  phase: FailoverPhase,
  fault: FailoverFault,
  { electionTimeoutMs, roleLeaseMs }: FailoverSetup['timings'],
  profile = 'fast',
): readonly [fromMs: number, toMs: number] {
  if (profile === 'kubernetes') {
    if (roleOf(phase) === 'store') return [electionTimeoutMs, 2 * electionTimeoutMs];
    // The last renewal was up to one retry period ago. A candidate sees it, and the expiry, up to 2.2 periods late.
    const retryPeriodMs = (roleLeaseMs * 2) / 15;
    return [roleLeaseMs - retryPeriodMs, roleLeaseMs + 4.4 * retryPeriodMs];
  }
  if (fault === 'kill') return [0, 0];
  const heldMs = roleOf(phase) === 'store' ? 0 : roleLeaseMs + electionTimeoutMs;
  return [electionTimeoutMs + heldMs, 2 * electionTimeoutMs + heldMs];
}

/** Gives each phase of a round a lane, in place of the clients that have measured it. */
export function withPhases(recording: Recording, faultAtMs: number, phases: FailoverRound['phases']): Recording {
  const clients = failoverPhaseNames.flatMap((name) => {
    const tookMs = phases[name];
    if (tookMs === null) return [];
    const text = `${failoverPhases[name]} after ${durationText(tookMs)}`;
    const operation = { atMs: faultAtMs, untilMs: faultAtMs + tookMs, text, result: 'done' } as const;
    return [{ name: `until ${name}`, operations: [operation] }];
  });
  return { ...recording, clients };
}
