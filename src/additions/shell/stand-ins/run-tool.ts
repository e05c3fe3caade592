/** Runs the command of a container or of an exec: the built-in shell, or one of its tools. */

import type { Container } from '../../node-pods/container/container.ts';
import { attempt } from '../interpreter/files.ts';
import { Interpreter } from '../interpreter/interpreter.ts';
import { ShellState } from '../interpreter/shell-state.ts';
import { ended } from '../interpreter/tasks.ts';
import { findTool } from '../interpreter/tools/index.ts';
import { drive, ShellMachine, toolOf } from './shell-driver.ts';
import { tools } from './tools.ts';

/** Returns why the command of a container cannot be started, or null if it can. */
export function missingTool({
  args: [name = 'sh'],
  shellFiles,
}: Pick<Container, 'args' | 'shellFiles'>): string | null {
  const machine = { tool: (each: string) => (toolOf(tools, each) === undefined ? undefined : () => ended(0)) };
  if (findTool(machine, name) !== undefined) return null;
  if (!name.includes('/')) return `exec: "${name}": executable file not found in $PATH`;
  // The name can be the path of a script, for example in a volume.
  const stats = attempt(() => shellFiles.stat(name));
  if (stats?.type !== 'file') return `exec: "${name}": stat ${name}: no such file or directory`;
  return (stats.mode & 0o111) === 0 ? `exec: "${name}": permission denied` : null;
}

/** Runs a command as the main program of a container and resolves with its exit code. */
export async function runTool(container: Container, argv: readonly string[] = container.args): Promise<number> {
  const { env, shellFiles, stdin } = container;
  const [name = 'sh', ...args] = argv;
  const state = new ShellState(env, shellFiles, name, args);
  const machine = new ShellMachine(container, tools);
  const shell = new Interpreter(state, machine, machine.streams());
  return await drive(machine, shell.runAlone([name, ...args]), stdin.hold);
}
