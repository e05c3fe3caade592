/**
 * Lists the commands of a RUN instruction with their arguments, as far as the Dockerfile alone decides these. Nothing
 * is executed.
 */
import { bashGrammar, parseScript } from '../../shell/interpreter/parse-script.ts';
import { baseName } from '../../shell/interpreter/paths.ts';
import { type Command, type Script, ShellSyntaxError, type Word } from '../../shell/interpreter/syntax.ts';

/** Null stands for a word that depends on what happens in the build. */
export type KnownWord = string | null;

export interface ListedCommand {
  readonly words: readonly KnownWord[];
  /** Its here-document. */
  readonly input: KnownWord;
  readonly outputs: readonly { readonly path: KnownWord; readonly appends: boolean; readonly isStandard: boolean }[];
  /** False in a branch or a loop. */
  readonly isCertain: boolean;
  /** `enter` and `leave` surround a subshell, whose `cd` ends with it. */
  readonly scope?: 'enter' | 'leave';
}

type Variables = Map<string, KnownWord>;

const bare = { words: [], input: null, outputs: [], isCertain: true } as const;
const unreadable: ListedCommand = { ...bare, words: [null] };

export function commandsOf(argv: readonly KnownWord[], variables: Variables): readonly ListedCommand[] {
  const [name, ...args] = argv;
  const text = args.at(-1);
  const isShell = /^(?:ba|a|da)?sh$/.test(baseName(name ?? '')) && /^-[a-z]*c$/.test(args.at(-2) ?? '');
  if (!isShell || typeof text !== 'string') return [{ ...bare, words: argv }];
  try {
    return inSubshell(inScript(parseScript(text, bashGrammar), variables));
  } catch (error) {
    if (error instanceof ShellSyntaxError) return [unreadable];
    throw error;
  }
}

function inSubshell(commands: readonly ListedCommand[]): readonly ListedCommand[] {
  return [{ ...bare, scope: 'enter' }, ...commands, { ...bare, scope: 'leave' }];
}

function inScript(script: Script, variables: Variables): readonly ListedCommand[] {
  const commands = script.flatMap(({ pipelines }) => pipelines.flatMap(({ pipeline }) => pipeline.commands));
  return commands.flatMap((command) => inCommand(command, variables));
}

function inCommand(command: Command, variables: Variables): readonly ListedCommand[] {
  if (command.type === 'function') return [unreadable];
  const outputs = command.redirects
    .filter(({ operator }) => operator === '>' || operator === '>>')
    .map(({ target, operator, descriptor }) => ({
      path: textOf(target, variables),
      appends: operator === '>>',
      isStandard: descriptor === 1,
    }));
  if (command.type !== 'simple') return [...inCompound(command, variables), { ...bare, outputs }];
  const words = command.words.flatMap((word) => fieldsOf(word, variables));
  if (words.length === 0)
    for (const { name, value } of command.assignments) variables.set(name, textOf(value, variables));
  if (words[0] === 'export') for (const word of command.words.slice(1)) setExported(word, variables);
  const document = command.redirects.findLast(({ operator }) => operator === '<<');
  const input = document === undefined ? null : textOf(document.target, variables);
  const inner = commandsOf(words, variables);
  return inner.length === 1 ? [{ ...bare, ...inner[0], input, outputs }] : [...inner, { ...bare, outputs }];
}

function inCompound(command: Command, variables: Variables): readonly ListedCommand[] {
  if (command.type === 'group') {
    const inner = inScript(command.body, variables);
    return command.isSubshell ? inSubshell(inner) : inner;
  }
  const scripts = [
    ...(command.type === 'if' ? command.branches.flatMap(({ condition, body }) => [condition, body]) : []),
    ...(command.type === 'if' ? [command.otherwise ?? []] : []),
    ...(command.type === 'case' ? command.branches.map(({ body }) => body) : []),
    ...(command.type === 'while' ? [command.condition, command.body] : []),
    ...(command.type === 'for' || command.type === 'count' ? [command.body] : []),
  ];
  if (command.type === 'for') variables.set(command.name, null);
  const own = new Map(variables);
  const inner = scripts.flatMap((script) => inScript(script, own));
  for (const [name, value] of own) if (variables.get(name) !== value) variables.set(name, null);
  return inner.map((each) => ({ ...each, isCertain: false }));
}

function setExported(word: Word, variables: Variables): void {
  const [first] = word;
  const [, name] = /^(\w+)=/.exec(first?.type === 'text' ? first.text : '') ?? [];
  if (name !== undefined) variables.set(name, textOf(word, variables)?.slice(name.length + 1) ?? null);
}

function fieldsOf(word: Word, variables: Variables): readonly KnownWord[] {
  const text = textOf(word, variables);
  const hasBraces = word.some((part) => part.type === 'text' && !part.isQuoted && /\{.*,/.test(part.text));
  if (text === null || hasBraces) return [null];
  return word.some(({ isQuoted }) => isQuoted) ? [text] : text.split(/\s+/).filter((field) => field !== '');
}

function textOf(word: Word, variables: Variables): KnownWord {
  const parts = word.map((part, index) => {
    if (part.type === 'text')
      return index === 0 && !part.isQuoted ? part.text.replace(/^~(?=\/|$)/, variables.get('HOME') ?? '') : part.text;
    if (part.type !== 'variable' || !/^(?::-)?$/.test(part.operator) || part.name === 'PWD') return null;
    const value = variables.get(part.name);
    return value === null ? null : value || textOf(part.word, variables);
  });
  return parts.includes(null) ? null : parts.join('');
}
