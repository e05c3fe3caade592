/**
 * A stand-in for `agnhost`, the multi-purpose program that Kubernetes' e2e tests run in their pods. This file
 * dispatches to its subcommands, such as `agnhost netexec`. Test suites compare its output, so that must match the
 * original exactly. Models kubernetes test/images/agnhost.
 */
import type { AsyncCall, AsyncTool } from '../async-tool.ts';
import { Log } from '../log.ts';
import type { Command } from './command.ts';
import { commands } from './commands.ts';
import { describeFlags, FlagError, readFlags } from './flags.ts';

export const agnhost: AsyncTool = async (call) => {
  const [name = '', ...args] = call.args;
  if (name === '' || name === '-h' || name === '--help' || name === 'help') return help(call, args[0]);
  if (name === '--version') return say(call, 'app version development\n');
  const command = find(name);
  if (command === undefined) return refuse(call, `unknown command ${JSON.stringify(name)} for "app"`, '');
  return runCommand({ ...call, args }, name, command);
};

/** Returns a command of agnhost as a separate program, for images that existed before agnhost. */
export function alone(name: string): AsyncTool {
  return (call) => {
    const command = find(name);
    if (command === undefined) throw new Error(`agnhost has no command ${name}`);
    return runCommand(call, name, command);
  };
}

async function runCommand(call: AsyncCall, name: string, command: Command): Promise<number> {
  const log = new Log(call);
  try {
    const asked = readFlags(call.args, command.flags).asksForHelp;
    return asked ? await help(call, name) : await command.run(call, log);
  } catch (error) {
    if (!(error instanceof FlagError)) throw error;
    return refuse(call, error.message, usageOf(name, command));
  } finally {
    await log.written();
  }
}

function find(name: string): Command | undefined {
  return Object.hasOwn(commands, name) ? commands[name] : undefined;
}

async function say({ stdout }: AsyncCall, text: string): Promise<number> {
  await stdout.write(text);
  return 0;
}

async function refuse({ stderr }: AsyncCall, message: string, usage: string): Promise<number> {
  await stderr.write(`Error: ${message}\n${usage === '' ? "Run 'app --help' for usage.\n" : usage}`);
  return 1;
}

function usageOf(name: string, { flags, operands }: Command): string {
  return `Usage:\n  app ${name}${operands === undefined ? '' : ` ${operands}`} [flags]\n\nFlags:\n${describeFlags(flags)}\n`;
}

function help(call: AsyncCall, name: string | undefined): Promise<number> {
  const command = name === undefined ? undefined : find(name);
  if (name !== undefined && command !== undefined) return say(call, `${command.summary}\n\n${usageOf(name, command)}`);
  const width = Math.max(...Object.keys(commands).map((each) => each.length));
  const lines = Object.entries(commands).map(([each, { summary }]) => `  ${each.padEnd(width)} ${summary}\n`);
  const head = 'Usage:\n  app [command]\n\nAvailable Commands:\n';
  return say(call, `${head}${lines.join('')}\nUse "app [command] --help" for more information about a command.\n`);
}
