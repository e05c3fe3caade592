/** Finds the commands that replace their shell, which has nothing left to do. They then get its signals. */
import type { Dialect } from './shell-state.ts';
import type { Command, Script } from './syntax.ts';

/** Returns whether `sh -c TEXT` does that. Debian has removed it from dash, and the others must have read all text. */
export function execsLastCommand(dialect: Dialect, text: string): boolean {
  return dialect !== 'dash' && !(dialect === 'bash' ? /\n[ \t]*\n\s*$/ : /\n\s*$/).test(text);
}

/** Bash stays as the parent of a command that has a redirection, or is a part of another one. */
export function lastCommandsOf(script: Script, isBash: boolean): readonly Command[] {
  const item = script.at(-1);
  const pipeline = item?.isBackground === false ? item.pipelines.at(-1)?.pipeline : undefined;
  const [only] = pipeline?.isNegated === false && pipeline.commands.length === 1 ? pipeline.commands : [];
  if (only?.type === 'simple') return isBash && only.redirects.length > 0 ? [] : [only];
  return only === undefined || isBash ? [] : bodiesOf(only).flatMap((body) => lastCommandsOf(body, isBash));
}

function bodiesOf(command: Command): readonly Script[] {
  if (command.type === 'group') return command.isSubshell ? [] : [command.body];
  if (command.type === 'case') return command.branches.map(({ body }) => body);
  return command.type === 'if' ? [...command.branches.map(({ body }) => body), command.otherwise ?? []] : [];
}
