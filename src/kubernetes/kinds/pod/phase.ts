/** The phases that a pod never leaves. */

export type TerminalPhase = 'Succeeded' | 'Failed';

/** Tells whether all containers of a pod have ended for good. Models kubernetes pkg/api/v1/pod IsPodPhaseTerminal. */
export function isTerminalPhase(phase: unknown): phase is TerminalPhase {
  return phase === 'Succeeded' || phase === 'Failed';
}
