/**
 * Produces the findings for a user's workload that has not recovered from the faults of a stress run in time. It is a
 * violation only if a request that used to work keeps failing without a fault. The other cases are undecided.
 */
import { type Finding, findingOf, unknownFinding } from '../verdict.ts';
import type { Progress } from './progress.ts';
import { gapsOf } from './rule.ts';

export const stillWaiting =
  'some clients are still waiting for a response. A machine that loses power closes no connection, ' +
  'so give each request a timeout, such as signal: AbortSignal.timeout(1_000)';

const stoppedSending =
  'it has stopped sending requests, so none has shown that the service works after the faults. Let it go on';

const claim = 'it makes progress after the faults';

/** The time in which the clients have worked again. */
export interface RecoveryTime {
  readonly healedMs: number;
  readonly fromMs: number;
  readonly withinMs: number;
  /** The test itself has injected a fault, and has not healed it. */
  readonly isFaultInForce: boolean;
  readonly hasCheck: boolean;
}

export function recoveryFindings(name: string, progress: Progress, time: RecoveryTime): readonly Finding[] {
  const last = progress.lastWork;
  if (last !== null && !progress.hasRecovered(time.healedMs)) {
    // A script can end before the faults do, and leave the rest to the check.
    const isFinished = !last.hasFailed && (time.hasCheck || last.endMs >= time.healedMs);
    return gapsOf('service', name, isFinished ? [] : [stoppedSending]);
  }
  const stall = progress.stallAfter(time.fromMs + time.withinMs / 2, time.healedMs);
  if (stall === null) return progress.isServedSince(time.healedMs) ? [] : [unknownFinding(name, claim, stillWaiting)];
  const { subject, text, atMs, hasSucceeded } = stall;
  if (!hasSucceeded) return gapsOf('work', name, [`${subject} has failed: ${text}. Correct it, or send it from check`]);
  const failed = `${subject} still fails after ${Math.round(time.withinMs / 1_000)} s`;
  if (stall.isRejection)
    return [
      unknownFinding(
        name,
        claim,
        `${failed}: ${text}. It worked earlier. If that reply is right by now, let the workload stop sending it`,
      ),
    ];
  if (time.isFaultInForce)
    return [unknownFinding(name, claim, `${failed}, but a fault is still in force. Heal it before the run ends`)];
  return [{ ...findingOf(name, claim, [`${failed} without a fault: ${text}`]), seen: [{ atMs, names: [] }] }];
}
