/**
 * Finds objects that the garbage collector should have deleted in a recorded run, because their owners are gone. Each
 * finding is a remark: a line that the trace of a failure prints below the message concerned.
 */

import { durationText } from '../../../reports/core/format.ts';
import { displayNameOf, isCollector, isStore } from '../participants.ts';
import { shortUid } from '../run-message.ts';
import { byName, type Evidence, type Remark, type SentPart, sentParts } from './remark.ts';
import { stableTimeBefore } from './stable-time.ts';

/** The garbage collector needs milliseconds. The rest is time to recover from the last fault. */
const overdueMs = 10_000;

type Change = SentPart<'written' | 'event'>;

/** The acknowledged writes of each object, and then its watch events. */
interface Changes {
  readonly ofUid: ReadonlyMap<string | undefined, readonly Change[]>;
  readonly ofName: ReadonlyMap<string, readonly Change[]>;
}

/**
 * Finds objects that the garbage collector has seen, and that nobody has asked to delete, although a read shows them
 * long after the deletion of all their owners.
 */
export function keptObjects(evidence: Evidence): readonly Remark[] {
  const owned = sentParts(evidence, 'read').filter(({ uids }) => uids !== undefined && uids.owners.length > 0);
  if (owned.length === 0) return [];
  const all = { messages: evidence.messages };
  const changes = [...sentParts(all, 'written'), ...sentParts(all, 'event')];
  const index = { ofUid: Map.groupBy(changes, ({ uids }) => uids?.own), ofName: byName(changes) };
  const stableMs = stableTimeBefore(evidence.events);
  const deletions = byName(sentParts(all, 'write').filter(({ isDeletion }) => isDeletion));
  const lastReads = [...byName(owned).values()].flatMap((reads) => reads.slice(-1));
  return lastReads
    .filter(({ name, message }) => !deletions.has(name) && stableMs(message) >= overdueMs)
    .flatMap((read) => keptObject(read, index))
    .toSorted((one, other) => one.about - other.about);
}

function keptObject({ name, uids, message: read }: SentPart<'read'>, changes: Changes): readonly Remark[] {
  const owners = uids?.owners ?? [];
  const ends = owners.flatMap((uid) => endOf(uid, changes));
  const last = ends.toSorted((one, other) => one.deletion.revision - other.deletion.revision).at(-1);
  const isCollected = ({ message: { to, watch, fault } }: Change): boolean =>
    watch !== undefined && isCollector(to) && fault !== 'lost';
  const ofObject = changes.ofUid.get(uids?.own) ?? [];
  const seen = ofObject.findLast((event) => isCollected(event) && event.message.number < read.number);
  // An object without a namespace cannot have an owner in one, so the collector leaves it alone.
  if (uids?.isNamespaced === false && ends.some(({ creation }) => creation.uids?.isNamespaced)) return [];
  if (last === undefined || ends.length < owners.length || seen === undefined) return [];
  const { uid, creation, deletion } = last;
  const sinceMs = read.atMs - Math.max(seen.message.atMs, deletion.message.atMs);
  if (sinceMs < overdueMs) return [];
  const successor = changes.ofName
    .get(deletion.name)
    ?.find((event) => isCollected(event) && event.revision > deletion.revision);
  const own = ofObject.find(({ type }) => type === 'written');
  const sentences = [
    `${displayNameOf(seen.message.to)} sees ${name} here, but has not deleted it ${durationText(sinceMs)} later (${read.number}).`,
    `Its owner with ${shortUid(uid)} is deleted in ${deletion.message.number}.`,
    ...(successor === undefined ? [] : [`${successor.message.number} shows another object with the owner's name.`]),
  ];
  const cites = [creation, own, deletion, successor].flatMap((part) => part?.message.number ?? []);
  return [{ about: seen.message.number, cites: [...cites, read.number], text: sentences.join(' ') }];
}

/** Returns the creation and the deletion of the object with a uid, or nothing if one of them is not known. */
function endOf(uid: string, { ofUid, ofName }: Changes): { uid: string; creation: Change; deletion: Change }[] {
  const [creation] = ofUid.get(uid) ?? [];
  if (creation === undefined) return [];
  const later = (ofName.get(creation.name) ?? []).filter(({ revision }) => revision >= creation.revision);
  const deletion = later.find(
    ({ type, action, message }) => type === 'written' && action === 'deleted' && isStore(message.from),
  );
  return deletion === undefined ? [] : [{ uid, creation, deletion }];
}
