/** Finds writes of a client that rest on something which another client has changed since. */

import { isProgram, placeOf } from '../places.ts';
import type { Part, RunEvent, RunMessage } from '../run-message.ts';
import { type Evidence, type Remark, type Said, said } from './remark.ts';

type Sight = Said<'read' | 'written'>;

/** What a client has last learnt about a key, an object or a folder of them. */
interface Knowledge {
  readonly name: string;
  /** The reply from which it knows, and its parts. */
  readonly answer: RunMessage;
  readonly sights: readonly Sight[];
}

/** Returns a remark with both sides of the race, for the last such write that was sent up to the message `end`. */
export function lastRace(evidence: Evidence, events: readonly RunEvent[], end: number): readonly Remark[] {
  const all = { messages: evidence.messages };
  const writes = said(all, 'written').filter(({ message }) => isProgram(message.to));
  const sights = [...said(all, 'read'), ...writes].filter(({ message }) => isProgram(message.to));
  const suspects = writes.filter((write) => evidence.matters?.(write) !== false && (write.message.answers ?? 0) <= end);
  for (const write of suspects.slice(-suspectsMax).toReversed()) {
    for (const known of knowledgeBefore(write, sights, evidence.messages)) {
      const missed = writes.findLast((other) => isMissed(other, known, write));
      if (missed !== undefined) return [remarkOf(write, known, missed, evidence.messages, events)];
    }
  }
  return [];
}

/** A violation follows soon after the write that causes it. */
const suspectsMax = 2;
/** Older knowledge of a client belongs to its earlier operations. */
const repliesMax = 4;

/** Returns the last reply about each name, the one about the written name first, then the latest. */
function knowledgeBefore(write: Sight, sights: readonly Sight[], messages: readonly RunMessage[]): Knowledge[] {
  const { to, answers = 0 } = write.message;
  const own = sights.filter(({ message }) => message.to === to && message.number < answers);
  const last = [...new Set(own.map(({ message }) => message))].toSorted((one, other) => other.number - one.number);
  const known = new Map<string, Knowledge>();
  for (const answer of last.slice(0, repliesMax)) {
    const name = askedPart(answer, messages)?.name ?? '';
    if (!known.has(name)) known.set(name, { name, answer, sights: own.filter(({ message }) => message === answer) });
  }
  return [...known.values()].toSorted(
    (one, other) => Number(other.name === write.name) - Number(one.name === write.name),
  );
}

function isMissed(other: Sight, { name, answer, sights }: Knowledge, write: Sight): boolean {
  const isWithin = other.name === name || other.name.startsWith(name.endsWith('/') ? name : `${name}/`);
  if (!isWithin || other.message.to === write.message.to || other.revision >= write.revision) return false;
  const isSeen = sights.some((sight) => sight.name === other.name && sight.revision >= other.revision);
  return !isSeen && other.message.number > (answer.answers ?? 0);
}

function remarkOf(
  write: Sight,
  { name, answer, sights: [first, second] }: Knowledge,
  missed: Sight,
  messages: readonly RunMessage[],
  events: readonly RunEvent[],
): Remark {
  const { number, to, answers = 0 } = write.message;
  const written = (sight: Sight): string => valueText(askedPart(sight.message, messages) ?? sight);
  const known =
    first?.type === 'written'
      ? `wrote ${written(first)}`
      : `read ${first === undefined || second !== undefined ? name : valueText(first)}`;
  const faultsOf = (client: string, until: number): readonly string[] => {
    // The faults of a client since its last read can explain its write.
    const since =
      client === to ? answer : messages.slice(0, until).findLast((each) => each.to === client && isRead(each));
    const own = events.filter(
      ({ about, after }) => about === client && after >= (since?.answers ?? 0) && after < until,
    );
    return [...new Set(own.flatMap(({ text }) => pastTense(text)))];
  };
  const deeds = [known, ...faultsOf(to, answers)].join(', ');
  const others = faultsOf(missed.message.to, missed.message.number);
  const other = `${placeOf(missed.message.to)}${others.length === 0 ? '' : `, which ${others.join(' and ')},`}`;
  const race = `wrote ${written(write)} after ${other} had written ${written(missed)}`;
  const text = `${placeOf(to)} ${deeds}, and ${race}.`;
  return { about: number, cites: [answer.number, missed.message.number], text };
}

function isRead({ parts }: RunMessage): boolean {
  return parts.some(({ type }) => type === 'read');
}

function askedPart({ answers = 0 }: RunMessage, messages: readonly RunMessage[]): Part | undefined {
  return messages[answers - 1]?.parts[0];
}

function valueText({ name, related: [value], text }: Part): string {
  if (text.startsWith(`${name} does not exist`)) return `that ${name} did not exist`;
  return text.startsWith(`${name} = ${value}`) ? `${name} = ${value}` : name;
}

function pastTense(event: string): readonly string[] {
  if (event === 'paused') return ['was paused'];
  if (event === 'isolate begins') return ['was cut off'];
  return event.startsWith('loses ') ? [event.replace(/^loses (.*): it has expired$/, 'lost $1')] : [];
}
