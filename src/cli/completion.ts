/**
 * Implements `threemaster completion`: prints the completion script for a shell, and answers the requests of that
 * script, also with the names of this user's clusters and of their members.
 */
import type { Complete, RootCommand } from '@bomb.sh/tab';
import tab from '@bomb.sh/tab/commander';
import { Command } from 'commander';
import type { CommandContext } from './control.ts';
import { addCommands } from './core/command-line.ts';
import type { Invocation } from './core/invocation.ts';
import type { Home } from './home.ts';

type Completion = Extract<Invocation, { readonly type: 'completion' | 'complete' }>;

const name = 'threemaster';
/** Only this many nodes are offered for completion. */
const nodesShown = 20;
/** The commands whose argument is a member, or a master. */
const ofMembers = ['kill', 'restart', 'pause', 'resume', 'partition', 'logs'];
const ofMasters = ['remove-master', 'promote-master'];

/** Returns the exit code. */
export async function printCompletion({ home }: CommandContext, asked: Completion, version: string): Promise<number> {
  const program = new Command(name);
  addCommands(program, version, () => {});
  const commands: RootCommand = tab(program, { completionCommandName: 'completion' });
  if (asked.type === 'completion') {
    commands.setup(name, name, asked.shell);
    return 0;
  }
  const { names, masters, nodes } = await known(home, asked.words);
  for (const command of commands.commands.values()) {
    const option = command.options.get('name');
    if (option !== undefined) option.handler = offer(names);
  }
  for (const each of ofMembers) commands.commands.get(each)?.argument('member', offer([...masters, ...nodes]), true);
  for (const each of ofMasters) commands.commands.get(each)?.argument('member', offer(masters));
  commands.parse([...asked.words]);
  return 0;
}

function offer(values: readonly string[]): (complete: Complete) => void {
  return (complete) => values.forEach((value) => complete(value, ''));
}

interface Known {
  /** The names of all clusters. */
  readonly names: readonly string[];
  /** The members of the cluster that the words name. */
  readonly masters: readonly string[];
  readonly nodes: readonly string[];
}

async function known(home: Home, words: readonly string[]): Promise<Known> {
  const at = words.indexOf('--name');
  const name = at === -1 ? 'default' : (words[at + 1] ?? '');
  const names = await home.names();
  const record = names.includes(name) ? await home.read(name).catch(() => null) : null;
  const members = (what: string, count = 0): readonly string[] =>
    Array.from({ length: count }, (_, index) => `${what}-${index}`);
  return {
    names,
    masters: members('master', record?.options.masters),
    nodes: members('node', Math.min(record?.options.nodes ?? 0, nodesShown)),
  };
}
