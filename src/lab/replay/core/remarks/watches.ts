/** Remarks about watches that do not show what was written. */

import { groupBy } from '../../../common/core/collections.ts';
import { isStore } from '../places.ts';
import { byName, type Evidence, type Remark, type Said, said } from './remark.ts';

type Change = Said<'written'>;
type Shown = Said<'event'>;

/** Finds watches of the store that showed a key, and later went past a change of it. */
export function missedChanges(evidence: Evidence): readonly Remark[] {
  const events = said({ messages: evidence.messages }, 'event').filter(({ message }) => isStore(message.from));
  const changes = storedChanges(evidence);
  const found = [...groupBy(events, ({ message }) => message.watch).values()].flatMap((shown) => {
    const ofKeys = byName(shown);
    return changes.flatMap((change) => missedIn(shown, ofKeys.get(change.name) ?? [], change));
  });
  return found.toSorted((one, other) => one.about - other.about);
}

function missedIn(shown: readonly Shown[], ofKey: readonly Shown[], { revision, message }: Change): readonly Remark[] {
  const before = ofKey.findLast((event) => event.revision <= revision);
  if (before === undefined || before.revision === revision) return [];
  const after = shown.find((event) => event.revision > revision);
  if (after === undefined) return [];
  const past = `revision ${revision} (${message.number})`;
  const text = `This watch has gone past ${past}, and never shows that change of ${before.name}.`;
  return [{ about: after.message.number, cites: [before.message.number, message.number], text }];
}

/** Finds watches that show a deletion as something else. */
export function wrongEvents(evidence: Evidence): readonly Remark[] {
  const deletions = byName(storedChanges(evidence).filter(({ action }) => action === 'deleted'));
  return said(evidence, 'event').flatMap(({ name, revision, action, message }) => {
    const deletion = deletions.get(name)?.find((each) => each.revision === revision);
    if (deletion === undefined || action === 'deleted') return [];
    const { number } = deletion.message;
    const text = `Revision ${revision} deleted ${name} (${number}), but this watch does not show it as a deletion.`;
    return [{ about: message.number, cites: [number], text }];
  });
}

function storedChanges(evidence: Evidence): readonly Change[] {
  return said(evidence, 'written').filter(({ message }) => isStore(message.from));
}
