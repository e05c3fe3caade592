/**
 * Describes the Kubernetes objects that a pod sends and receives. A line always has the fields that decide an object's
 * identity and life cycle, however long the object is, because they seldom change and would be the first to be cut.
 */
import { shortened } from '../../../reports/core/format.ts';
import { mention, type Part, type RunMessage } from '../run-message.ts';
import { ofPayload } from './actor-messages.ts';
import { PayloadAbridger } from './payload-abridger.ts';
import { type PayloadTree, readPayload } from './payload-tree.ts';

export type Abridge = (tree: PayloadTree, pinned?: RegExp) => string;

/** Matches their paths in an object, in a watch event, and in the options of a deletion. */
const lifecycle =
  /^(?:\/"[A-Z]+":)?\/"(?:name|uid|resourceVersion|deletionTimestamp|finalizers|ownerReferences|preconditions)":/;
/** The first group of digits is enough to tell objects apart. */
const uidEnd = /(?<=uid(?: |":")[\da-f]{8})(?:-[\da-f]{4}){3}-[\da-f]{12}/g;
const statusMax = 300;
const itemsMax = 200;
const shownMax = 2;

export function ofObjects(payload: unknown, abridge: Abridge): Part {
  const [part = mention('')] = ofPayload('', payload, (tree) => abridge(tree, lifecycle).replace(uidEnd, '…')).parts;
  // The message of a Status ends with the reason.
  if (typeof payload === 'string') return { ...part, text: shortened(part.whole ?? '', statusMax) };
  const objects = (Array.isArray(payload) ? payload.slice(0, itemsMax) : [payload]).flatMap((object: unknown) => {
    const name = nameOf(object);
    return name === undefined ? [] : [{ name, object }];
  });
  if (!Array.isArray(payload)) return { ...part, related: [...part.related, ...objects.map(({ name }) => name)] };
  const textOf = (object: unknown): string =>
    new PayloadAbridger().lineOf('', readPayload(object).tree, lifecycle).replace(uidEnd, '…');
  return { ...part, items: objects.map(({ name, object }) => [name, textOf(object)]) };
}

/** Returns a list with only the objects that a trace is about, or with all of them if they are few. */
export function withNamedItems(message: RunMessage, isNamed: (name: string) => boolean): RunMessage {
  const [part] = message.parts;
  const items = part?.items ?? [];
  const named = items.length <= shownMax ? items : items.filter(([name]) => isNamed(name)).slice(0, shownMax);
  if (part === undefined || named.length === 0) return message;
  const texts = [...named.map(([, text]) => text), ...(named.length < items.length ? ['…'] : [])];
  return { ...message, parts: [{ ...part, text: part.text.replace(/\[.*/s, () => `[${texts.join(',')}]`) }] };
}

function nameOf(object: unknown): string | undefined {
  const { name, ADDED, MODIFIED, DELETED } = (object ?? {}) as Readonly<Record<string, unknown>>;
  const changed = ADDED ?? MODIFIED ?? DELETED;
  if (changed !== undefined) return nameOf(changed);
  return typeof name === 'string' ? name : undefined;
}
