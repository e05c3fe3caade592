/** What the real resources of simulated code mean for a verdict. */
import type { Leak } from '../../../runtime/ports/actor-scopes.ts';
import { type Finding, type StressVerdict, unknownFinding, verdictOf, withAdvice } from './verdict.ts';

const claim = 'faults reach all that the code does';

/** Returns the leak to report: the first escape, or else the first one. */
export function worseLeak(earlier: Leak | undefined, later: Leak): Leak {
  return earlier === undefined || (later.type === 'escape' && earlier.type !== 'escape') ? later : earlier;
}

/** A run proves nothing about code that no fault can reach, so it cannot be OK. */
export function withLeak(verdict: StressVerdict, { type, text: warning }: Leak): StressVerdict {
  if (type !== 'escape') return withAdvice({ ...verdict, warning }, `warning: ${warning}`);
  const findings = [...verdict.findings, ...verdict.notApplied, unknownFinding('simulation', claim, warning)];
  return verdictOf({ ...verdict, findings, warning });
}

export function isEscape(finding: Finding): boolean {
  return finding.claim === claim;
}

/** Returns the reason why faults have missed a part of a run, if they have. */
export function escapesOf({ findings }: StressVerdict): readonly string[] {
  return findings.filter(isEscape).flatMap(({ details }) => details);
}
