/**
 * Declares the commands for shell completion: `completion`, which prints the script, and the hidden `complete`, which
 * that script calls.
 */
import { Argument, type Command } from 'commander';
import type { Invocation } from './invocation.ts';

const shells = ['bash', 'zsh', 'fish', 'powershell'];

/** Adds the commands. `take` is called with the parsed command. */
export function addCompletionCommands(program: Command, take: (invocation: Invocation) => void): void {
  program
    .command('completion')
    .description('print a shell completion script; load it with: source <(threemaster completion bash)')
    .addArgument(new Argument('<shell>').choices(shells))
    .allowExcessArguments(false)
    .action((shell: string) => take({ type: 'completion', shell }));
  program
    .command('complete', { hidden: true })
    .argument('[words...]')
    .action((words: string[]) => take({ type: 'complete', words }));
}
