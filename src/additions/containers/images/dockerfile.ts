/**
 * Parses a Dockerfile into its instructions, without carrying them out. Models the Dockerfile reference of Docker:
 * comments, continued lines, flags, and here-documents.
 */
import type { InvalidInput } from './manifest.ts';

/** A here-document of RUN, COPY or ADD. */
interface Heredoc {
  readonly name: string;
  readonly text: string;
  /** False if its name is in quotes. */
  readonly hasVariables: boolean;
}

export interface Instruction {
  /** In upper case. */
  readonly name: string;
  /** The number of its first line, from 1. */
  readonly line: number;
  /** Options such as `--chown=1000`, by their names. */
  readonly flags: ReadonlyMap<string, readonly string[]>;
  /** The text after the flags. */
  readonly text: string;
  readonly heredocs: readonly Heredoc[];
  /** The sign that protects the next character: `\`, or what the directive `escape` names. */
  readonly escape: string;
}

/** Returns an error with the line number. */
export function invalidAt({ line }: Pick<Instruction, 'line'>, message: string): InvalidInput {
  return { type: 'invalid', message: `line ${line}: ${message}` };
}

export function parseDockerfile(source: string): readonly Instruction[] | InvalidInput {
  const lines = source.split(/\r?\n/);
  const escape = escapeOf(lines);
  const continued = escape === '`' ? /`\s*$/ : /\\\s*$/;
  const instructions: Instruction[] = [];
  let text = '';
  let first = 0;
  for (let at = 0; at < lines.length; at += 1) {
    const line = lines[at] ?? '';
    if (/^\s*(#|$)/.test(line)) continue;
    if (text === '') first = at + 1;
    const isContinued = continued.test(line);
    text += isContinued ? line.replace(continued, '') : line;
    if (isContinued) continue;
    const parsed = instructionOf(text, first, escape);
    if ('type' in parsed) return parsed;
    const heredocs: Heredoc[] = [];
    for (const start of heredocStarts(parsed)) {
      const end = lines.findIndex((each, index) => index > at && start.isEnd(each));
      if (end < 0) return invalidAt(parsed, `the here-document ${start.name} has no end: add a line ${start.name}`);
      heredocs.push(start.read(lines.slice(at + 1, end)));
      at = end;
    }
    instructions.push({ ...parsed, heredocs });
    text = '';
  }
  if (text !== '') return invalidAt({ line: first }, 'the instruction is continued, but nothing follows');
  return instructions;
}

/** Reads the directive `escape`, which can only stand in the comments at the top. */
function escapeOf(lines: readonly string[]): string {
  for (const line of lines) {
    const [, name = '', value = ''] = /^#\s*([A-Za-z]+)\s*=\s*(\S+)\s*$/.exec(line) ?? [];
    if (name === '') break;
    if (name.toLowerCase() === 'escape') return value;
  }
  return '\\';
}

function instructionOf(source: string, line: number, escape: string): Instruction | InvalidInput {
  const [, name = '', rest = ''] = /^\s*([A-Za-z]+)(?:\s+(.*?))?\s*$/s.exec(source) ?? [];
  if (name === '') return invalidAt({ line }, `${JSON.stringify(source.trim())} is no instruction`);
  const flags = new Map<string, readonly string[]>();
  let text = rest;
  for (;;) {
    const [whole, flag, value = ''] = /^--([a-z-]+)(?:=(\S*))?(?:\s+|$)/.exec(text) ?? [];
    if (whole === undefined || flag === undefined) break;
    flags.set(flag, [...(flags.get(flag) ?? []), value]);
    text = text.slice(whole.length);
  }
  if (text === '') return invalidAt({ line }, `${name.toUpperCase()} needs an argument`);
  return { name: name.toUpperCase(), line, flags, text, heredocs: [], escape };
}

interface HeredocStart {
  readonly name: string;
  readonly isEnd: (line: string) => boolean;
  readonly read: (lines: readonly string[]) => Heredoc;
}

const heredocForm = /(?:^|\s)\d*<<(-?)(["']?)([A-Za-z_][\w.]*)\2(?=\s|$|[;&|>)])/g;

/** Finds the here-documents that begin after an instruction. `<<-` removes tabs at the beginning of lines. */
function heredocStarts({ name, text }: Instruction): readonly HeredocStart[] {
  if (!/^(RUN|COPY|ADD)$/.test(name)) return [];
  return Array.from(text.matchAll(heredocForm), ([, dash, quote, word = '']) => {
    const plain = (line: string): string => (dash === '-' ? line.replace(/^\t+/, '') : line);
    return {
      name: word,
      isEnd: (line: string) => plain(line) === word,
      read: (lines: readonly string[]) => ({
        name: word,
        text: lines.map((line) => `${plain(line)}\n`).join(''),
        hasVariables: quote === '',
      }),
    };
  });
}
