/**
 * Finds watches that skipped a change or misreported a deletion in a recorded run. Each finding is a remark: a line
 * that the trace of a failure prints below the message concerned.
 */

import { countUpTo } from '../../../common/core/collections.ts';
import { isStore } from '../participants.ts';
import type { Action } from '../run-message.ts';
import { byName, byRevision, type Evidence, firstAfter, type Remark, type SentPart, sentParts } from './remark.ts';

type Change = SentPart<'written'>;
type Shown = SentPart<'event'>;

/** Finds watches of the store that showed a key, and later went past a change of it that they had asked for. */
export function missedChanges(evidence: Evidence): readonly Remark[] {
  const { messages } = evidence;
  const events = sentParts({ messages }, 'event').filter(({ message }) => isStore(message.from));
  const changes = byName(byRevision(storedChanges(evidence)));
  const found = [...Map.groupBy(events, ({ message }) => message.watch ?? 0)].flatMap(([watch, shown]) => {
    const [request] = messages[watch - 1]?.parts ?? [];
    if (request?.type !== 'watch') return [];
    return [...byName(shown)].flatMap(([name, ofKey]) =>
      missedIn(shown, ofKey, changes.get(name) ?? [], request.omits),
    );
  });
  return found.toSorted((one, other) => one.about - other.about);
}

function missedIn(
  shown: readonly Shown[],
  ofKey: readonly Shown[],
  changes: readonly Change[],
  omits: readonly Action[],
): readonly Remark[] {
  const upTo = (all: readonly (Shown | Change)[], last = 0): number => countUpTo(all, last, ({ revision }) => revision);
  const passed = changes.slice(upTo(changes, ofKey[0]?.revision), upTo(changes, shown.at(-1)?.revision));
  return passed.flatMap(({ revision, action, message }) => {
    const before = ofKey[upTo(ofKey, revision) - 1];
    const after = firstAfter(shown, revision);
    if (omits.includes(action) || before === undefined || before.revision === revision || after === undefined)
      return [];
    const past = `revision ${revision} (${message.number})`;
    const text = `This watch has gone past ${past}, and never shows that change of ${before.name}.`;
    return [{ about: after.message.number, cites: [before.message.number, message.number], text }];
  });
}

/** Finds watches that show a deletion as something else. */
export function misreportedDeletions(evidence: Evidence): readonly Remark[] {
  const deletions = byName(byRevision(storedChanges(evidence).filter(({ action }) => action === 'deleted')));
  return sentParts(evidence, 'event').flatMap(({ name, revision, action, message }) => {
    const deletion = firstAfter(deletions.get(name), revision - 1);
    if (deletion?.revision !== revision || action === 'deleted') return [];
    const { number } = deletion.message;
    const text = `Revision ${revision} deleted ${name} (${number}), but this watch does not show it as a deletion.`;
    return [{ about: message.number, cites: [number], text }];
  });
}

function storedChanges(evidence: Evidence): readonly Change[] {
  return sentParts(evidence, 'written').filter(({ message }) => isStore(message.from));
}
