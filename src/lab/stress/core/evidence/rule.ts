/**
 * What a stress run must show for the outcome `ok`, besides the absence of violations: that faults were injected,
 * containers ran, and so on. If some of this evidence is missing, the run has a gap and its outcome is `unknown`.
 * `fuzz` needs only one run without a gap, because a fault can keep a single run from its work.
 */
import { acceptAdvice } from '../incidents.ts';
import { type CheckResult, type Finding, notApplied, unknownFinding } from '../verdict.ts';

export const evidenceClaims = {
  plan: 'each step injects a fault',
  containers: 'each container runs its code',
  work: 'it was tested',
  service: 'it was served most of the time',
  check: 'it has something to judge',
  targets: 'they hit what the load uses',
  names: 'each name refers to something',
} as const;

const claims: ReadonlySet<string> = new Set(Object.values(evidenceClaims));

/** Returns one finding for all these reasons, or none. Each reason says what is missing, and what to do. */
export function gapsOf(evidence: keyof typeof evidenceClaims, about: string, reasons: readonly string[]): Finding[] {
  return reasons.length === 0 ? [] : [{ ...unknownFinding(about, evidenceClaims[evidence], ''), details: reasons }];
}

/** A reason against `ok` that a test can accept by its name. */
export interface Doubt {
  readonly name: string;
  readonly reason: string;
}

/** Returns one undecided finding for the doubts that the test does not accept, and lists the others. */
export function acceptable(
  { about, claim }: Pick<Finding, 'about' | 'claim'>,
  doubts: readonly Doubt[],
  accepted: readonly string[] = [],
): readonly CheckResult[] {
  const open = doubts.filter(({ name }) => !accepted.includes(name));
  const details = open.map(({ name, reason }) => `${reason}. ${acceptAdvice(name)}`);
  return [
    ...(open.length === 0 ? [] : [{ ...unknownFinding(about, claim, ''), details }]),
    ...doubts.flatMap((each) =>
      open.includes(each) ? [] : notApplied(about, claim, `the test accepts: ${each.name}`),
    ),
  ];
}

export function isGap({ outcome, claim }: Finding): boolean {
  return outcome === 'unknown' && claims.has(claim);
}
