/** What happened in one run, as lines: the requests of the operator, the changes of the scenario, and the faults. */

import { countText } from '../../../reports/core/format.ts';

export interface TraceEntry {
  readonly text: string;
  readonly isRequest: boolean;
  /** What is special about the reply, such as `409 Conflict`. */
  annotation: string;
  /** A request without an effect is left out. */
  isIdle: boolean;
}

const requestsMax = 40;

export class Trace {
  readonly #entries: TraceEntry[] = [];

  /** Adds a request, and returns it, so that its reply can be described later. */
  request(text: string): TraceEntry {
    const entry: TraceEntry = { text, isRequest: true, annotation: '', isIdle: false };
    this.#entries.push(entry);
    return entry;
  }

  note(text: string): void {
    this.#entries.push({ text, isRequest: false, annotation: '', isIdle: false });
  }

  /** Returns the lines. Between two notes, a retried request is listed once. Only the last requests are shown. */
  get lines(): readonly string[] {
    const lines = new Map<string, { readonly text: string; readonly isRequest: boolean; times: number }>();
    let noteCount = 0;
    for (const { text: plain, isRequest, annotation } of this.#entries.filter(({ isIdle }) => !isIdle)) {
      if (!isRequest) noteCount += 1;
      const text = annotation === '' ? plain : `${plain}: ${annotation}`;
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
