/**
 * Collects the violations of one invariant during a stress run, each with its time, and the cases in which it could not
 * be applied. At the end it becomes a finding in the verdict.
 */

import { assert } from '../../../base/assert.ts';
import { namesInText } from './names.ts';
import { type CheckResult, type Finding, findingOf, notApplied, type Sight, unknownFinding } from './verdict.ts';

export const violationsMax = 100;

export class WorkloadInvariant {
  /** The reason why the claim is undecided if it is not violated, or null. */
  doubt: string | null = null;
  /** False if the check had nothing to judge. Then only what it has skipped is reported. */
  isApplied = true;
  readonly #about: string;
  readonly #text: string;
  readonly #nowMs: () => number;
  readonly #onViolation: (finding: Finding) => void;
  readonly #details: string[] = [];
  readonly #seen: Sight[] = [];
  /** The number of cases by reason. */
  readonly #skipped = new Map<string, number>();

  /** `about` is the name of the workload, or `cluster`. */
  constructor(about: string, text: string, nowMs: () => number, onViolation: (finding: Finding) => void = () => {}) {
    this.#about = about;
    this.#text = text;
    this.#nowMs = nowMs;
    this.#onViolation = onViolation;
  }

  /** Notes a violation. Null is none. Equal strings count once, and only the first hundred are kept. */
  note(violation: string | null, sight?: Partial<Sight>): void {
    if (violation === null || this.#details.length >= violationsMax || this.#details.includes(violation)) return;
    this.#details.push(violation);
    this.#seen.push({ atMs: this.#nowMs(), names: namesInText(violation), ...sight });
    this.#onViolation(this.finding());
  }

  /** Adds violations that were only found at the end, and so have no time. */
  conclude(violations: string | readonly string[] | null): void {
    for (const violation of [violations ?? []].flat()) this.#details.push(violation);
  }

  /** Counts cases to which the check is not applied. */
  skip(reason: string, count = 1): void {
    if (count > 0) this.#skipped.set(reason, (this.#skipped.get(reason) ?? 0) + count);
  }

  /** Reports that the check is not applied at all. */
  skipAll(reason: string): void {
    this.isApplied = false;
    this.skip(reason);
  }

  results(): readonly CheckResult[] {
    const finding = this.finding();
    const skipped = Array.from(this.#skipped, ([reason, count]) => notApplied(this.#about, this.#text, reason, count));
    if (this.isApplied || finding.outcome !== 'holds') return [finding, ...skipped];
    assert(skipped.length > 0, 'a check that is not applied says why', { claim: this.#text });
    return skipped;
  }

  finding(): Finding {
    if (this.doubt !== null && this.#details.length === 0) return unknownFinding(this.#about, this.#text, this.doubt);
    const finding = findingOf(this.#about, this.#text, [...this.#details]);
    return this.#seen.length === 0 ? finding : { ...finding, seen: [...this.#seen] };
  }
}
