/**
 * Answers the exec probes and hooks of a container that the user has declared as not simulated. Their commands are not
 * run: they succeed, after as long as they would have slept.
 */
import { bashGrammar, parseLines } from '../../shell/interpreter/parse-script.ts';
import { shellArguments } from '../../shell/interpreter/sh.ts';
import { ShellSyntaxError, type Word } from '../../shell/interpreter/syntax.ts';
import { baseName } from '../images/launch.ts';
import type { ProgramContainer } from './program-container.ts';

const unitsMs: Readonly<Record<string, number>> = { '': 1_000, s: 1_000, m: 60_000 };

/** Returns the time after which a command succeeds, or null if it must run. A `preStop` hook still sleeps. */
export function successAfterMs({ config }: ProgramContainer, command: readonly string[]): number | null {
  if (config.notSimulated === undefined) return null;
  return commandsIn(command, config.env).reduce((sum, each) => sum + (sleepMsOf(each) ?? 0), 0);
}

/** Returns the simple commands at the top level of a script, or else the command itself. */
function commandsIn(
  command: readonly string[],
  env: ProgramContainer['config']['env'],
): readonly (readonly string[])[] {
  const [program = '', ...args] = command;
  const { script, isFile } = shellArguments(program, args);
  if (!/^(?:ba|a|da)?sh$/.test(baseName(program)) || script === null || isFile) return [command];
  const valueOf = (name: string): string => env.findLast((each) => each.name === name)?.value ?? '';
  const textOf = (word: Word): string =>
    word
      .map((part) =>
        part.type === 'text' ? part.text : part.type === 'variable' ? valueOf(part.name) || textOf(part.word) : '',
      )
      .join('');
  try {
    return (parseLines(script, bashGrammar) ?? [])
      .flatMap(({ pipelines }) => pipelines.flatMap(({ pipeline }) => pipeline.commands))
      .map((each) => (each.type === 'simple' ? each.words.map(textOf).filter((word) => word !== 'exec') : []));
  } catch (error) {
    if (error instanceof ShellSyntaxError) return [];
    throw error;
  }
}

function sleepMsOf([program = '', ...args]: readonly string[]): number | null {
  const [, number, unit = ''] = /^(\d*\.?\d+)([sm]?)$/.exec(args.join(' ')) ?? [];
  const isSleep = /^(?:(?:\/usr)?\/bin\/)?sleep$/.test(program);
  return isSleep && number !== undefined ? Number(number) * (unitsMs[unit] ?? 0) : null;
}
