/**
 * Records what happens in one run of an operator test, and formats it for the report: the requests of the operator, the
 * changes of the user's scenario, and the faults.
 */

import { countText } from '../../../lab/reports/core/format.ts';
import type { ObjectChange } from './object-history.ts';

export interface TraceEntry {
  readonly text: string;
  readonly isRequest: boolean;
  readonly atMs: number;
  /** The replica that sent a request, such as `replica 2`. Empty if there is only one. */
  readonly sender: string;
  /** The object of a request, such as `secrets/default/shop`, and the revision that a write has given it. */
  target: { readonly name: string; readonly revision?: number } | null;
  /** What is special about the reply, such as `409 Conflict`. */
  annotation: string;
  /** A request without an effect is left out. */
  isIdle: boolean;
}

/** A change in the store. */
export interface TracedChange {
  readonly atMs: number;
  readonly change: ObjectChange;
}

export const requestsMax = 40;

export class Trace {
  readonly #entries: (TraceEntry | TracedChange)[] = [];
  readonly #nowMs: () => number;

  constructor(nowMs: () => number = () => 0) {
    this.#nowMs = nowMs;
  }

  get entries(): readonly (TraceEntry | TracedChange)[] {
    return this.#entries;
  }

  /** Adds a request, and returns it, so that its reply can be described later. */
  request(text: string, sender = '', target: TraceEntry['target'] = null): TraceEntry {
    const entry = { text, isRequest: true, atMs: this.#nowMs(), sender, target, annotation: '', isIdle: false };
    this.#entries.push(entry);
    return entry;
  }

  note(text: string): void {
    const atMs = this.#nowMs();
    this.#entries.push({ text, isRequest: false, atMs, sender: '', target: null, annotation: '', isIdle: false });
  }

  /** Adds a change, which only the page of the run shows. */
  changed(change: ObjectChange): void {
    this.#entries.push({ atMs: this.#nowMs(), change });
  }

  /** Returns the lines. Between two notes, a retried request is listed once. Only the last requests are shown. */
  get lines(): readonly string[] {
    const lines = new Map<string, { readonly text: string; readonly isRequest: boolean; times: number }>();
    let noteCount = 0;
    for (const entry of this.#entries) {
      if ('change' in entry || entry.isIdle) continue;
      const { isRequest, sender } = entry;
      if (!isRequest) noteCount += 1;
      const text = sender === '' ? entryText(entry) : `${sender}: ${entryText(entry)}`;
      const line = lines.get(`${noteCount} ${text}`) ?? { text, isRequest, times: 0 };
      line.times += 1;
      lines.set(`${noteCount} ${text}`, line);
    }
    const hiddenCount = lines.size - noteCount - requestsMax;
    let number = 0;
    const shown = [...lines.values()].flatMap(({ text, isRequest, times }) => {
      if (!isRequest) return `     ${text}`;
      number += 1;
      return number <= hiddenCount
        ? []
        : `${String(number).padStart(3)}  ${text}${times === 1 ? '' : ` (${times} times)`}`;
    });
    return hiddenCount > 0 ? [`     (${countText(hiddenCount, 'earlier request')} omitted)`, ...shown] : shown;
  }
}

export function entryText({ text, annotation }: TraceEntry): string {
  return annotation === '' ? text : `${text}: ${annotation}`;
}
