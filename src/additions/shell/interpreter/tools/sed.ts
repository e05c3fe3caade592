/** The tool `sed`: runs a script for each line, and writes to the standard output or to the files themselves. */
import { attempt } from '../files.ts';
import { wordCharactersMax } from '../limits.ts';
import { optionTable, readOptions } from '../options.ts';
import { type Reader, readLine, readText, type Writer } from '../streams.ts';
import { breath, type Task } from '../tasks.ts';
import { eachInput, eachOperand, openReader, openWriter, type Tool, type ToolCall, UsageError } from '../tool.ts';
import { type Address, type SedCommand, SedParser, type Substitution } from './sed-script.ts';

const options =
  optionTable(`n,quiet,silent e,expression= E,r,regexp-extended f,file= i,in-place=? s,separate u,unbuffered z,null-data l,line-length=
  b,binary follow-symlinks posix debug sandbox`);

function* sed(call: ToolCall): Task<number> {
  const given = readOptions(call.args, options);
  const scripts: string[] = [];
  for (const [name, value] of given.given) {
    if (name === 'e') scripts.push(value);
    if (name !== 'f') continue;
    const reader = openReader(call, value);
    scripts.push(yield* readText(reader, call.memory));
    reader.close();
  }
  const [first, ...others] = given.operands;
  const hasScript = scripts.length > 0;
  if (!hasScript && first === undefined) throw new UsageError('no script specified');
  const commands = new SedParser(hasScript ? scripts.join('\n') : (first ?? ''), given.has('E')).commands();
  const paths = hasScript ? given.operands : others;
  const isQuiet = given.has('n');
  if (!given.has('i')) return yield* throughAll(call, commands, isQuiet, paths);
  return yield* eachOperand(call, paths, (path) => inPlace(call, commands, isQuiet, path, given.value('i') ?? ''));
}

/** Treats all files as one text: line numbers continue, and `$` is the last line of the last file. */
function* throughAll(
  call: ToolCall,
  commands: readonly SedCommand[],
  isQuiet: boolean,
  paths: readonly string[],
): Task<number> {
  const run = new SedRun(call, commands, isQuiet, call.stdout);
  const code = yield* eachInput(call, paths, (reader) => run.through(reader));
  yield* run.end();
  return run.exitCode ?? (code === 0 ? 0 : 2);
}

function* inPlace(
  call: ToolCall,
  commands: readonly SedCommand[],
  isQuiet: boolean,
  path: string,
  suffix: string,
): Task<void> {
  const { files } = call;
  const draft = `${path}.sed`;
  const reader = openReader(call, path);
  const writer = openWriter(call, draft, 'w');
  const run = new SedRun(call, commands, isQuiet, writer);
  try {
    yield* run.through(reader);
    yield* run.end();
  } finally {
    reader.close();
    writer.close();
  }
  files.chmod(draft, files.stat(path).mode);
  if (suffix !== '') files.rename(path, suffix.includes('*') ? suffix.replace('*', path) : path + suffix);
  files.rename(draft, path);
}

class SedRun {
  readonly #call: ToolCall;
  readonly #commands: readonly SedCommand[];
  readonly #isQuiet: boolean;
  readonly #output: Writer;
  /** The next line. It is read in advance, so that the last line can be detected. */
  #next: string | null = null;
  #reader: Reader | null = null;
  #number = 0;
  /** The pattern space and the hold space. */
  #space = '';
  #held = '';
  #isChanged = false;
  #appended: string[] = [];
  #isLast = false;
  exitCode: number | null = null;

  constructor(call: ToolCall, commands: readonly SedCommand[], isQuiet: boolean, output: Writer) {
    this.#call = call;
    this.#commands = commands;
    this.#isQuiet = isQuiet;
    this.#output = output;
  }

