/** Finds the commands of probes and hooks that succeed without a program. */
import type { ProgramContainer } from './program-container.ts';

/** The usual `preStop` hook, which a simulation could not run otherwise. */
const sleepCommand = /^(?:(?:\/bin\/)?(?:ba)?sh -c )?(?:(?:\/usr)?\/bin\/)?sleep (\d+(?:\.\d+)?)$/;

/** Returns the time after which a command succeeds, or null if it must run. */
export function successAfterMs({ type, config }: ProgramContainer, command: readonly string[]): number | null {
  const isSkipped = config.notSimulated !== undefined;
  const [, seconds] = sleepCommand.exec(command.join(' ')) ?? [];
  if (seconds !== undefined && (isSkipped || type === 'worker')) return Number(seconds) * 1_000;
  return isSkipped ? 0 : null;
}
