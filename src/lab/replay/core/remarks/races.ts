/**
 * Finds a race in a recorded run: a write of one party (a client or an actor) that is based on a value which another
 * party has changed since. The result is a remark: a line that the trace of a failure prints below the write.
 */

import { type Call, type Calls, endOf, isLeaseUpkeep, revisionOf } from '../causes/calls.ts';
import { interruptionsOf } from '../causes/suspicion.ts';
import { lockOrElectionOf } from '../lock-keys.ts';
import { displayNameOf, isUser } from '../participants.ts';
import { covers, type Part, type RunEvent } from '../run-message.ts';
import { byRevision, type Remark } from './remark.ts';

/** What a party has last learnt about a key, an object or a folder of them. */
interface Knowledge {
  readonly name: string;
  readonly call: Call;
}

/** The write that causes a violation is among the first suspects. */
const suspectsMax = 2;
/** Older knowledge of a party belongs to its earlier operations. */
const repliesMax = 4;

/** Returns a remark with both sides of a race, for the first of the suspects that has missed one of the `rivals`. */
export function raceOf(
  suspects: readonly Call[],
  rivals: readonly Call[],
  calls: Calls,
  events: readonly RunEvent[],
): readonly Remark[] {
  const writes = suspects.filter(({ party, revision, reply, hold }) => isUser(party) && revision > 0 && reply && !hold);
  const hasFailure = rivals.some(({ outcome, writes }) => outcome === 'failed' && writes.length > 0);
  for (const [index, write] of writes.entries()) {
    const own = (calls.ofParty.get(write.party) ?? []).filter(
      (call) => call.party === write.party && endOf(call) < write.number && !isLeaseUpkeep(call),
    );
    for (const known of knowledgeOf(own, write)) {
      const { name, call } = known;
      const isRead = call.revision === 0;
      const isInterrupted = interruptionsOf(write.party, events).some(
        ({ after }) => after >= call.number && after < endOf(write),
      );
      // That a write depends on another key, or on the party's own earlier write, is only a guess. It is made if the
      // party was interrupted in between, or if no failed write offers a better explanation.
      const isGuess = index < suspectsMax && (isInterrupted || (isRead && !hasFailure));
      if (!isGuess && !(isRead && write.writes.some((part) => part.name === name))) continue;
      const missed = byRevision(rivals.filter((other) => isMissed(other, known, write, own))).at(-1);
      if (missed !== undefined) return [remarkOf(write, known, missed, calls, events)];
    }
  }
  return [];
}

/** Returns the last reply about each name, the one about the written name first, then the latest. */
function knowledgeOf(own: readonly Call[], { writes: [write] }: Call): readonly Knowledge[] {
  const replies = own.filter(({ reply, reads, revision }) => reply && (reads.length > 0 || revision > 0));
  const known = new Map<string, Knowledge>();
  for (const call of replies.slice(-repliesMax).toReversed()) {
    const { name = '' } = call.writes[0] ?? call.message.parts[0] ?? {};
    if (!known.has(name) && lockOrElectionOf(name) === null) known.set(name, { name, call });
  }
  const isOwn = ({ name }: Knowledge): number => Number(name === write?.name);
  return [...known.values()].toSorted((one, other) => isOwn(other) - isOwn(one));
}

function isMissed(other: Call, { name, call }: Knowledge, write: Call, own: readonly Call[]): boolean {
  const { party, revision } = other;
  if (party === write.party || revision === 0 || revision >= write.revision || endOf(other) < call.number) return false;
  const key = other.writes.find((part) => covers(name, part.name))?.name;
  if (key === undefined || call.revision >= revision) return false;
  // The party can also know of the change from a watch, or from the condition of its write.
  const isSeen = (part: Part): boolean => covers(part.name, key) && revisionOf(part) >= revision;
  const isCompared = (part: Part): boolean =>
    part.type === 'write' && (part.compared?.includes(key) === true || (part.name === key && part.basedOn > 0));
  return !own.some(({ reads }) => reads.some(isSeen)) && !write.writes.some(isCompared);
}

function remarkOf(write: Call, known: Knowledge, missed: Call, calls: Calls, events: readonly RunEvent[]): Remark {
  const { name, call } = known;
  const [first, second] = call.reads;
  const written = ({ writes: [part] }: Call): string =>
    part?.type === 'write' && part.isDeletion ? `the deletion of ${part.name}` : valueText(part);
  const action =
    call.revision > 0 ? `wrote ${written(call)}` : `read ${first && second === undefined ? valueText(first) : name}`;
  // The faults of a party since its last read can explain its write.
  const faultsOf = (party: string, since: number, until: number): readonly string[] => {
    const own = events.filter(({ about, after }) => about === party && after >= since && after < until);
    return [...new Set(own.flatMap(({ text }) => pastTense(text)))];
  };
  const actions = [action, ...faultsOf(write.party, call.number, endOf(write))].join(', ');
  const read = calls.ofParty.get(missed.party)?.findLast((each) => each.number < missed.number && each.reads[0]);
  const others = faultsOf(missed.party, read?.number ?? 0, endOf(missed));
  const other = `${displayNameOf(missed.party)}${others.length === 0 ? '' : `, which ${others.join(' and ')},`}`;
  const text = `${displayNameOf(write.party)} ${actions}, and wrote ${written(write)} after ${other} had written ${written(missed)}.`;
  return { about: endOf(write), cites: [endOf(call), endOf(missed)], text };
}

function valueText(part: Part | undefined): string {
  const { name = '', related: [value] = [], text = '' } = part ?? {};
  if (text.startsWith(`${name} does not exist`)) return `that ${name} did not exist`;
  return text.startsWith(`${name} = ${value}`) ? `${name} = ${value}` : name;
}

function pastTense(event: string): readonly string[] {
  if (event === 'paused') return ['was paused'];
  if (event === 'isolate begins') return ['was cut off'];
  return /^loses (the|lease \d+ of) /.test(event) ? [event.replace(/^loses (.*?): .*$/, 'lost $1')] : [];
}
