/**
 * Decides whether `sh -c TEXT` in the built-in shell runs its last command with an implicit `exec`, as real shells do.
 * The command then replaces the shell and receives its signals, for example the SIGTERM that stops a container.
 */
import type { Dialect } from './shell-state.ts';
import type { Command, Script } from './syntax.ts';

/**
 * Returns whether `sh -c TEXT` execs its last command. Debian's dash never does. The other shells do only if they have
 * read all of the text by then: busybox not if it ends with a newline, and bash not if it ends with a blank line.
 */
export function execsLastCommand(dialect: Dialect, text: string): boolean {
  return dialect !== 'dash' && dialect !== 'newDash' && !(dialect === 'bash' ? /\n[ \t]*\n\s*$/ : /\n\s*$/).test(text);
}

/**
 * Returns the commands that can run last, for example one for each branch of a final `if`. Bash does not exec a command
 * that has a redirection or is nested in another command.
 */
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
