/**
 * Implements the waits behind `cluster.leader()` and `cluster.ready()`, which a start uses too. They poll the
 * `StatusReader` of status.ts, and extend their timeouts while a store is still replaying its log.
 */

import { pollIntervalMs } from '../../base/poll-interval.ts';
import { majorityAdvice, stoppedText } from '../../base/wait-messages.ts';
import { serviceUnavailable } from '../../kubernetes/api/status-errors.ts';
import { Deadline, type WaitClock } from '../../waiting/deadline.ts';
import { type PollInterval, waitUntil } from '../../waiting/wait-until.ts';
import { WaitTimeoutError } from '../api/wait-timeout-error.ts';

/** See StatusReader. */
interface Reader {
  leader(): Promise<string | null>;
  missing(): Promise<string | null>;
  maxWaitMs(): Promise<number>;
}

/** See StatusSources. */
interface Sources {
  readonly fabric: WaitClock;
  readonly startClock?: WaitClock;
  readonly bridge: { readonly isClosed: boolean };
  readonly takeoverMs: number;
  readonly nodes: () => readonly string[];
  readonly progressAtMs: () => number;
}

export const noLeader = 'the store has no leader';

const leaderTimeoutMs = 10_000;
/** The limit after a store has read part of a large log, because it still has to build its state from the log. */
const recoveryTimeoutMs = 60_000;
const readyTimeoutMs = 30_000;
const readyTimeoutMsPerNode = 100;
const pollMsPerNode = 0.5;

export async function waitForLeader(reader: Reader, sources: Sources, former?: string): Promise<string> {
  const { fabric, startClock = fabric, bridge, progressAtMs } = sources;
  const what = former === undefined ? 'the store to elect a leader' : `a store leader other than ${former}`;
  const beganMs = fabric.monotonicMs();
  const deadline = new Deadline(startClock, leaderTimeoutMs);
  let leader: string | null = null;
  const elected = await waitUntil(deadline, async () => {
    if (bridge.isClosed) throw serviceUnavailable(stoppedText(what));
    leader = await reader.leader();
    if (progressAtMs() > beganMs) deadline.extendTo(onStartClock(sources, progressAtMs()) + recoveryTimeoutMs);
    return leader === former ? null : leader;
  });
  if (elected !== null) return elected;
  const why = leader === null ? `there is no leader. ${majorityAdvice}` : `${leader} still leads`;
  throw new WaitTimeoutError(what, progressAtMs() > beganMs ? recoveryTimeoutMs : leaderTimeoutMs, undefined, why);
}

export async function waitForReady(reader: Reader, sources: Sources, progress: (text: string) => void): Promise<void> {
  const { fabric, startClock = fabric, bridge, nodes, progressAtMs, takeoverMs } = sources;
  const what = 'the cluster to be ready';
  const beganMs = fabric.monotonicMs();
  let timeoutMs = readyTimeoutMs + takeoverMs + readyTimeoutMsPerNode * nodes().length;
  const deadline = new Deadline(startClock, timeoutMs);
  const deadlineBeganMs = startClock.monotonicMs();
  let hasHadLeader = false;
  let shown = noLeader;
  const check = async (): Promise<boolean> => {
    if (bridge.isClosed) throw serviceUnavailable(stoppedText(what));
    if (!hasHadLeader && (await reader.leader()) !== null) {
      hasHadLeader = true;
      timeoutMs += await reader.maxWaitMs();
      deadline.extendTo(deadlineBeganMs + timeoutMs);
    }
    if (progressAtMs() > beganMs) {
      deadline.extendTo(onStartClock(sources, progressAtMs()) + Math.max(timeoutMs, recoveryTimeoutMs));
    }
    const missing = hasHadLeader ? await reader.missing() : noLeader;
    if (missing === null) return true;
    if (missing !== shown) progress(`waiting: ${missing}`);
    shown = missing;
    return false;
  };
  // A large cluster needs its time for the start, so it is asked less often.
  const interval: PollInterval = (elapsedMs, checkMs) =>
    Math.max(pollIntervalMs(elapsedMs), pollMsPerNode * nodes().length, checkMs);
  if (await waitUntil(deadline, check, interval)) return;
  throw new WaitTimeoutError(what, timeoutMs, undefined, shown === noLeader ? `${shown}. ${majorityAdvice}` : shown);
}

/** Converts a time of the fabric to the clock of the deadline. */
function onStartClock({ fabric, startClock = fabric }: Sources, fabricMs: number): number {
  return fabricMs + startClock.monotonicMs() - fabric.monotonicMs();
}
