/**
 * Extracts the violations from the verdict of a run, and decides whether two runs failed in the same way. Shrinking,
 * fuzzing and replay use this. A verdict is a list of findings, one for each checked claim (an invariant or a final
 * check).
 */

import { auditClaims } from '../../checks/core/claim.ts';
import { conflictLines } from '../../checks/core/linearizability/conflict.ts';
import { isGap } from '../../stress/core/evidence/rule.ts';
import { isEscape } from '../../stress/core/leaks.ts';
import { namesInText } from '../../stress/core/names.ts';
import type { SourceLine } from '../../stress/core/source-line.ts';
import type { Finding, StressVerdict, Stuck } from '../../stress/core/verdict.ts';
import type { Trial } from './trial.ts';

export interface RunViolation {
  /** The violated invariant, such as `cluster: nobody has two seats`. */
  readonly claim: string;
  readonly text: string;
  /** In cluster time. Null if the violation was only found at the end. */
  readonly atMs: number | null;
  /** The keys, objects and values that the violation names. */
  readonly names: readonly string[];
  /** The values that a failed assertion has compared. @internal */
  readonly values?: readonly string[];
  /** The number of the offending message. Absent if the violation is not about a message. */
  readonly message?: number;
  /** The line of your code that threw the error or defined the invariant. */
  readonly source?: SourceLine | undefined;
  /** Present only for a liveness violation, in which something failed to happen. */
  readonly stuck?: Stuck;
  /** A line for each of the operations that conflict, if a history is not linearizable. @internal */
  readonly conflict?: readonly string[];
}

/** Returns the violations in order. Those that were only found at the end come last. */
export function violationsOf({ findings }: Pick<StressVerdict, 'findings'>): readonly RunViolation[] {
  const violated = findings.filter(({ outcome }) => outcome === 'violated');
  return violated.flatMap(ofFinding).toSorted((left, right) => (left.atMs ?? Infinity) - (right.atMs ?? Infinity) || 0);
}

/**
 * Returns the claims that could not be decided. It leaves out findings that only report something as untested, or
 * report that the test has reached outside of the simulation.
 */
export function undecidedOf({ findings }: Pick<StressVerdict, 'findings'>): readonly RunViolation[] {
  return findings
    .filter((finding) => finding.outcome === 'unknown' && !isGap(finding) && !isEscape(finding))
    .flatMap(ofFinding);
}

export function isAuditViolation({ claim }: RunViolation): boolean {
  return Object.values(auditClaims).some((each) => claim === `cluster: ${each}`);
}

function ofFinding({ about, claim, details, seen = [], conflicts }: Finding): readonly RunViolation[] {
  const named = { claim: `${about}: ${claim}` };
  if (seen.length === 0) {
    const text = details[0] ?? claim;
    return [{ ...named, text, atMs: null, names: namesInText(text) }];
  }
  return seen.map((sight, index) => ({
    ...named,
    text: details[index] ?? claim,
    ...sight,
    ...(conflicts && { conflict: conflictLines(conflicts[index]) }),
  }));
}

/** Returns whether a run has the same violation, perhaps at another time. */
export function hasViolation(verdict: Pick<StressVerdict, 'findings'>, violation: RunViolation): boolean {
  return violationsOf(verdict).some(
    ({ claim, names }) =>
      kindOfClaim(claim) === kindOfClaim(violation.claim) &&
      (violation.names.length === 0 || names.some((name) => violation.names.includes(name))),
  );
}

/**
 * Returns a key that is equal for failures which count as the same bug. For a controller, the claim names the injected
 * faults and so differs between runs, which is why the error of its check is used instead.
 */
export function kindOfFailure({ subject }: Trial, { claim, text, source }: RunViolation): string {
  return [kindOfClaim(subject === 'workloads' ? claim : text), source?.file, source?.line].join();
}

/** Returns a claim with its numbers masked, such as `registers: # operations are linearizable`. */
function kindOfClaim(claim: string): string {
  return claim.replace(/\d+/g, '#');
}
