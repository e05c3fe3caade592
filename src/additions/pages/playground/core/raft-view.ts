/** The state of the Raft group as the playground draws it: roles, votes, election timers and aligned logs. */

import { legendOf } from '../../../../lab/reports/core/picture/looks.ts';
import { drawRing } from '../../../../lab/reports/core/picture/raft.ts';
import type { ReplicaRole } from '../../../../lab/reports/core/picture/recording.ts';
import type { Drawing } from '../../../../lab/reports/core/picture/shapes.ts';
import { memberOf } from '../../../../runtime/actor/address.ts';
import type { MessageView } from './message-view.ts';

export interface RaftView {
  /** The log indexes that are shown, in ascending order. They can have gaps. */
  readonly indexes: readonly number[];
  readonly replicas: readonly ReplicaView[];
}

/** A replica that is down or paused has its last known term and log. */
export interface ReplicaView {
  readonly name: string;
  readonly role: ReplicaRole | 'down' | 'paused';
  readonly term: number;
  /** Such as `voted for master-1` or `votes: 1, needs 2`, or an empty string. */
  readonly vote: string;
  /** Null unless the replica can start an election. */
  readonly timer: { readonly leftMs: number; readonly timeoutMs: number } | null;
  /** The replicas to which its link is cut, in either direction. */
  readonly cutFrom: readonly string[];
  /** One for each of the `indexes`. */
  readonly entries: readonly EntryView[];
}

export type EntryView =
  { readonly type: 'committed' | 'uncommitted'; readonly term: number } | { readonly type: 'missing' | 'compacted' };

export interface LogReader {
  readonly commit: number;
  readonly lastIndex: number;
  /** Returns null for an entry that a snapshot has replaced. */
  termAt(index: number): number | null;
}

const indexesShown = 12;
const ringWidth = 288;

/**
 * Chooses the log indexes to show. Logs can diverge long before their ends, so it takes the start of the newest term,
 * and the last and the last committed entry of each log, and fills the remaining columns with the newest entries.
 */
export function shownIndexes(logs: readonly LogReader[]): readonly number[] {
  const newest = Math.max(indexesShown, ...logs.map(({ lastIndex }) => lastIndex));
  const [latest] = logs.toSorted((one, other) => lastTermOf(other) - lastTermOf(one));
  const start = latest === undefined ? 0 : startOfLastTerm(latest);
  const wanted = [
    newest,
    ...(latest?.termAt(start - 1) ? [start, start - 1] : []),
    ...logs.map(({ lastIndex }) => lastIndex),
    ...logs.map(({ commit }) => commit),
    ...Array.from({ length: indexesShown }, (_, back) => newest - back),
  ];
  return [...new Set(wanted.filter((index) => index > 0))].slice(0, indexesShown).sort((one, other) => one - other);
}

export function entryView(log: LogReader, index: number): EntryView {
  if (index > log.lastIndex) return { type: 'missing' };
  const term = log.termAt(index);
  return term === null ? { type: 'compacted' } : { type: index <= log.commit ? 'committed' : 'uncommitted', term };
}

/** Returns whether cut links keep a replica from a majority. */
export function isCutOff({ cutFrom }: ReplicaView, { replicas }: RaftView): boolean {
  return cutFrom.length >= replicas.length / 2;
}

/** Draws the replicas with the messages between them. A message on a cut link stays near its sender. */
export function ringOf({ replicas }: RaftView, sent: readonly MessageView[]): Drawing {
  const messages = sent
    .filter(({ from, to }) => from.endsWith('/store') && to.endsWith('/store'))
    .map((each) => ({ ...each, from: memberOf(each.from), to: memberOf(each.to), progress: each.isCut ? 0.15 : 0.5 }));
  const linkOf = ({ cutFrom }: ReplicaView, { name }: ReplicaView) => (cutFrom.includes(name) ? 'cut' : 'link');
  return drawRing({ members: replicas, linkOf, messages }, ringWidth);
}

/** Explains the logs. The states that come and go with each write are always listed, so that it does not flicker. */
export function logLegend({ replicas }: RaftView, width: number): Drawing {
  const drawn = replicas.flatMap(({ entries }) => entries.map(({ type }) => type));
  return legendOf(new Set(['committed', 'uncommitted', 'missing', ...drawn]), ['Each entry shows its term.'], width);
}

function lastTermOf(log: LogReader): number {
  return log.termAt(log.lastIndex) ?? 0;
}

function startOfLastTerm(log: LogReader): number {
  const term = lastTermOf(log);
  let index = log.lastIndex;
  while (index > 1 && log.termAt(index - 1) === term) index -= 1;
  return index;
}
