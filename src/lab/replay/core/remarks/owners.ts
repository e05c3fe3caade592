/** Remarks about objects that outlive their owners. */

import { durationText } from '../../../reports/core/format.ts';
import { isCollector, isStore, placeOf } from '../places.ts';
import { shortUid } from '../run-message.ts';
import { byName, type Evidence, type Remark, type Said, said } from './remark.ts';

/** The garbage collector needs milliseconds. The rest is time for elections and repeated requests. */
const overdueMs = 10_000;

type Change = Said<'written' | 'event'>;

/**
 * Finds objects that the garbage collector has seen, and that nobody has asked to delete, although a read shows them
 * long after the deletion of all their owners.
 */
export function keptObjects(evidence: Evidence): readonly Remark[] {
  const owned = said(evidence, 'read').filter(({ uids }) => uids !== undefined && uids.owners.length > 0);
  if (owned.length === 0) return [];
  const all = { messages: evidence.messages };
  const changes = [...said(all, 'written'), ...said(all, 'event')];
  const deletions = byName(said(all, 'write').filter(({ isDeletion }) => isDeletion));
  const lastReads = [...byName(owned).values()].flatMap((reads) => reads.slice(-1));
  return lastReads
    .filter(({ name }) => !deletions.has(name))
    .flatMap((read) => keptObject(read, changes))
    .toSorted((one, other) => one.about - other.about);
}

/** `changes` has the acknowledged writes of all objects, and then their watch events. */
function keptObject({ name, uids, message: read }: Said<'read'>, changes: readonly Change[]): readonly Remark[] {
  const owners = uids?.owners ?? [];
  const ends = owners.flatMap((uid) => endOf(uid, changes));
  const last = ends.toSorted((one, other) => one.deletion.revision - other.deletion.revision).at(-1);
  const collected = changes.filter(({ message: { to, watch, fault } }) => watch && isCollector(to) && fault !== 'lost');
  const seen = collected.findLast((event) => event.uids?.own === uids?.own && event.message.number < read.number);
  if (last === undefined || ends.length < owners.length || seen === undefined) return [];
  const { uid, creation, deletion } = last;
  const sinceMs = read.atMs - Math.max(seen.message.atMs, deletion.message.atMs);
  if (sinceMs < overdueMs) return [];
  const successor = collected.find((event) => event.name === deletion.name && event.revision > deletion.revision);
  const own = changes.find((change) => change.type === 'written' && change.uids?.own === uids?.own);
  const sentences = [
    `${placeOf(seen.message.to)} sees ${name} here, but has not deleted it ${durationText(sinceMs)} later (${read.number}).`,
    `Its owner with ${shortUid(uid)} is deleted in ${deletion.message.number}.`,
    ...(successor === undefined ? [] : [`${successor.message.number} shows another object with the owner's name.`]),
  ];
  const cites = [creation, own, deletion, successor].flatMap((part) => part?.message.number ?? []);
  return [{ about: seen.message.number, cites: [...cites, read.number], text: sentences.join(' ') }];
}

/** Returns the creation and the deletion of the object with a uid, or nothing if one of them is not known. */
function endOf(uid: string, changes: readonly Change[]): { uid: string; creation: Change; deletion: Change }[] {
  const creation = changes.find(({ uids }) => uids?.own === uid);
  if (creation === undefined) return [];
  const later = changes.filter(({ name, revision }) => name === creation.name && revision >= creation.revision);
  const deletion = later.find(
    ({ type, action, message }) => type === 'written' && action === 'deleted' && isStore(message.from),
  );
  return deletion === undefined ? [] : [{ uid, creation, deletion }];
}
