/** Writes docs/reference/commands.md from the definitions of the CLI. A test checks it. `npm run docs`. */
import { writeFileSync } from 'node:fs';
import { Command, type Option } from 'commander';
import { addCommands } from '../src/cli/core/command-line.ts';
import { addCompletionCommands } from '../src/cli/core/completion-commands.ts';
import { markdownTable } from './markdown-table.ts';

const path = 'docs/reference/commands.md';
const introduction = `# Commands and flags

<!-- npm run docs generates this page from the definitions of the CLI. -->

This page lists every command of the [CLI](cli.md) with its arguments and flags. \`threemaster COMMAND --help\` prints the same information, and
\`threemaster --version\` prints the version. Many commands share these two flags:
`;

const help = new Command().createHelp();

/** Returns the visible commands below a command, except those that only group others. */
function commandsBelow(command: Command): readonly Command[] {
  return help
    .visibleCommands(command)
    .filter((each) => each.name() !== 'help')
    .flatMap((each) => (each.commands.length === 0 ? [each] : commandsBelow(each)));
}

function nameOf(command: Command): string {
  return command.parent?.parent ? `${nameOf(command.parent)} ${command.name()}` : command.name();
}

/** Keeps Markdown from reading a help text as a table cell's end, a tag or emphasis. */
function escaped(text: string): string {
  const plain = text.replace(/`[^`]*`|[<*]/g, (found) => (found.length === 1 ? `\\${found}` : found));
  return plain.replaceAll('|', '\\|').replace(/\s+/g, ' ');
}

function rowOf(option: Option): readonly string[] {
  return [`\`${option.flags}\``, help.optionDescription(option)].map(escaped);
}

function sectionOf(command: Command, sharedRows: ReadonlySet<string>): string {
  const options = help.visibleOptions(command).filter(({ long }) => long !== '--help');
  const shared = options.filter((option) => sharedRows.has(rowOf(option).join()));
  const rows = [
    ...help.visibleArguments(command).map((each) => [`\`${each.name()}\``, escaped(help.argumentDescription(each))]),
    ...options.filter((option) => !shared.includes(option)).map(rowOf),
  ];
  const description = escaped(command.description()).replace(/^./, (letter) => letter.toUpperCase());
  const sharedFlags = shared.map(({ long }) => `\`${long}\``).join(' and ');
  return [
    `## ${nameOf(command)}\n`,
    `\`\`\`text\nthreemaster ${nameOf(command)} ${command.usage()}\n\`\`\`\n`,
    `${description}.${shared.length === 0 ? '' : ` This command takes ${sharedFlags}.`}\n`,
    ...(rows.length === 0 ? [] : [markdownTable(['argument or flag', 'meaning'], rows)]),
  ].join('\n');
}

/** Returns the path and the text of the page. */
export function commandsPage(): readonly [string, string] {
  const program = new Command('threemaster');
  addCommands(program, '', () => {});
  addCompletionCommands(program, () => {});
  const commands = commandsBelow(program);
  // `stop` has the shared flags and no others.
  const shared = commands.flatMap((each) => (nameOf(each) === 'stop' ? each.options.map(rowOf) : []));
  const sharedRows = new Set(shared.map((row) => row.join()));
  const sections = commands.map((command) => sectionOf(command, sharedRows));
  return [path, [introduction, markdownTable(['flag', 'meaning'], shared), ...sections].join('\n')];
}

if (process.argv[1]?.endsWith('command-tables.ts')) writeFileSync(...commandsPage());
