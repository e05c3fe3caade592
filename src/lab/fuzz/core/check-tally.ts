/**
 * Counts in how many runs of a `fuzz` search each check was actually evaluated, so that the report can name the checks
 * that were skipped.
 */

import { countText } from '../../reports/core/format.ts';
import { evidenceClaims, isGap } from '../../stress/core/evidence/rule.ts';
import type { StressVerdict } from '../../stress/core/verdict.ts';

/** How often a search has applied one check. */
export interface AppliedCheck {
  /** Such as `locks: one holder at a time`. */
  readonly claim: string;
  /** The number of runs that had the check. A run that ends at a violation does not reach the other checks. */
  readonly runs: number;
  /** The number of these runs in which it was applied. */
  readonly applied: number;
  /** The number of cases to which it was not applied, by reason. */
  readonly notApplied: Readonly<Record<string, number>>;
}

const checksShown = 8;

export class CheckTally {
  readonly #checks = new Map<string, { runs: number; applied: number; readonly notApplied: Record<string, number> }>();

  take({ findings, notApplied }: Pick<StressVerdict, 'findings' | 'notApplied'>): void {
    const untested = new Set(findings.filter(({ claim }) => claim === evidenceClaims.work).map(({ about }) => about));
    const results = [...findings.filter((finding) => !isGap(finding)), ...notApplied];
    for (const [claim, own] of Map.groupBy(results, (result) => `${result.about}: ${withoutFigures(result.claim)}`)) {
      const tally = this.#checks.get(claim) ?? { runs: 0, applied: 0, notApplied: {} };
      const skip = (reason: string, count: number): void => {
        tally.notApplied[reason] = (tally.notApplied[reason] ?? 0) + count;
      };
      this.#checks.set(claim, tally);
      tally.runs += 1;
      for (const result of own) if (result.outcome === 'notApplied') skip(withoutTarget(result.reason), result.count);
      const decided = own.find(({ outcome }) => outcome === 'holds' || outcome === 'violated');
      if (decided?.outcome === 'holds' && untested.has(decided.about)) skip('no operation succeeded', 1);
      else if (decided !== undefined) tally.applied += 1;
      else if (own.some(({ outcome }) => outcome === 'unknown')) skip('it could not be decided', 1);
    }
  }

  /** Returns the checks, the least applied first. */
  checks(): readonly AppliedCheck[] {
    return Array.from(this.#checks, ([claim, tally]) => ({ claim, ...tally })).toSorted(
      (one, other) => one.applied / one.runs - other.applied / other.runs,
    );
  }
}

/** Sums up the checks, and names those that were applied least. */
export function checkLines(checks: readonly AppliedCheck[]): readonly string[] {
  if (checks.length === 0) return [];
  const partial = checks.filter(
    ({ runs, applied, notApplied }) => applied < runs || Object.keys(notApplied).length > 0,
  );
  const always = checks.filter(({ runs, applied }) => applied === runs).length;
  const never = checks.filter(({ applied }) => applied === 0).length;
  const skipped = `${always} evaluated in every run, ${checks.length - always - never} skipped in some, ${never} skipped in all`;
  const head = `${countText(checks.length, 'check')} (invariants and final checks): ${always === checks.length ? 'none was skipped' : skipped}`;
  // The checks of pods come first, so that crashes and parts that did not run are not cut off the list.
  const ordered = partial.toSorted((one, other) => Number(isAboutPods(other)) - Number(isAboutPods(one)));
  const lines = ordered.slice(0, checksShown).map(({ claim, runs, applied, notApplied }) => {
    const [[reason, count] = ['', 0]] = Object.entries(notApplied).toSorted((one, other) => other[1] - one[1]);
    const cases = countText(count, 'case');
    if (applied === runs) return `  evaluated in every run, but with exemptions: ${claim} (${cases}: ${reason})`;
    return `  skipped in ${(runs - applied).toLocaleString('en')} of ${countText(runs, 'run')}: ${claim} (${cases}: ${reason})`;
  });
  const rest = partial.length - checksShown;
  return [
    head,
    ...lines,
    ...(rest > 0 ? [`  and ${countText(rest, 'more check')}, in the field checks of the report`] : []),
  ];
}

function isAboutPods({ claim }: AppliedCheck): boolean {
  return claim.startsWith('pods: ');
}

/** Removes what varies between runs from a claim, such as the count in `120 operations …`, so that runs add up. */
function withoutFigures(claim: string): string {
  return claim.replace(/^\d+ operations/, 'operations').replace(/^it survives '.*'$/, 'it survives faults');
}

/** `kill of node-0 ends containers` and the same for `node-1` count together. */
function withoutTarget(reason: string): string {
  return reason.replace(/\b(node|master)-\d+/, 'a $1').replace(/ of \S+\/\S+ deletes/, ' deletes');
}