  /** Processes the lines of one file, except for its last one, which may be the last of all files. */
  *through(reader: Reader): Task<void> {
    this.#reader = reader;
    this.#next ??= yield* readLine(reader, this.#call.memory);
    while (this.exitCode === null) {
      const following = yield* readLine(reader, this.#call.memory);
      if (following === null) return;
      const line = this.#next ?? '';
      this.#next = following;
      yield* this.#cycle(line);
    }
  }

  /** Processes the last line. */
  *end(): Task<void> {
    const line = this.#next;
    this.#next = null;
    this.#isLast = true;
    if (line !== null && this.exitCode === null) yield* this.#cycle(line);
  }

  /** Reads the next line for `n` and `N`. Returns null if there is none. */
  *#advance(): Task<string | null> {
    const line = this.#next;
    if (line === null) return null;
    this.#next = this.#isLast || this.#reader === null ? null : yield* readLine(this.#reader, this.#call.memory);
    if (this.#next === null) this.#isLast = true;
    this.#number += 1;
    return line;
  }

  *#cycle(line: string): Task<void> {
    this.#number += 1;
    this.#space = line;
    this.#isChanged = false;
    for (let at = 0; at < this.#commands.length;) {
      const command = this.#commands[at] as SedCommand;
      if (!(yield* this.#isMeant(command))) {
        at = command.name === '{' ? command.end : at + 1;
        continue;
      }
      const next = yield* this.#carryOut(command);
      if (next === 'over') return yield* this.#tellAppended();
      at = next === 'next' ? at + 1 : next;
      if (next !== 'next') yield breath;
    }
    if (!this.#isQuiet) yield* this.#print(this.#space);
    yield* this.#tellAppended();
  }

  /**
   * Executes one command. Returns the index of the next one, `next` for the following one, or `over` if the line is
   * finished and must not be printed.
   */
  *#carryOut(command: SedCommand): Task<'next' | 'over' | number> {
    const { name, text, substitution } = command;
    switch (name) {
      case 's':
        if (substitution !== null) yield* this.#substitute(substitution);
        return 'next';
      case 'd':
        return 'over';
      case 'D':
        return yield* this.#deleteFirstLine();
      case 'n':
      case 'N':
        return yield* this.#takeNext(name);
      case 'q':
      case 'Q':
        this.exitCode = Number(text);
        if (name === 'q' && !this.#isQuiet) yield* this.#print(this.#space);
        return 'over';
      case 'b':
        return this.#labelled(text);
      case 't':
      case 'T': {
        const isMeant = this.#isChanged === (name === 't');
        this.#isChanged = false;
        return isMeant ? this.#labelled(text) : 'next';
      }
      case 'c':
        if (command.to === null || !command.range.isOpen) yield* this.#print(text);
        return 'over';
      case 'a':
        this.#appended.push(`${text}\n`);
        return 'next';
      case 'r':
        this.#appended.push(yield* this.#contentOf(text));
        return 'next';
      case 'w':
        yield* this.#append(text, this.#space);
        return 'next';
      case 'y':
        this.#space = transliterated(this.#space, text);
        return 'next';
      default: {
        const shown = this.#shown(name, text);
        if (shown === null) this.#exchange(name);
        else yield* this.#print(shown);
        return 'next';
      }
    }
  }

  #print(text: string): Task<void> {
    return this.#output.write(`${text}\n`);
  }

  /** Returns the output of commands that only print. Returns null for other commands. */
  #shown(name: string, text: string): string | null {
    if (name === 'i') return text;
    if (name === 'p') return this.#space;
    if (name === 'P') return this.#space.split('\n', 1)[0] ?? '';
    if (name === '=') return String(this.#number);
    return name === 'l' ? `${JSON.stringify(this.#space).slice(1, -1)}$` : null;
  }

  /** Deletes the first line of the pattern space. If text remains, the script begins again without reading a line. */
  *#deleteFirstLine(): Task<'over' | number> {
    const end = this.#space.indexOf('\n');
    if (end < 0) return 'over';
    this.#space = this.#space.slice(end + 1);
    yield* this.#tellAppended();
    return 0;
  }

  *#takeNext(name: 'n' | 'N'): Task<'next' | 'over'> {
    const isLast = this.#next === null;
    if ((name === 'n' || isLast) && !this.#isQuiet) yield* this.#print(this.#space);
    const next = yield* this.#advance();
    if (next === null) {
      this.exitCode ??= 0;
      return 'over';
    }
    this.#space = name === 'n' ? next : `${this.#space}\n${next}`;
    return 'next';
  }

  /** Executes `g`, `G`, `h`, `H` and `x`, which copy text between the pattern space and the hold space. */
  #exchange(name: string): void {
    const space = this.#space;
    const held = this.#held;
    if (name === 'h' || name === 'x') this.#held = space;
    if (name === 'H') this.#held = `${held}\n${space}`;
    if (name === 'g' || name === 'x') this.#space = held;
    if (name === 'G') this.#space = `${space}\n${held}`;
    if (this.#held.length + this.#space.length > wordCharactersMax) throw new Error('out of memory');
  }

