/**
 * Adds to a verdict how its run differed from a real one. A leak is a use of the real world by simulated code, such as
 * a real timer or socket, or of something that the simulation lacks. Each difference makes the outcome `unknown`. A
 * test can accept it by name, unless it is an `escape` (code that faults cannot reach) or a `halt` (a server that
 * cannot run). An `obstacle` that is not accepted also replaces the violations, because it may have caused them.
 */
import type { Leak } from '../../../runtime/ports/actor-scopes.ts';
import { acceptable, type Doubt } from './evidence/rule.ts';
import {
  type CheckResult,
  type Finding,
  type StressVerdict,
  unknownFinding,
  verdictOf,
  withAdvice,
} from './verdict.ts';

const escapeClaim = 'faults reach all that the code does';
const differenceClaim = 'the code runs as it would in a cluster';
const haltClaim = 'its servers can run';
/** Stands between the warnings of one verdict. */
export const warningSeparator = '\nwarning: ';
export const startClaim = 'they can start';

export function withLeaks(verdict: StressVerdict, leaks: readonly Leak[], accepted?: readonly string[]): StressVerdict {
  const halt = leaks.find(({ type }) => type === 'halt');
  if (halt !== undefined)
    return verdictOf({ ...verdict, findings: [unknownFinding('simulation', haltClaim, halt.text)] });
  const escape = leaks.find(({ type }) => type === 'escape');
  if (escape !== undefined)
    return extended(verdict, [unknownFinding('simulation', escapeClaim, escape.text)], [escape.text]);
  const obstacles = leaks.filter(({ type, name }) => type === 'obstacle' && accepted?.includes(name) !== true);
  if (obstacles.length > 0 && verdict.outcome === 'violated') {
    const reasons = obstacles.map(({ name, text }) => ({ name, reason: text }));
    return verdictOf({ ...verdict, findings: acceptable({ about: 'pods', claim: startClaim }, reasons) });
  }
  // The list of obstacles can have the same text.
  const unlisted = leaks.filter(({ text }) => !(hasHalted(verdict) && verdict.text.includes(text)));
  return withDifferences(
    verdict,
    unlisted.map(({ name, text }) => ({ name, reason: text })),
    accepted,
  );
}

export function withDifferences(
  verdict: StressVerdict,
  differences: readonly Doubt[],
  accepted?: readonly string[],
): StressVerdict {
  if (differences.length === 0) return verdict;
  const results = acceptable({ about: 'lab', claim: differenceClaim }, differences, accepted);
  return extended(
    verdict,
    results,
    differences.map(({ reason }) => reason),
  );
}

/** Keeps the advice that follows the findings in the text. */
function extended(verdict: StressVerdict, results: readonly CheckResult[], warnings: readonly string[]): StressVerdict {
  const findings = [...verdict.findings, ...verdict.notApplied];
  const advice = verdict.text.slice(verdictOf({ ...verdict, findings }).text.length + 1);
  const warning = [verdict.warning ?? [], warnings].flat().join(warningSeparator);
  const whole = verdictOf({ ...verdict, findings: [...findings, ...results], warning });
  return advice === '' ? whole : withAdvice(whole, advice);
}

/** Other runs of the test would halt, too, and each would take long. */
export function hasHalted({ findings }: StressVerdict): boolean {
  return findings.some((finding) => finding.claim === haltClaim || finding.claim === startClaim);
}

/** Returns whether a finding is about the lab, so that no fault plan can show more of it. */
export function isEscape({ claim }: Finding): boolean {
  return claim === escapeClaim || claim === differenceClaim;
}

/** Returns the ways in which a run has differed from a real one. */
export function escapesOf({ findings }: StressVerdict): readonly string[] {
  return findings.filter(isEscape).flatMap(({ details }) => details);
}
