/** The tool `grep`, with context lines and recursive search. */
import { Expression } from '../expression.ts';
import { type Options, optionTable, readOptions, withCount } from '../options.ts';
import { joinPath } from '../paths.ts';
import { matchesPattern } from '../pattern.ts';
import { type Reader, readLine, readText } from '../streams.ts';
import type { Task } from '../tasks.ts';
import { eachInput, openReader, type Tool, type ToolCall, UsageError } from '../tool.ts';

const options =
  optionTable(`E,extended-regexp F,fixed-strings G,basic-regexp P,perl-regexp e,regexp= f,file= i,y,ignore-case no-ignore-case
  v,invert-match w,word-regexp x,line-regexp c,count color=? colour=? L,files-without-match l,files-with-matches m,max-count= o,only-matching
  q,quiet,silent s,no-messages b,byte-offset H,with-filename h,no-filename label= n,line-number T,initial-tab Z,null A,after-context=
  B,before-context= C,context= a,text binary-files= D,devices= d,directories= exclude= exclude-from= exclude-dir= I include= r,recursive
  R,dereference-recursive line-buffered U,binary z,null-data`);

function* grep(call: ToolCall): Task<number> {
  const isExtended = call.name === 'egrep' ? ['-E'] : call.name === 'fgrep' ? ['-F'] : [];
  const given = readOptions([...isExtended, ...withCount(call.args, 'C')], options);
  const hasPattern = given.has('e', 'f');
  const [first, ...others] = given.operands;
  if (!hasPattern && first === undefined) throw new UsageError('no pattern');
  const patterns = hasPattern ? [...given.values('e')] : [first ?? ''];
  for (const path of given.values('f')) {
    const reader = openReader(call, path);
    patterns.push(...(yield* readText(reader, call.memory)).replace(/\n$/, '').split('\n'));
    reader.close();
  }
  const expression = expressionOf(
    patterns.flatMap((pattern) => pattern.split('\n')),
    given,
  );
  const named = hasPattern ? given.operands : others;
  const isDeep = given.has('r', 'R') || given.value('d') === 'recurse';
  const paths = isDeep ? (named.length === 0 ? ['.'] : named).flatMap((path) => filesIn(call, given, path)) : named;
  const isTitled = given.last('H', 'h') === 'H' || (!given.has('h') && (paths.length > 1 || isDeep));
  const search = new Search(call, given, expression, isTitled);
  if (isDeep && paths.length === 0) return 1;
  const quiet = given.has('s') ? { ...call, stderr: { write: () => call.stderr.write('') } } : call;
  const code = yield* eachInput(quiet, paths, (reader, path) => search.through(reader, path));
  if (given.has('q') && search.found > 0) return 0;
  return code !== 0 ? 2 : search.found > 0 ? 0 : 1;
}

function expressionOf(patterns: readonly string[], given: Options): Expression {
  const syntax = given.last('E', 'F', 'G', 'P');
  const plain = patterns.map((pattern) => {
    if (syntax === 'F') return pattern.replaceAll(/[.*+?^${}()|[\]\\]/g, String.raw`\$&`);
    if (syntax === 'P') return pattern;
    return gnuPattern(syntax === 'E' ? pattern : basicPattern(pattern));
  });
  const any = plain.length === 1 ? (plain[0] ?? '') : plain.map((each) => `(?:${each})`).join('|');
  return new Expression(
    given.has('x') ? `^(?:${any})$` : given.has('w') ? `\\b(?:${any})\\b` : any,
    given.last('i', 'no-ignore-case') === 'i',
  );
}

/**
 * Converts a basic regular expression. There, a backslash makes `(`, `{`, `+`, `?` and `|` special. In extended
 * expressions, it removes their special meaning.
 */
export function basicPattern(pattern: string): string {
  // A star at the beginning is an ordinary character.
  return pattern
    .replace(/^(\^?)\*/, String.raw`$1\*`)
    .replaceAll(
      /\\([(){}+?|])|([(){}+?|])/g,
      (_found, escaped: string | undefined, bare: string | undefined) => escaped ?? `\\${bare ?? ''}`,
    );
}

/** Replaces `\<` and `\>`, which match at the beginning and end of a word. */
export function gnuPattern(pattern: string): string {
  return pattern.replaceAll(/\\([<>])/g, String.raw`\b`);
}

