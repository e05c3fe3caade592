/**
 * Explains a liveness violation, in which an object is stuck, with remarks: lines that the trace prints below messages.
 * They point at the last write of the object, at what the responsible component (the `debtor`, which owes the next
 * step) has received about it, and at that component's last request. They only say what the messages show.
 */

import { countText, durationText } from '../../../reports/core/format.ts';
import { lastSegment, wordsIn } from '../../../stress/core/names.ts';
import type { Stuck } from '../../../stress/core/verdict.ts';
import { displayNameOf, isApiServer, isInner, isProgram, isStore, memberOf } from '../participants.ts';
import type { Part, RunEvent, RunMessage } from '../run-message.ts';
import { type Remark, type SentPart, sentParts } from './remark.ts';

/** The number of other objects whose last change is shown. */
const othersMax = 3;

/** Returns whether a part is about the object, one of its dependents, or another object that the violation names. */
export function concerning({ object = '' }: Stuck, violation: string): (part: Part) => boolean {
  const own = lastSegment(object);
  const words = new Set(wordsIn(violation).filter((word) => word !== own));
  return ({ name, related }) =>
    name === object || (!isRoutine(name) && (related.includes(own) || words.has(lastSegment(name))));
}

export function stuckRemarks(
  messages: readonly RunMessage[],
  { object, debtor }: Stuck,
  matters: (part: Part) => boolean,
): readonly Remark[] {
  const ofObject = { messages, matters: ({ name }: Part) => name === object };
  const stored = [...sentParts(ofObject, 'event'), ...sentParts(ofObject, 'written')].filter(({ message }) =>
    isStore(message.from),
  );
  const last = stored.toSorted((one, other) => one.revision - other.revision).at(-1);
  const written = last === undefined ? [] : [lastWrite(messages, last)];
  if (debtor === undefined) return [...written, ...laterRefusal(messages, ofObject.matters, written[0]?.about ?? 0)];
  const events = sentParts({ messages }, 'event').filter(
    ({ message }) => message.to === debtor && message.fault !== 'lost',
  );
  return [
    ...written,
    ...(last === undefined ? [] : knowledge(events, last, debtor, messages)),
    ...otherChanges(
      events.filter((event) => event.name !== object && matters(event)),
      messages,
    ),
    ...(last === undefined ? [] : freedRoom(events, last, debtor)),
    ...lastRequest(messages, debtor, matters, object),
  ];
}

/** Marks delayed messages that may never have arrived. */
export function lostWithSender(messages: readonly RunMessage[], events: readonly RunEvent[]): readonly Remark[] {
  return messages.flatMap(({ number, from, atMs, lateMs = 0 }) => {
    const isMeanwhile = ({ about, text, after, atMs: killedMs }: RunEvent): boolean =>
      text === 'killed' && [from, memberOf(from)].includes(about) && after >= number && killedMs < atMs + lateMs;
    const text = 'Its sender is killed during this delay, so the message may never arrive.';
    return events.some(isMeanwhile) ? [{ about: number, cites: [], text }] : [];
  });
}

/** Prefers the reply to the client, whose request says who has written what. */
function lastWrite(
  messages: readonly RunMessage[],
  { name, revision, message }: SentPart<'written' | 'event'>,
): Remark {
  const isReply = ({ type, from, answers = 0, parts: [part] }: RunMessage): boolean =>
    type === 'answer' &&
    from === message.to &&
    answers < message.number &&
    messages[answers - 1]?.parts[0]?.type === 'write' &&
    part?.name === name &&
    (part.type !== 'written' || part.revision === revision);
  const { number } = messages.slice(message.number).find(isReply) ?? message;
  return { about: number, cites: [], text: `This is the last write of ${name}, revision ${revision}.` };
}

/** Tells whether a watch has sent the last write to the debtor. */
function knowledge(
  events: readonly SentPart<'event'>[],
  { name, revision }: SentPart<'written' | 'event'>,
  debtor: string,
  messages: readonly RunMessage[],
): readonly Remark[] {
  const reported = events.findLast((event) => event.name === name);
  if (reported === undefined) return [];
  const { number, watch = 0 } = reported.message;
  const isCurrent = (part: Part): boolean =>
    part.name === name && 'revision' in part && (part.revision ?? 0) >= revision;
  const list = messages
    .slice(number)
    .find(
      ({ to, answers = 0, fault, parts }) =>
        to === debtor && messages[answers - 1]?.type === 'list' && fault !== 'lost' && parts.some(isCurrent),
    );
  if (reported.revision < revision && list !== undefined)
    return [{ about: list.number, cites: [], text: `${displayNameOf(debtor)} receives that revision here.` }];
  const text =
    reported.revision >= revision
      ? `${displayNameOf(debtor)} receives that revision here.`
      : `No watch sends ${displayNameOf(debtor)} a later revision of it than this one.`;
  const resourceOf = ({ parts }: RunMessage): string | undefined => parts[0]?.text.replace(/, resourceVersion .*/, '');
  const resource = resourceOf(messages[watch - 1] ?? reported.message);
  const lastWatch = messages
    .slice(number)
    .findLast((each) => each.from === debtor && each.type === 'watch' && resourceOf(each) === resource);
  const reopened = lastWatch && {
    about: lastWatch.number,
    cites: [],
    text: 'It restarts its watch, and does not receive the object again.',
  };
  return [{ about: number, cites: [], text }, ...(reopened ? [reopened] : [])];
}