  *#tellAppended(): Task<void> {
    for (const text of this.#appended) yield* this.#output.write(text);
    this.#appended = [];
  }

  *#contentOf(path: string): Task<string> {
    const reader = attempt(() => openReader(this.#call, path));
    if (reader === undefined) return '';
    const text = yield* readText(reader, this.#call.memory);
    reader.close();
    return text;
  }

  *#append(path: string, line: string): Task<void> {
    const writer = openWriter(this.#call, path, 'a');
    yield* writer.write(`${line}\n`);
    writer.close();
  }

  /** Returns the index of a label, or of the end of the script. */
  #labelled(label: string): number {
    const at = this.#commands.findIndex(({ name, text }) => name === ':' && text === label);
    if (label !== '' && at < 0) throw new UsageError(`can't find label for jump to '${label}'`);
    return label === '' ? this.#commands.length : at;
  }

  *#isMeant(command: SedCommand): Task<boolean> {
    const { from, to, range, isNegated } = command;
    if (command.name === ':') return false;
    if (from === null) return !isNegated;
    if (to === null) return (yield* this.#holds(from)) !== isNegated;
    if (range.isOpen) {
      const ends = range.last > 0 ? this.#number >= range.last : yield* this.#holds(to);
      if (ends) range.isOpen = false;
      // If the last line of a range comes before its first line, the range consists only of the first line.
      return (range.last === 0 || this.#number <= range.last) !== isNegated;
    }
    if (!(yield* this.#holds(from))) return isNegated;
    range.last = to.type === 'line' ? to.number : to.type === 'more' ? this.#number + to.lines : 0;
    range.isOpen = range.last === 0 || range.last > this.#number;
    return !isNegated;
  }

  *#holds(address: Address): Task<boolean> {
    switch (address.type) {
      case 'line':
        return address.number === this.#number;
      case 'last':
        return this.#isLast && this.#next === null;
      case 'step':
        return address.step === 0
          ? this.#number === address.first
          : this.#number >= address.first && (this.#number - address.first) % address.step === 0;
      case 'more':
        return false;
      case 'match':
        return (yield* address.expression.find(this.#space)) !== null;
    }
  }

  *#substitute({ expression, replacement, isGlobal, number, isPrinted, file }: Substitution): Task<void> {
    let count = 0;
    let hasMatched = false;
    const show = (groups: readonly string[]): string => {
      count += 1;
      const isWanted = number === 0 || (isGlobal ? count >= number : count === number);
      hasMatched ||= isWanted;
      return isWanted ? filled(replacement, groups) : (groups[0] ?? '');
    };
    const changed = yield* expression.replace(this.#space, show, isGlobal || number > 0);
    if (!hasMatched) return;
    this.#space = changed;
    this.#isChanged = true;
    if (isPrinted) yield* this.#print(changed);
    if (file !== null) yield* this.#append(file, changed);
  }
}

/**
 * Inserts a match and its groups into a replacement. `\U`, `\L`, `\u` and `\l` change the case of the following text.
 */
function filled(replacement: string, groups: readonly string[]): string {
  let text = '';
  let whole: 'U' | 'L' | 'E' = 'E';
  let next: 'u' | 'l' | '' = '';
  const put = (piece: string): void => {
    if (piece === '') return;
    const cased = whole === 'U' ? piece.toUpperCase() : whole === 'L' ? piece.toLowerCase() : piece;
    const [first = ''] = cased;
    text +=
      next === '' ? cased : (next === 'u' ? first.toUpperCase() : first.toLowerCase()) + cased.slice(first.length);
    next = '';
  };
  for (const [, escaped, plain = ''] of replacement.matchAll(/\\([\s\S])|([\s\S])/g)) {
    if (escaped === undefined) put(plain === '&' ? (groups[0] ?? '') : plain);
    else if (/\d/.test(escaped)) put(groups[Number(escaped)] ?? '');
    else if (escaped === 'U' || escaped === 'L' || escaped === 'E') whole = escaped;
    else if (escaped === 'u' || escaped === 'l') next = escaped;
    else put({ n: '\n', t: '\t', r: '\r' }[escaped] ?? escaped);
  }
  return text;
}

function transliterated(text: string, sets: string): string {
  const half = sets.length / 2;
  return [...text]
    .map((character) => {
      const at = sets.slice(0, half).indexOf(character);
      return at < 0 ? character : sets.charAt(half + at);
    })
    .join('');
}

export const sedTools: Readonly<Record<string, Tool>> = { sed };
