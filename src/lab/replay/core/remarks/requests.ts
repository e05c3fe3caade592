/**
 * Finds stale reads, lost updates and writes that ignored their conditions in a recorded run. Each finding is a remark:
 * a line that the trace of a failure prints below the message concerned.
 */

import { addTo } from '../../../common/core/collections.ts';
import { lastSegment } from '../../../stress/core/names.ts';
import { displayNameOf, isInner, isStore } from '../participants.ts';
import type { RunMessage } from '../run-message.ts';
import {
  byName,
  byRevision,
  countBefore,
  type Evidence,
  firstAfter,
  lastBefore,
  messagesDuringRequest,
  type Remark,
  type SentPart,
  sentParts,
} from './remark.ts';

export const namedWrite = 'The violation names this write.';

/** The number of earlier writes of the same kind that are shown with a wrong one. */
const alikeMax = 4;

/** Finds reads that lack a write which was acknowledged, or shown by another read, before they began. */
export function staleReads(evidence: Evidence): readonly Remark[] {
  const answered = sentParts(evidence, 'read').filter(({ message }) => !isInner(message));
  const writes = newestOf(sentParts(evidence, 'written'));
  const reads = newestOf(answered);
  // An object can be deleted through another API group, and with its lease.
  const ending = sentParts({ messages: evidence.messages }, 'write').filter(
    ({ isDeletion, holders, message }) => isDeletion || (isStore(message.to) && holders.length > 0),
  );
  const deletions = Map.groupBy(ending, ({ name }) => lastSegment(name));
  return answered.flatMap(({ name, revision, uids, text, message }) => {
    const { number, from, answers = 0 } = message;
    if (revision === 0 && countBefore(deletions.get(lastSegment(name)) ?? [], number) > 0) return [];
    // An empty list has the name of its folder, and the revision of the whole store.
    const key = uids === undefined && text.includes('no objects') ? `${name}/` : name;
    const missed = [writes, reads]
      .map((known) => lastBefore(known.get(key), answers))
      .find((other) => other !== undefined && other.revision > revision);
    if (missed === undefined) return [];
    const earlier = missed.message.number;
    const newer = `${earlier} had ${missed.type === 'read' ? 'shown' : 'acknowledged'} revision ${missed.revision}`;
    const old = `This reply is stale: ${newer} before the read began.`;
    const hasAsked = messagesDuringRequest(evidence.messages, message).some(
      (other) => other.from === from && isCheck(other),
    );
    const alone = hasAsked
      ? ''
      : ` ${displayNameOf(from)} served the read from its local state, without checking for newer data.`;
    return [{ about: number, cites: [earlier], text: `${old}${alone}` }];
  });
}

/** Returns the replies that showed a newer revision than all before them, for each name and each folder (`pods/`). */
function newestOf(
  replies: readonly SentPart<'written' | 'read'>[],
): ReadonlyMap<string, SentPart<'written' | 'read'>[]> {
  const newest = new Map<string, SentPart<'written' | 'read'>[]>();
  for (const reply of replies) {
    const folders = [...reply.name.matchAll(/\//g)].map(({ index }) => reply.name.slice(0, index + 1));
    for (const key of [reply.name, ...folders])
      if (reply.revision >= (newest.get(key)?.at(-1)?.revision ?? 0)) addTo(newest, key, reply);
  }
  return newest;
}

/** Returns whether a message can tell its sender that its data are the newest. A leader does this with heartbeats. */
function isCheck({ type, to }: RunMessage): boolean {
  return isStore(to) && ['readIndex', 'readRevision', 'get', 'heartbeat'].includes(type);
}

/** Finds updates that were accepted although the object had changed since the revision that they name. */
export function overwrites(evidence: Evidence): readonly Remark[] {
  const { messages } = evidence;
  const acknowledged = sentParts(evidence, 'written').filter(({ message }) => !isInner(message));
  const writes = byName(byRevision(acknowledged));
  return acknowledged.flatMap(({ name, revision, action, message }) => {
    const [asked] = messages[(message.answers ?? 0) - 1]?.parts ?? [];
    // An update or an apply can create an object that has been deleted.
    const basedOn = asked?.type === 'write' && action !== 'created' ? asked.basedOn : 0;
    const unseen = firstAfter(writes.get(name), basedOn);
    // An update with the same content as the one before it gets the same revision, and is behind it in the list.
    if (basedOn === 0 || unseen === undefined || unseen.message === message || unseen.revision > revision) return [];
    const other = unseen.message.answers ?? 0;
    const changed = `${other} had changed the object to revision ${unseen.revision}`;
    const outdated = `${message.answers} was based on revision ${basedOn}, but ${changed}`;
    const text = `${outdated}. The API server accepted it without a conflict.`;
    return [{ about: message.number, cites: [unseen.message.number], text }];
  });
}

/** Finds writes that were carried out although a key that they required, such as a lock, had been deleted. */
export function brokenFences(evidence: Evidence): readonly Remark[] {
  const { messages } = evidence;
  // A key that ends with its lease is deleted by no request, so only a watch shows that.
  const changes = [...sentParts({ messages }, 'written'), ...sentParts({ messages }, 'event')];
  // A watch of an API server also shows a deletion if an object leaves its selector.
  const deleted = changes.filter(({ action, message }) => action === 'deleted' && isStore(message.from));
  const deletions = byName(byRevision(deleted));
  return sentParts(evidence, 'written').flatMap(({ name, revision, message: { number, answers = 0 } }) => {
    // Several branches of a transaction can write the key, so only the fences of all of them count.
    const branches = (messages[answers - 1]?.parts ?? []).flatMap((part) =>
      part.type === 'write' && part.name === name ? [part.fences] : [],
    );
    const fences = (branches[0] ?? []).filter((fence) =>
      branches.every((others) => others.some((other) => other.name === fence.name && other.since === fence.since)),
    );
    return fences.flatMap(({ name: key, since }) => {
      const deletion = firstAfter(deletions.get(key), since);
      if (deletion === undefined || deletion.revision >= revision) return [];
      const gone = `${key} was deleted at revision ${deletion.revision}`;
      const text = `The store wrote this although the condition of ${answers} was false: ${gone}.`;
      return [{ about: number, cites: [deletion.message.number], text }];
    });
  });
}

/** Marks the write that a violation names, and tells what its sender did not know. `reply` acknowledges the write. */
export function circumstances(evidence: Evidence, reply: RunMessage): readonly Remark[] {
  const request = evidence.messages[(reply.answers ?? 0) - 1];
  if (request === undefined) return [];
  const alike = sentParts(evidence, 'written').filter(
    ({ message: { number, to, answers = 0 } }) =>
      number < reply.number && to === request.from && evidence.messages[answers - 1]?.type === request.type,
  );
  const cites = alike.slice(-alikeMax).map(({ message }) => message.number);
  return [{ about: reply.number, cites, text: namedWrite }, ...unseenWrites(evidence, request)];
}

function unseenWrites(evidence: Evidence, { number, from, parts: [asked] }: RunMessage): readonly Remark[] {
  const reactsTo = asked?.type === 'write' ? asked.reactsTo : 0;
  const later = sentParts(evidence, 'written')
    .filter(({ revision, message }) => message.to === from && message.number < number && revision > reactsTo)
    .slice(-alikeMax);
  if (reactsTo === 0 || later.length === 0) return [];
  const older = `older than its own last writes (revision ${later.map(({ revision }) => revision).join(', ')})`;
  const text = `${displayNameOf(from)} reacts here to revision ${reactsTo}, which is ${older}.`;
  return [{ about: number, cites: later.map(({ message }) => message.number), text }];
}
