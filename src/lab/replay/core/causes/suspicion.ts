/**
 * Finds the calls (requests with their replies) of a failed run that a fault has affected. A test usually passes
 * without faults, so the search for causes (`slice.ts`) prefers these calls. A party is the client or actor that makes
 * a call.
 */

import { countUpTo } from '../../../common/core/collections.ts';
import { isProgram } from '../participants.ts';
import type { RunEvent } from '../run-message.ts';
import {
  acquires,
  type Call,
  type Calls,
  canChange,
  endOf,
  isCoordination,
  isSubscription,
  leaseOf,
  neverArrived,
  revisionOf,
} from './calls.ts';

/**
 * - `suspect`: it can have changed something that its party does not know of, or it rests on outdated knowledge.
 * - `disturbed`: it has met a fault.
 */
export type Suspicion = 'suspect' | 'disturbed';

/** A call is slow if it takes this many times as long as most calls of its type, and at least this time. */
const slowFactor = 8;
const slowMs = 50;
/** How many recent calls of a party count as the basis of its next write. Older ones belong to earlier operations. */
const knowledgeMax = 4;
const interruption = /^(killed|failed|crashed|paused|isolate begins|fault at|loses (the|lease \d+ of) )/;

export function suspicionsOf(calls: Calls, events: readonly RunEvent[]): ReadonlyMap<Call, Suspicion> {
  const failed = calls.all.filter(({ outcome }) => outcome === 'failed');
  const slow = slowCalls(calls.all);
  const interrupted = aroundInterruptions(calls, events);
  const lost = lostHolds(calls, events);
  const suspects = [
    ...failed.filter((call) => canChange(call) && !neverArrived(call)),
    ...lost.map(([last]) => last),
    ...calls.all.filter((call) => call.message.repeats !== undefined || isStaleRead(call, calls)),
    ...interrupted.filter(canChange),
    ...[...calls.ofParty].flatMap(([party, own]) => outdatedWrites(party, own, calls)),
  ];
  const disturbed = [
    ...failed,
    ...slow,
    ...calls.all.filter(({ message }) => message.isDuplicated),
    ...reopenedWatches(calls.all),
    ...interrupted,
    ...lost.flatMap(([, next]) => next ?? []),
  ];
  return new Map<Call, Suspicion>([
    ...disturbed.map((call) => [call, 'disturbed'] as const),
    ...suspects.map((call) => [call, 'suspect'] as const),
  ]);
}

/** Returns the watches that a party has reopened, unless it reopens them so often that this is its normal behaviour. */
function reopenedWatches(all: readonly Call[]): readonly Call[] {
  const watches = all.filter(({ message }) => isSubscription(message));
  const alike = Map.groupBy(watches, ({ party, message }) => `${party} ${message.type} ${message.parts[0]?.name}`);
  return [...alike.values()].flatMap((same) => (same.length > 2 * knowledgeMax ? [] : same.slice(1)));
}

function slowCalls(all: readonly Call[]): readonly Call[] {
  const durationMs = ({ message, reply = message }: Call): number => reply.atMs + (reply.lateMs ?? 0) - message.atMs;
  return [...Map.groupBy(all, ({ message }) => message.type).values()].flatMap((alike) => {
    const usualMs = alike.map(durationMs).toSorted((one, other) => one - other)[(alike.length - 1) >> 1] ?? 0;
    return alike.filter((call) => durationMs(call) > Math.max(slowMs, usualMs * slowFactor));
  });
}

/** Returns the last call of a party before each interruption, and its first call and its first change after it. */
function aroundInterruptions({ ofParty }: Calls, events: readonly RunEvent[]): readonly Call[] {
  const work = new Map(
    [...ofParty].map(([party, own]) => [party, own.filter((call) => call.party === party && !isCoordination(call))]),
  );
  return [...work].flatMap(([party, own]) =>
    interruptionsOf(party, events).flatMap(({ after }) => {
      const index = countUpTo(own, after, ({ number }) => number);
      const next = own.slice(index, index + knowledgeMax);
      return [own[index - 1], next[0], next.find(canChange)].filter((call) => call !== undefined);
    }),
  );
}

/** Returns the events after which a party goes on with an outdated state, or with none. */
export function interruptionsOf(party: string, events: readonly RunEvent[]): readonly RunEvent[] {
  const isOwn = (path: string): boolean => `${party}/`.startsWith(`${path}/`);
  // For actors, drops and delays are marked on the messages themselves, so only those of clients count here.
  const isOnLink = (text: string): boolean => isProgram(party) && /^(drop|delay) begins$/.test(text);
  return events.filter(
    ({ about, text }) => (interruption.test(text) || isOnLink(text)) && about.split(', ').some(isOwn),
  );
}

/** Returns the acquisitions of what a party has lost later, each with the next acquisition. */
function lostHolds({ all }: Calls, events: readonly RunEvent[]): readonly (readonly [Call, Call | undefined])[] {
  const losses = Map.groupBy(
    events.filter(({ text }) => text.startsWith('loses ') && interruption.test(text)),
    ({ about }) => about,
  );
  const lossesUpTo = (party: string, number: number): number =>
    countUpTo(losses.get(party) ?? [], number, ({ after }) => after);
  return [...Map.groupBy(all.filter(acquires), ({ hold }) => hold).values()].flatMap((acquisitions) =>
    acquisitions.flatMap((call, index) => {
      const next = acquisitions[index + 1];
      // A Lease object has no expiry that messages could show. It only gets another holder.
      const isLost =
        leaseOf(call) === undefined
          ? next !== undefined && next.party !== call.party
          : lossesUpTo(call.party, next === undefined ? Infinity : endOf(next)) > lossesUpTo(call.party, call.number);
      return isLost ? [[call, next] as const] : [];
    }),
  );
}

/** Returns whether a read that need not return the newest state has missed an acknowledged write. */
function isStaleRead({ number, reads }: Call, { ofKey }: Calls): boolean {
  return reads.some((part) => {
    if (part.type !== 'mention') return false;
    const recent = recentWrites(ofKey.get(part.name), number);
    return recent.some((write) => write.revision > revisionOf(part) && endOf(write) < number);
  });
}

/** Returns the writes of a party that overwrite a change which was made after the party had read the key. */
function outdatedWrites(party: string, own: readonly Call[], { ofKey }: Calls): readonly Call[] {
  const work = own.filter((call) => call.party === party && !isCoordination(call));
  return work.filter((call, index) =>
    call.writes.some(({ name }) => {
      const known = work
        .slice(Math.max(0, index - knowledgeMax), index)
        .flatMap(({ reads }) => reads)
        .findLast((part) => part.name === name);
      const isMissed = (other: Call): boolean =>
        other.party !== party && other.revision > revisionOf(known) && other.revision < call.revision;
      return known !== undefined && recentWrites(ofKey.get(name), endOf(call)).some(isMissed);
    }),
  );
}

function recentWrites(writes: readonly Call[] = [], before: number): readonly Call[] {
  const count = countUpTo(writes, before, ({ number }) => number);
  return writes.slice(Math.max(0, count - 2 * knowledgeMax), count);
}
