/** What happened in one run, as lines: the requests of the program, the changes of the scenario, and the faults. */

export interface TraceEntry {
  readonly text: string;
  readonly isRequest: boolean;
  /** What is special about the answer, such as `409 Conflict`. */
  annotation: string;
  /** A request without an effect is left out. */
  isIdle: boolean;
}

type Line = Pick<TraceEntry, 'text' | 'isRequest'> & { times: number };

const linesMax = 60;
const repeatedLinesMax = 6;

export class Trace {
  readonly #entries: TraceEntry[] = [];

  /** Adds a request, and returns it, so that its answer can be described later. */
  request(text: string): TraceEntry {
    const entry: TraceEntry = { text, isRequest: true, annotation: '', isIdle: false };
    this.#entries.push(entry);
    return entry;
  }

  note(text: string): void {
    this.#entries.push({ text, isRequest: false, annotation: '', isIdle: false });
  }

  /** Returns the lines. Requests have numbers. Lines that are repeated in turn are told once. */
  get lines(): readonly string[] {
    const lines: Line[] = [];
    for (const { text, isRequest, annotation, isIdle } of this.#entries) {
      if (isIdle) continue;
      lines.push({ text: annotation === '' ? text : `${text}: ${annotation}`, isRequest, times: 1 });
      foldRepetition(lines);
    }
    let number = 0;
    const numbered = lines.map(({ text, isRequest, times }) => {
      if (isRequest) number += 1;
      return `${isRequest ? String(number).padStart(3) : '   '}  ${text}${times === 1 ? '' : ` (${times} times)`}`;
    });
    const left = numbered.length - linesMax;
    return left <= 0 ? numbered : [`     ... ${left} earlier lines`, ...numbered.slice(left)];
  }
}

/** If the last lines are the same as those before, counts them there. */
function foldRepetition(lines: Line[]): void {
  for (let length = 1; length <= repeatedLinesMax; length += 1) {
    const last = lines.slice(-length);
    const before = lines.slice(-2 * length, -length);
    if (before.length < length || last.some(({ text }, index) => text !== before[index]?.text)) continue;
    lines.length -= length;
    for (const line of before) line.times += 1;
    return;
  }
}
