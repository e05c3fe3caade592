/**
 * Parses a Dockerfile into its instructions, without checking them or carrying them out: directives, comments,
 * continued lines, flags, arguments and here-documents. Models moby/buildkit frontend/dockerfile/parser.
 */
import { type Heredoc, type Instruction, instructionRules } from './dockerfile-instructions.ts';
import type { InvalidInput } from './manifest.ts';
import { InstructionError, wordsOf } from './substitution.ts';

type Arguments = Pick<Instruction, 'args' | 'isList' | 'trigger'>;

const standardSyntax = /^(?:[\w.:-]+\/)*docker\/dockerfile(?:-upstream)?(?:[:@]|$)/;
/** Arithmetic is one word, so that a shift in it begins no here-document. */
const shellWord = /(?:\$\(\(.*?\)\)|<<-?[ \t]*|\\.|'[^']*'|"(?:\\.|[^"\\])*"|[^\s'"])+|['"]/gs;

/** Returns an error with the line number. */
export function invalidAt({ line }: Pick<Instruction, 'line'>, message: string): InvalidInput {
  return { type: 'invalid', message: `line ${line}: ${message}` };
}

/** Returns the result of `work`, or its `InstructionError` with the line number. */
export function readingAt<Result>(at: Pick<Instruction, 'line'>, work: () => Result): Result | InvalidInput {
  try {
    return work();
  } catch (error) {
    if (error instanceof InstructionError) return invalidAt(at, error.message);
    throw error;
  }
}

export function parseDockerfile(source: string): readonly Instruction[] | InvalidInput {
  const lines = source.replace(/^\uFEFF/, '').split(/(?<=\n)/);
  const escape = escapeOf(lines);
  if (typeof escape !== 'string') return escape;
  const continued = new RegExp(`(?<!${signOf(escape)})${signOf(escape)}[ \\t]*$`);
  const waiting = lines.toReversed();
  const instructions: Instruction[] = [];
  while (waiting.length > 0) {
    const line = lines.length - waiting.length + 1;
    if (isSkipped(waiting.at(-1) ?? '')) waiting.pop();
    else {
      const found = readingAt({ line }, () => nextInstruction(waiting, continued, { line, escape }));
      if ('type' in found) return found;
      instructions.push(found);
    }
  }
  return instructions.length > 0 ? instructions : { type: 'invalid', message: 'the Dockerfile has no FROM' };
}

/** Returns the name of the here-document that a word such as `<<-"EOF"` begins, or null. */
export function heredocName(word: string): string | null {
  const [, rest = ''] = /^\d*<<-?\s*([^<]*)$/.exec(word) ?? [];
  const [name = null, ...more] = wordsOf(rest, null);
  return more.length === 0 ? name : null;
}

function signOf(escape: string): string {
  return escape === '`' ? '`' : '\\\\';
}

