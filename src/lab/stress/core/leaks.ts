/**
 * Adds leaks to the verdict of a simulated run. A leak is a use of the real world by simulated code, such as a real
 * timer or socket. Most only cause a warning, but an `escape` (code that faults cannot reach) or a `halt` (a server
 * that cannot run) makes the outcome `unknown`.
 */
import type { Leak } from '../../../runtime/ports/actor-scopes.ts';
import { type Finding, type StressVerdict, unknownFinding, verdictOf, withAdvice } from './verdict.ts';

const claim = 'faults reach all that the code does';
const haltClaim = 'its servers can run';
/** Stands between the warnings of one verdict. */
export const warningSeparator = '\nwarning: ';
export const startClaim = 'they can start';

const gravity: Readonly<Record<Leak['type'], number>> = { notice: 0, timing: 0, randomness: 0, escape: 1, halt: 2 };

/** Returns the leak to report: the first of the gravest type. */
export function worseLeak(earlier: Leak | undefined, later: Leak): Leak {
  return earlier === undefined || gravity[later.type] > gravity[earlier.type] ? later : earlier;
}

/** A run proves nothing about code that no fault can reach, so it cannot be OK. */
export function withLeak(verdict: StressVerdict, { type, text: warning }: Leak): StressVerdict {
  if (type === 'halt') return verdictOf({ ...verdict, findings: [unknownFinding('simulation', haltClaim, warning)] });
  if (type !== 'escape') return withWarning(verdict, warning);
  const findings = [...verdict.findings, ...verdict.notApplied, unknownFinding('simulation', claim, warning)];
  return verdictOf({ ...verdict, findings, warning });
}

export function withWarning(verdict: StressVerdict, text: string): StressVerdict {
  const warning = verdict.warning === undefined ? text : verdict.warning + warningSeparator + text;
  return withAdvice({ ...verdict, warning }, `warning: ${text}`);
}

/** Other runs of the test would halt, too, and each would take long. */
export function hasHalted({ findings }: StressVerdict): boolean {
  return findings.some((finding) => finding.claim === haltClaim || finding.claim === startClaim);
}

export function isEscape(finding: Finding): boolean {
  return finding.claim === claim;
}

/** Returns the reason why faults have missed a part of a run, if they have. */
export function escapesOf({ findings }: StressVerdict): readonly string[] {
  return findings.filter(isEscape).flatMap(({ details }) => details);
}
