/** Remarks about reads and writes. */

import { isInner, isStore, placeOf } from '../places.ts';
import type { RunMessage } from '../run-message.ts';
import { byName, type Evidence, type Remark, type Said, said, whileAsked } from './remark.ts';

export const namedWrite = 'The violation names this write.';

/** The number of earlier writes of the same kind that are shown with a wrong one. */
const alikeMax = 4;

/** Finds reads that lack a write which was acknowledged, or shown by another read, before they began. */
export function oldAnswers(evidence: Evidence): readonly Remark[] {
  const acknowledged = said(evidence, 'written');
  const writes = byName(acknowledged);
  const answered = said(evidence, 'read').filter(({ message }) => !isInner(message));
  const reads = byName(answered);
  const deletions = byName(said(evidence, 'write').filter(({ isDeletion }) => isDeletion));
  return answered.flatMap(({ name, revision, message }) => {
    const { number, from, answers = 0 } = message;
    const mayBeGone = revision === 0 && deletions.get(name)?.some((each) => each.message.number < number) === true;
    if (mayBeGone) return [];
    // An empty list has the name of its folder.
    const known = writes.get(name) ?? acknowledged.filter((write) => write.name.startsWith(`${name}/`));
    const isNewer = (other: Said<'written' | 'read'>): boolean =>
      other.message.number < answers && other.revision > revision;
    const missed = known.findLast(isNewer) ?? reads.get(name)?.findLast(isNewer);
    if (missed === undefined) return [];
    const earlier = missed.message.number;
    const newer = `${earlier} had ${missed.type === 'read' ? 'shown' : 'acknowledged'} revision ${missed.revision}`;
    const old = `This reply is stale: ${newer} before the read began.`;
    const hasAsked = whileAsked(evidence.messages, message).some((other) => other.from === from && isCheck(other));
    const alone = hasAsked
      ? ''
      : ` ${placeOf(from)} served the read from its local state, without checking for newer data.`;
    return [{ about: number, cites: [earlier], text: `${old}${alone}` }];
  });
}

/** Returns whether a message can tell its sender that its data are the newest. A leader does this with heartbeats. */
function isCheck({ type, to }: RunMessage): boolean {
  return isStore(to) && ['readIndex', 'readRevision', 'get', 'heartbeat'].includes(type);
}

/** Finds updates that were accepted although the object had changed since the revision that they name. */
export function overwrites(evidence: Evidence): readonly Remark[] {
  const { messages } = evidence;
  const acknowledged = said(evidence, 'written').filter(({ message }) => !isInner(message));
  const writes = byName(acknowledged);
  return acknowledged.flatMap(({ name, revision, message }) => {
    const [asked] = messages[(message.answers ?? 0) - 1]?.parts ?? [];
    const basedOn = asked?.type === 'write' ? asked.basedOn : 0;
    const unseen = writes.get(name)?.find((other) => {
      // An update with the same content as the one before it gets the same revision.
      const isEarlier =
        other.revision < revision || (other.revision === revision && other.message.number < message.number);
      return other.revision > basedOn && isEarlier;
    });
    if (basedOn === 0 || unseen === undefined) return [];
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
  const changes = [...said({ messages }, 'written'), ...said({ messages }, 'event')];
  const deletions = byName(changes.filter(({ action }) => action === 'deleted'));
  return said(evidence, 'written').flatMap(({ name, revision, message: { number, answers = 0, type } }) => {
    const asked = messages[answers - 1]?.parts.find((part) => part.name === name);
    const fences = asked?.type === 'write' && type === 'answer' ? asked.fences : [];
    return fences.flatMap(({ name: key, since }) => {
      const deletion = deletions.get(key)?.find((each) => each.revision > since && each.revision < revision);
      if (deletion === undefined) return [];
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
  const alike = said(evidence, 'written').filter(
    ({ message: { number, to, answers = 0 } }) =>
      number < reply.number && to === request.from && evidence.messages[answers - 1]?.type === request.type,
  );
  const cites = alike.slice(-alikeMax).map(({ message }) => message.number);
  return [{ about: reply.number, cites, text: namedWrite }, ...unseenWrites(evidence, request)];
}

function unseenWrites(evidence: Evidence, { number, from, parts: [asked] }: RunMessage): readonly Remark[] {
  const reactsTo = asked?.type === 'write' ? asked.reactsTo : 0;
  const later = said(evidence, 'written')
    .filter(({ revision, message }) => message.to === from && message.number < number && revision > reactsTo)
    .slice(-alikeMax);
  if (reactsTo === 0 || later.length === 0) return [];
  const older = `older than its own last writes (revision ${later.map(({ revision }) => revision).join(', ')})`;
  const text = `${placeOf(from)} reacts here to revision ${reactsTo}, which is ${older}.`;
  return [{ about: number, cites: later.map(({ message }) => message.number), text }];
}