function isSkipped(line: string): boolean {
  return /^\s*(?:#|$)/.test(line);
}

function withoutEnd(line: string): string {
  return line.replace(/[\r\n]+$/, '');
}

/** Reads the directives, which can only stand in the comments at the top. */
function escapeOf(lines: readonly string[]): string | InvalidInput {
  const found = new Map<string, string>();
  for (const [index, text] of lines.entries()) {
    const [, word, value = ''] = /^\s*#\s*(syntax|escape|check)\s*=\s*(.+?)\s*$/i.exec(text) ?? [];
    if (word === undefined) break;
    const name = word.toLowerCase();
    const at = { line: index + 1 };
    if (found.has(name)) return invalidAt(at, `the directive ${name} is given twice: remove one`);
    if (name === 'escape' && !/^[`\\]$/.test(value)) return invalidAt(at, `expected \` or \\ as escape, not ${value}`);
    if (name === 'syntax' && !standardSyntax.test(value))
      return invalidAt(at, `the syntax ${value} is not supported: use docker/dockerfile:1`);
    found.set(name, value);
  }
  return found.get('escape') ?? '\\';
}

/** Takes the lines of one instruction from the end of `waiting`. */
function nextInstruction(waiting: string[], continued: RegExp, at: Pick<Instruction, 'line' | 'escape'>): Instruction {
  let whole = '';
  for (let line = waiting.pop(); line !== undefined; line = waiting.pop()) {
    if (isSkipped(line)) continue;
    whole += withoutEnd(line).replace(continued, '');
    if (!continued.test(withoutEnd(line))) break;
  }
  const instruction = instructionOf(whole, at);
  const { trigger } = instruction;
  const { name, isList } = trigger ?? instruction;
  const words: readonly string[] = /^(?:RUN|COPY|ADD)$/.test(name) && !isList ? (whole.match(shellWord) ?? []) : [];
  const heredocs = words.some((word) => /^['"]$/.test(word)) ? [] : words.flatMap((word) => heredocOf(word, waiting));
  return trigger === undefined ? { ...instruction, heredocs } : { ...instruction, trigger: { ...trigger, heredocs } };
}

/** `<<-` removes tabs at the beginning of lines. */
function heredocOf(word: string, waiting: string[]): Heredoc | readonly [] {
  const name = heredocName(word);
  if (name === null) return [];
  let text = '';
  for (let line = waiting.pop(); line !== undefined; line = waiting.pop()) {
    const plain = /^\d*<<-/.test(word) ? line.replace(/^\t+/, '') : line;
    if (withoutEnd(plain) === name) return { name, text, hasVariables: !/['"]/.test(word.replaceAll(/\\./g, '')) };
    text += plain;
  }
  throw new InstructionError(`the here-document ${name} has no end: add a line ${name}`);
}

function instructionOf(source: string, at: Pick<Instruction, 'line' | 'escape'>): Instruction {
  const [first, rest] = splitFirst(source.trim());
  const sign = signOf(at.escape);
  const quoted = (quote: string): string => `${quote}(?:${sign}.|[^${quote}${sign}])*${quote}?`;
  const flagForm = new RegExp(`^--(?:${sign}.|${quoted('"')}|${quoted("'")}|[^\\s'"])*`, 's');
  const flags: string[] = [];
  let text = rest;
  for (let [flag] = flagForm.exec(text) ?? []; flag !== undefined; [flag] = flagForm.exec(text) ?? []) {
    text = text.slice(flag.length).trimStart();
    if (flag === '--') break;
    flags.push(unquoted(flag, sign));
  }
  const name = first.toUpperCase();
  return { name, flags, text, heredocs: [], ...at, ...argumentsOf(name, text, at) };
}

function unquoted(flag: string, sign: string): string {
  let quote = '';
  return flag.replaceAll(new RegExp(`${sign}(.?)|['"]`, 'gs'), (found: string, escaped?: string) => {
    if (escaped !== undefined || (quote !== '' && quote !== found)) return escaped ?? found;
    quote = quote === '' ? found : '';
    return '';
  });
}

function splitFirst(text: string): readonly [string, string] {
  const [first = '', rest = ''] = text.split(/\s+(.*)/s);
  return [first, rest];
}

function argumentsOf(name: string, text: string, at: Pick<Instruction, 'line' | 'escape'>): Arguments {
  const form = instructionRules[name]?.form ?? 'text';
  const plain = (...args: readonly string[]): Arguments => ({ args, isList: false });
  if (text === '') return plain();
  switch (form) {
    case 'text':
      return plain(text);
    case 'words':
      return plain(...text.split(/\s+/));
    case 'quotedWords':
      return plain(...quotedWords(text, at.escape));
    case 'pairs':
      return plain(...pairsOf(text, at.escape));
    case 'command':
      return listOf(text) ?? plain(text);
    case 'paths':
      return listOf(text) ?? plain(...text.split(/\s+/));
    case 'check': {
      const [type, rest] = splitFirst(text);
      const command = argumentsOf('CMD', rest, at);
      return { ...command, args: [type, ...command.args] };
    }
    case 'instruction':
      return { ...plain(text), trigger: instructionOf(text, at) };
  }
}

/** Reads the form `["a", "b"]`. Returns null for what is no JSON array. */
function listOf(text: string): Arguments | null {
  let args: unknown;
  try {
    args = JSON.parse(text);
  } catch {
    return null;
  }
  if (!Array.isArray(args)) return null;
  if (args.every((each) => typeof each === 'string')) return { args, isList: true };
  throw new InstructionError(`expected only strings in ${text}: put each item in double quotes`);
}

/** Splits at the spaces that are not protected, and keeps quotes and escapes. */
function quotedWords(text: string, escape: string): readonly string[] {
  const sign = signOf(escape);
  return text.match(new RegExp(`(?:${sign}.|'[^']*'?|"(?:${sign}.|[^"])*"?|\\S)+`, 'gs')) ?? [];
}

/** Reads `NAME=VALUE...`, or the old form `NAME VALUE`. */
function pairsOf(text: string, escape: string): readonly string[] {
  const words = quotedWords(text, escape);
  const isOld = words[0]?.includes('=') !== true;
  const wrong = isOld ? (/\s/.test(text) ? undefined : text) : words.find((word) => !/^[^=]+=/.test(word));
  if (wrong !== undefined) throw new InstructionError(`expected NAME=VALUE, not ${wrong}`);
  return isOld ? splitFirst(text) : words.flatMap((word) => word.split(/=(.*)/s, 2));
}