/** For an unschedulable pod, points at the last pod deletion that the scheduler saw, which may have freed room. */
function freedRoom(
  events: readonly SentPart<'event'>[],
  last: SentPart<'written' | 'event'>,
  debtor: string,
): Remark[] {
  const deletion = events.findLast(({ name, action }) => action === 'deleted' && name.startsWith('pods/'));
  if (!debtor.endsWith('/scheduler') || deletion === undefined || deletion.revision <= last.revision) return [];
  return [{ about: deletion.message.number, cites: [], text: 'This is the last deletion of a pod that it receives.' }];
}

/** Leaves out the reports of kubelets about their nodes, which come every few seconds. */
function otherChanges(all: readonly SentPart<'event'>[], messages: readonly RunMessage[]): readonly Remark[] {
  const ofNodes = sentParts({ messages, matters: ({ name }) => name.startsWith('nodes/') }, 'written');
  const reports = new Set(
    ofNodes.filter(({ message }) => message.to.endsWith('/kubelet')).map(({ revision }) => revision),
  );
  const events = all.filter(({ revision }) => !reports.has(revision));
  const names = [...new Set(events.toReversed().map(({ name }) => name))].slice(0, othersMax);
  return names.flatMap((name) => {
    const message = events.findLast((event) => event.name === name)?.message;
    return message === undefined
      ? []
      : {
          about: message.number,
          cites: [],
          text: `This is the last change of ${name} that it receives${name.startsWith('nodes/') ? ', apart from heartbeats' : ''}.`,
        };
  });
}

/**
 * Describes the debtor's last request about the object. If there is none, its last other one shows when it was active.
 */
function lastRequest(
  messages: readonly RunMessage[],
  debtor: string,
  matters: (part: Part) => boolean,
  object?: string,
): Remark[] {
  const requests = messages.filter((message) => message.from === debtor && isRequest(message));
  const isOwn = (part: Part): boolean => matters(part) && (part.name === object || !part.name.startsWith('nodes/'));
  const own = requests.filter(({ parts }) => parts.some(isOwn));
  const request = own.at(-1) ?? requests.findLast(({ parts }) => !parts.some(({ name }) => isRoutine(name)));
  if (request === undefined) return [];
  const reply = replyTo(request, messages);
  const about = (reply ?? request).number;
  const who = displayNameOf(debtor);
  if (own.length === 0)
    return [{ about, cites: [], text: `${who} has sent no request about it. This is its last request.` }];
  const fate =
    reply === undefined || reply.fault === 'lost'
      ? 'got no response'
      : reply.type === 'answer'
        ? 'succeeded'
        : 'was refused';
  const alike =
    own.length -
    1 -
    own.findLastIndex((each) => each.type !== request.type || replyTo(each, messages)?.type !== reply?.type);
  const repeated = alike > 1 && fate !== 'succeeded' ? `, ${countText(alike, 'time')} in a row` : '';
  const reason = reply?.reason === undefined ? '' : ` (${reply.reason})`;
  const silenceMs = (messages.at(-1)?.atMs ?? 0) - request.atMs;
  // A backoff doubles each pause, so the debtor may still be retrying if it has been silent for under three of them.
  const isTrying = repeated !== '' && silenceMs < 3 * (request.atMs - (own.at(-2)?.atMs ?? 0));
  const since = isTrying
    ? 'It keeps retrying, so the cause may be elsewhere'
    : `No further request followed in ${durationText(silenceMs)}`;
  // A read can follow a write, to find out what has become of it.
  const write = own.findLast(({ parts }) => parts[0]?.type === 'write') ?? request;
  const text = `The last request of ${who} about it ${fate}${repeated}${reason}. ${since}.`;
  return [{ about, cites: [(replyTo(write, messages) ?? write).number], text }];
}

/** If the actor that must write next is unknown, a failed attempt at one is the best hint. */
function laterRefusal(messages: readonly RunMessage[], matters: (part: Part) => boolean, after: number): Remark[] {
  const isAttempt = (message: RunMessage): boolean =>
    !isInner(message) &&
    !isProgram(message.from) &&
    message.parts.some((part) => part.type === 'write' && matters(part));
  const attempt = messages.slice(after).findLast(isAttempt);
  return attempt === undefined ? [] : lastRequest(messages, attempt.from, matters);
}

function isRequest({ to, type, answers, watch, parts }: RunMessage): boolean {
  return isApiServer(to) && type !== 'watch' && answers === undefined && watch === undefined && parts.length > 0;
}

function replyTo({ number }: RunMessage, messages: readonly RunMessage[]): RunMessage | undefined {
  return messages.find(({ answers }) => answers === number);
}

/** Returns whether an object is an Event or a Lease. These are written all the time, even while something is stuck. */
function isRoutine(path: string): boolean {
  return /^(events|coordination\.k8s\.io)[./]/.test(path);
}
