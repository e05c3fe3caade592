/** Finds the commands of probes and hooks that succeed without a program. */
import { baseName } from '../../images/launch.ts';
import { simpleCommandOf } from '../../images/simple-command.ts';
import type { ProgramContainer } from './program-container.ts';

const unitsMs: Readonly<Record<string, number>> = { '': 1_000, s: 1_000, m: 60_000 };

/**
 * Returns the time after which a command succeeds, or null if it must run. The usual `preStop` hook only sleeps, and a
 * simulation could not run it otherwise. A command that is declared as not simulated still sleeps.
 */
export function successAfterMs({ type, config }: ProgramContainer, command: readonly string[]): number | null {
  const isSkipped = config.notSimulated !== undefined;
  if (!isSkipped && type !== 'worker') return null;
  const sleepsMs = commandsIn(command, config.env).map(sleepMsOf);
  if (!isSkipped && sleepsMs.includes(null)) return null;
  return sleepsMs.reduce<number>((sum, each) => sum + (each ?? 0), 0);
}

/** Returns the commands that a shell would run one after another, or else the command itself. */
function commandsIn(
  command: readonly string[],
  env: ProgramContainer['config']['env'],
): readonly (readonly string[])[] {
  const [program = '', option = '', script = ''] = command;
  if (!/^(?:ba|a|da)?sh$/.test(baseName(program)) || !/^-[eux]*c$/.test(option)) return [command];
  const variables = Object.fromEntries(env.map(({ name, value }) => [name, value]));
  const lines = script.split(/&&|[;\n]/).filter((line) => line.trim() !== '');
  return lines
    .map((line) => simpleCommandOf(line, variables))
    .map((read) => (read.type === 'command' ? read.argv : []));
}

function sleepMsOf([program = '', ...args]: readonly string[]): number | null {
  const [, number, unit = ''] = /^(\d*\.?\d+)([sm]?)$/.exec(args.join(' ')) ?? [];
  const isSleep = /^(?:(?:\/usr)?\/bin\/)?sleep$/.test(program);
  return isSleep && number !== undefined ? Number(number) * (unitsMs[unit] ?? 0) : null;
}
