/** What the dashboard shows about the faults of plans: those in effect, how they ended, and examples for its form. */
import { faultProblem, type InjectedFault, type LastingFault } from '../../../../cluster/faults/core/report.ts';
import { emulatedVersions } from '../../../../kubernetes/kinds/features/features.ts';
import type { FaultView } from './messages.ts';

const fieldExamples: Readonly<Record<string, string>> = {
  for: '3s',
  by: '50ms',
  chance: '0.2',
  run: '10ms',
  of: '200ms',
  rate: '1.1',
  version: emulatedVersions.at(-1) ?? '',
};

const targetExamples: Readonly<Record<string, string>> = {
  compact: 'history',
  deletePods: 'random pod',
  rollout: 'deployment/web',
  drain: 'random node',
  addMasters: '1',
};

export function faultViews(faults: readonly LastingFault[], nowMs: number): readonly FaultView[] {
  return faults.map(({ fault, targets, untilMs }) => {
    return { fault, targets, leftSeconds: Math.max(0, Math.ceil((untilMs - nowMs) / 1_000)) };
  });
}

/** Returns why one of the faults had no effect, did not end or has missed some pods, or null. */
export function problemOfFaults(faults: readonly InjectedFault[]): string | null {
  return faults.flatMap((fault) => faultProblem(fault) ?? fault.missed ?? [])[0] ?? null;
}

/** Returns why a request to end a fault has not ended it, or null. */
export function problemOfHealing(healed: readonly InjectedFault[]): string | null {
  if (healed.length === 0) return 'the fault had already ended';
  const stuck = healed.find(({ healError }) => healError !== undefined);
  return stuck === undefined ? null : faultProblem(stuck);
}

/** Returns a valid value for the target or a required field of a kind of fault. */
export function exampleOf(kind: string, field: string, [first, ...others]: readonly string[]): string {
  if (field !== 'target') return fieldExamples[field] ?? '';
  return kind === 'partition' ? `${first} | ${others.join(', ') || 'every node'}` : (targetExamples[kind] ?? 'leader');
}