function filesIn(call: ToolCall, given: Options, path: string): string[] {
  const { files } = call;
  if (files.stat(path).type !== 'folder') return [path];
  return files
    .names(path)
    .toSorted()
    .flatMap((name) => {
      const inside = path === '.' ? name : joinPath(path, name);
      const { type } = given.has('R') ? files.stat(inside) : files.lstat(inside);
      const isOneOf = (option: string): boolean =>
        given.values(option).some((pattern) => matchesPattern(name, pattern));
      if (type === 'folder') return isOneOf('exclude-dir') ? [] : filesIn(call, given, inside);
      return type === 'link' || isOneOf('exclude') || (given.has('include') && !isOneOf('include')) ? [] : [inside];
    });
}

class Search {
  readonly #call: ToolCall;
  readonly #given: Options;
  readonly #expression: Expression;
  readonly #isTitled: boolean;
  /** The number of selected lines in all files. */
  found = 0;

  constructor(call: ToolCall, given: Options, expression: Expression, isTitled: boolean) {
    this.#call = call;
    this.#given = given;
    this.#expression = expression;
    this.#isTitled = isTitled;
  }

  *through(reader: Reader, path: string): Task<void> {
    const given = this.#given;
    const { memory } = this.#call;
    const before = this.#around('B');
    const after = this.#around('A');
    const isSilent = given.has('q', 'c', 'l', 'L');
    const most = Number(given.value('m') ?? Number.POSITIVE_INFINITY);
    const kept: string[] = [];
    let count = 0;
    let number = 0;
    let offset = 0;
    let lastShown = 0;
    let follows = 0;
    while (count < most || follows > 0) {
      const line = yield* readLine(reader, memory);
      if (line === null) break;
      number += 1;
      const isChosen = count < most && ((yield* this.#expression.find(line)) !== null) !== given.has('v');
      if (isChosen) count += 1;
      if (isChosen && given.has('q', 'l', 'L')) break;
      if (!isSilent && isChosen) {
        if ((before > 0 || after > 0) && lastShown > 0 && number - kept.length > lastShown + 1)
          yield* this.#call.stdout.write('--\n');
        for (const [index, each] of kept.entries())
          yield* this.#show(path, number - kept.length + index, offset, each, '-');
        yield* this.#show(path, number, offset, line, ':');
      } else if (!isSilent && follows > 0) yield* this.#show(path, number, offset, line, '-');
      const isShown = isChosen || follows > 0;
      if (isShown) lastShown = number;
      follows = isChosen ? after : Math.max(0, follows - 1);
      if (isShown) kept.length = 0;
      else if (before > 0) kept.push(line);
      if (kept.length > before) kept.shift();
      offset += line.length + 1;
    }
    yield* this.#summary(path, count);
    this.found += given.has('L') ? Number(count === 0) : count;
  }

  #around(option: 'A' | 'B'): number {
    return Number(this.#given.value(option) ?? this.#given.value('C') ?? 0);
  }

  *#summary(path: string, count: number): Task<void> {
    const given = this.#given;
    const name = path === '-' ? (given.value('label') ?? '(standard input)') : path;
    if (given.has('q')) return;
    if (given.has('l', 'L')) {
      if (count > 0 === given.has('l')) yield* this.#call.stdout.write(name + (given.has('Z') ? '\0' : '\n'));
    } else if (given.has('c')) yield* this.#call.stdout.write(`${this.#isTitled ? `${name}:` : ''}${count}\n`);
  }

  *#show(path: string, number: number, offset: number, line: string, mark: string): Task<void> {
    const given = this.#given;
    const name = path === '-' ? (given.value('label') ?? '(standard input)') : path;
    const title = `${this.#isTitled ? name + (given.has('Z') ? '\0' : mark) : ''}${given.has('n') ? `${number}${mark}` : ''}`;
    if (!given.has('o'))
      return yield* this.#call.stdout.write(`${title}${given.has('b') ? `${offset}${mark}` : ''}${line}\n`);
    if (mark === '-' || given.has('v')) return;
    for (const match of yield* this.#expression.all(line))
      if (match !== '') yield* this.#call.stdout.write(`${title}${match}\n`);
  }
}

export const grepTools: Readonly<Record<string, Tool>> = { grep, egrep: grep, fgrep: grep };
