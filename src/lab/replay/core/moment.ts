/**
 * Resolves the moments that users pass to `replay`, such as `3.040 s`, `message 4711` or `pod/web-1 deleted`, to a time
 * and a message number in the recorded run.
 */

import { parseDurationMs } from '../../../base/duration.ts';
import { hasName, lastSegment } from '../../stress/core/names.ts';
import { seconds } from './lines.ts';
import { displayNameOf, isStore } from './participants.ts';
import type { RunRecord } from './run-message.ts';

export interface FoundMoment {
  readonly atMs: number;
  /** The number of the last message that was sent until then. */
  readonly number: number;
  /** The key or object that the moment names. */
  readonly names: readonly string[];
}

const forms = "'3.040 s', 'message 4711', 'pod/web-1 deleted' (or created, changed) or 'master-0 killed'";

/**
 * Finds a time, a message, the first such change of a key or an object, or the first such event of a member. Returns a
 * string with the reason if there is no such moment.
 */
export function findMoment(record: RunRecord, text: string): FoundMoment | string {
  const atMs = parseDurationMs(text.replace(' ', ''));
  if (atMs !== null) return ofTime(record, atMs);
  const [, name, what] = /^(\S+) (\S.*)$/.exec(text) ?? [];
  if (name === undefined || what === undefined)
    return `'${text}' does not name a moment of the run; use a form such as ${forms}`;
  const found = name === 'message' ? ofMessage(record, Number(what)) : ofChange(record, name, what);
  return found ?? ofEvent(record, name, what) ?? `this run has no moment '${text}'; moments look like ${forms}`;
}

function ofTime({ messages }: RunRecord, atMs: number): FoundMoment | string {
  const number = messages.findIndex((message) => message.atMs > atMs);
  if (number !== -1) return { atMs, number, names: [] };
  return `this run ends at ${seconds(messages.at(-1)?.atMs ?? 0)}, before ${seconds(atMs)}`;
}

function ofMessage({ messages }: RunRecord, number: number): FoundMoment | undefined {
  const message = messages[number - 1];
  return message && { atMs: message.atMs, number, names: message.parts.map(({ name }) => name).filter(Boolean) };
}

/** Finds a change of a key or object. Its time is that of the first message in which a store reports it. */
function ofChange({ messages }: RunRecord, reference: string, action: string): FoundMoment | null {
  // A whole name goes before a part of another one.
  for (const isNamed of [isReference, isPartialReference])
    for (const { from, parts, atMs, number } of messages) {
      const change = parts.find(
        (part) => 'action' in part && isStore(from) && isAction(part, action) && isNamed(reference, part.name),
      );
      if (change !== undefined) return { atMs, number, names: [change.name] };
    }
  return null;
}

/** The reply to a put does not say whether the key is new. The first put of a key has created it. */
function isAction({ type, action }: { readonly type: string; readonly action: string }, asked: string): boolean {
  return action === asked || (asked === 'created' && type === 'written' && action === 'changed');
}

/** Returns whether `pod/web`, `pods/web` or the whole path names the object `pods/default/web`. */
function isReference(reference: string, path: string): boolean {
  const [kind = '', name] = reference.toLowerCase().split('/');
  return reference === path || (lastSegment(path) === name && isOfKind(path, kind));
}

/** Returns whether `web` or `pod/web` is a part of the name of `pods/default/web-x7k2p`. */
function isPartialReference(reference: string, path: string): boolean {
  const [kind = '', name = ''] = reference.toLowerCase().split('/');
  return hasName(path, reference) || (hasName(lastSegment(path), name) && isOfKind(path, kind));
}

function isOfKind(path: string, kind: string): boolean {
  const plurals = new Set([kind, `${kind}s`, `${kind}es`, kind.replace(/y$/, 'ies')]);
  return path.split('/', 2).some((segment) => plurals.has(segment));
}

function ofEvent({ events }: RunRecord, member: string, what: string): FoundMoment | undefined {
  const places = new Set([member, `${member}/store`]);
  const event = events.find(({ about, text }) => places.has(displayNameOf(about)) && text.startsWith(what));
  return event && { atMs: event.atMs, number: event.after, names: [] };
}
