/** A claim whose violations are noticed while the clients work, each with its time. */

import { namesInText } from './names.ts';
import { type Finding, findingOf, type Sight, unknownFinding } from './verdict.ts';

export interface InvariantSources {
  /** The name of the workload. */
  readonly about: string;
  readonly nowMs: () => number;
  /** Is called after each new violation. */
  readonly onViolation: (finding: Finding) => void;
}

const violationsMax = 100;

export class WorkloadInvariant {
  readonly text: string;
  readonly #sources: InvariantSources;
  readonly #details: string[] = [];
  readonly #seen: Sight[] = [];

  constructor(text: string, sources: InvariantSources) {
    this.text = text;
    this.#sources = sources;
  }

  /** Notes a violation. Null is none. Equal texts count once, and only the first hundred are kept. */
  note(violation: string | null, sight?: Partial<Sight>): void {
    if (violation === null || this.#details.length >= violationsMax || this.#details.includes(violation)) return;
    this.#details.push(violation);
    this.#seen.push({ atMs: this.#sources.nowMs(), names: namesInText(violation), ...sight });
    this.#sources.onViolation(this.finding());
  }

  /** With a doubt, a claim that was not violated is undecided. */
  finding(doubt: string | null = null): Finding {
    if (doubt !== null && this.#details.length === 0) return unknownFinding(this.#sources.about, this.text, doubt);
    const finding = findingOf(this.#sources.about, this.text, [...this.#details]);
    return this.#seen.length === 0 ? finding : { ...finding, seen: [...this.#seen] };
  }
}
