/**
 * Lists the commands of a RUN instruction with their arguments, as far as the Dockerfile alone decides these. Nothing
 * is executed.
 */
import { bashGrammar, parseScript } from '../../shell/interpreter/parse-script.ts';
import { baseName } from '../../shell/interpreter/paths.ts';
import { type Command, type Item, type Script, ShellSyntaxError, type Word } from '../../shell/interpreter/syntax.ts';
import type { RunStep } from './build-plan.ts';

/** Null stands for a word that depends on what happens in the build. */
export type KnownWord = string | null;

export interface ListedCommand {
  readonly words: readonly KnownWord[];
  /** Its here-document. */
  readonly input: KnownWord;
  readonly outputs: readonly { readonly path: KnownWord; readonly appends: boolean; readonly isStandard: boolean }[];
  /** False in a branch or a loop. */
  readonly isCertain: boolean;
  /** True if it depends on the result of a command before it, as after `||`. */
  readonly mayBeSkipped?: boolean;
  readonly variables: ReadonlyMap<string, KnownWord>;
  /** `enter` and `leave` surround a subshell, whose `cd` ends with it. */
  readonly scope?: 'enter' | 'leave';
}

type Variables = Map<string, KnownWord>;

const bare = { words: [], input: null, outputs: [], isCertain: true, variables: new Map() } as const;
const unreadable: ListedCommand = { ...bare, words: [null] };

export function commandsOfRun({ script, argv, env }: RunStep, home = '/root'): readonly ListedCommand[] {
  const variables = new Map([['HOME', home], ...env.map(({ name, value }) => [name, value] as const)]);
  const isShellScript = script !== null && argv.some((word) => /\b(?:ba|a|da)?sh$/.test(word));
  return commandsOf(isShellScript ? ['sh', '-c', script.text] : argv, variables);
}

export function commandsOf(argv: readonly KnownWord[], variables: Variables): readonly ListedCommand[] {
  const [name, ...args] = argv;
  const text = args.at(-1);
  const isShell = /^(?:ba|a|da)?sh$/.test(baseName(name ?? '')) && /^-[a-z]*c$/.test(args.at(-2) ?? '');
  if (!isShell || typeof text !== 'string') return [{ ...bare, words: argv, variables }];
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
  return script.flatMap((item) => inItem(item, variables));
}

function inItem({ pipelines }: Item, variables: Variables): readonly ListedCommand[] {
  let isAfterTest = false;
  return pipelines.flatMap(({ operator, pipeline }) => {
    const mayBeSkipped = operator === '||' || isAfterTest;
    const commands = pipeline.commands.flatMap((command) => inCommand(command, variables));
    isAfterTest ||= pipeline.commands.some(({ type }) => type === 'condition') || commands.some(isTest);
    return mayBeSkipped ? commands.map((each) => ({ ...each, mayBeSkipped })) : commands;
  });
}

function isTest({ words: [name] }: ListedCommand): boolean {
  return name === '[' || name === 'test';
}

/** Returns the result of a condition that only compares known strings, or else null. */
function resultOf(condition: Script, variables: Variables): boolean | null {
  const [command, ...others] = inScript(condition, new Map(variables));
  if (command === undefined || others.length > 0 || !isTest(command) || command.words.includes(null)) return null;
  const args = command.words.slice(1, command.words[0] === '[' ? -1 : undefined);
  const [first, second, third] = args;
  const isNegated = condition[0]?.pipelines[0]?.pipeline.isNegated === true;
  if (args.length === 2 && (first === '-z' || first === '-n'))
    return ((second === '') === (first === '-z')) !== isNegated;
  if (args.length !== 3 || !/^[!=]?=$/.test(second ?? '')) return null;
  return ((first === third) === (second !== '!=')) !== isNegated;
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
  if (words[0] === 'unset') for (const name of words.slice(1)) variables.delete(name ?? '');
  const document = command.redirects.findLast(({ operator }) => operator === '<<');
  const input = document === undefined ? null : textOf(document.target, variables);
  const assigned = command.assignments.map(({ name, value }) => [name, textOf(value, variables)] as const);
  const inner = commandsOf(words, new Map([...variables, ...assigned]));
  return inner.length === 1 ? [{ ...bare, ...inner[0], input, outputs }] : [...inner, { ...bare, outputs }];
}

function inCompound(command: Command, variables: Variables): readonly ListedCommand[] {
  if (command.type === 'group') {
    const inner = inScript(command.body, variables);
    return command.isSubshell ? inSubshell(inner) : inner;
  }
  if (command.type === 'if') {
    const open = command.branches.find(({ condition }) => resultOf(condition, variables) !== false);
    if (open === undefined || resultOf(open.condition, variables) === true)
      return inScript(open?.body ?? command.otherwise ?? [], variables);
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
