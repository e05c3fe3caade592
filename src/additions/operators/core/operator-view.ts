/**
 * Converts the trace of a failed operator run into the data for its HTML trace page: the operator's writes, the faults,
 * and the changes of objects in the store.
 */

import { KeyVersions } from '../../../lab/replay/core/versions.ts';
import type { TraceRow, TraceView } from '../../../lab/replay/core/view/trace-view.ts';
import { withViolation } from '../../../lab/replay/core/view/trace-view.ts';
import type { OperatorResult } from './operator-report.ts';
import { entryText, requestsMax, type Trace, type TracedChange, type TraceEntry } from './trace.ts';

const scope =
  "An operator is a real process, so this trace has its writes and the changes in the store, but not the cluster's own messages.";

/** The causes are those that the report prints: the notes, and the last requests with an effect. */
export function operatorTrace({ entries }: Trace): Pick<TraceView, 'rows' | 'histories'> {
  const versions = new KeyVersions();
  const requests = entries.filter((entry) => 'text' in entry && entry.isRequest && !entry.isIdle);
  const causes = new Set(requests.slice(-requestsMax));
  const writes = new Map<number | undefined, number>();
  let number = 0;
  const rows = entries.map((entry): TraceRow => {
    if ('text' in entry && !entry.isRequest)
      return { type: 'event', atMs: entry.atMs, from: '', text: entry.text, isCause: true };
    number += 1;
    if ('text' in entry) {
      writes.set(entry.target?.revision, number);
      return { ...requestRow(entry), number, isCause: causes.has(entry) || undefined };
    }
    const { key, revision, resource, path, object, isGone } = entry.change;
    versions.add(key, revision, isGone ? null : JSON.stringify(object), number, `${resource}/${path}`);
    return { ...changeRow(entry), number, cause: writes.get(revision) };
  });
  return { rows, histories: versions.histories };
}

/** Returns null for a result without a trace: that of a run that passed, or of an older search. */
export function operatorView({ faults, errors, output, trace }: OperatorResult): TraceView | null {
  if (trace === undefined) return null;
  const title = `The operator does not survive: ${faults}`;
  const rows = withViolation(trace.rows, errors[0] ?? title, null);
  return { ...trace, title, problem: errors.join('\n'), notes: [scope], rows, log: output };
}

function requestRow(entry: TraceEntry): TraceRow {
  const { atMs, sender, target, annotation, isIdle } = entry;
  const row: TraceRow = {
    type: 'message',
    atMs,
    from: sender || 'operator',
    to: 'apiserver',
    text: `${entryText(entry)}${isIdle ? ' (no effect)' : ''}`,
  };
  if (target === null) return row;
  const { name, revision } = target;
  const type = isIdle || annotation !== '' ? 'mention' : 'attempt';
  return { ...row, names: [name], objects: [revision ? { type: 'change', name, revision } : { type, name }] };
}

function changeRow({ atMs, change: { resource, path, revision, former, isGone } }: TracedChange): TraceRow {
  const name = `${resource}/${path}`;
  const text = `${name} was ${isGone ? 'deleted' : former === null ? 'created' : 'changed'}, revision ${revision}`;
  return { type: 'message', atMs, from: 'store', text, names: [name], objects: [{ type: 'change', name, revision }] };
}
