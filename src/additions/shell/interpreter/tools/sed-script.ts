/** Parses the scripts of `sed` to commands. Models POSIX sed with the addresses and flags of GNU. */
import { Expression } from '../expression.ts';
import { expressionCharactersMax } from '../limits.ts';
import { UnsupportedError, UsageError } from '../tool.ts';
import { basicPattern, gnuPattern } from './grep.ts';
import { unescaped } from './text.ts';

export type Address =
  | { readonly type: 'line'; readonly number: number }
  | { readonly type: 'last' }
  | { readonly type: 'match'; readonly expression: Expression }
  | { readonly type: 'step'; readonly first: number; readonly step: number }
  /** A number of lines after the first address. */
  | { readonly type: 'more'; readonly lines: number };

export interface SedCommand {
  readonly name: string;
  readonly from: Address | null;
  readonly to: Address | null;
  readonly isNegated: boolean;
  /** The text of a, i and c, the label of b, t and `:`, the file of r and w, or the exit code of q. */
  readonly text: string;
  readonly substitution: Substitution | null;
  /** For `{`: the index after the matching `}`. */
  end: number;
  /** Whether the range has begun, and its last line if it is known. */
  readonly range: { isOpen: boolean; last: number };
}

export interface Substitution {
  readonly expression: Expression;
  readonly replacement: string;
  readonly isGlobal: boolean;
  /** The number of the match to replace. 0 means the first one. */
  readonly number: number;
  readonly isPrinted: boolean;
  readonly file: string | null;
}

export class SedParser {
  readonly #text: string;
  readonly #isExtended: boolean;
  #at = 0;

  constructor(text: string, isExtended: boolean) {
    if (text.length > expressionCharactersMax) throw new UsageError('script too long');
    this.#text = text;
    this.#isExtended = isExtended;
  }

  /**
   * Returns all commands in a flat list. Groups contain the index of their end. Throws UsageError or UnsupportedError.
   */
  commands(): readonly SedCommand[] {
    const commands: SedCommand[] = [];
    const open: SedCommand[] = [];
    for (;;) {
      this.#skip(/[\s;]*/y);
      if (this.#at >= this.#text.length) break;
      if (this.#takes('#')) {
        this.#skip(/[^\n]*/y);
        continue;
      }
      if (this.#takes('}')) {
        const group = open.pop();
        if (group === undefined) throw new UsageError('unexpected `}`');
        group.end = commands.length;
        continue;
      }
      const command = this.#command();
      commands.push(command);
      if (command.name === '{') open.push(command);
    }
    if (open.length > 0) throw new UsageError('unmatched `{`');
    return commands;
  }

  #command(): SedCommand {
    const from = this.#address();
    const to = from !== null && this.#takes(',') ? this.#address() : null;
    this.#skip(/\s*/y);
    const isNegated = this.#takes('!');
    this.#skip(/\s*/y);
    const name = this.#text.charAt(this.#at);
    this.#at += 1;
    const substitution = name === 's' ? this.#substitution() : null;
    const text = this.#textOf(name);
    return { name, from, to, isNegated, text, substitution, end: 0, range: { isOpen: false, last: 0 } };
  }

  #address(): Address | null {
    this.#skip(/\s*/y);
    const number = this.#skip(/\d+/y);
    if (number !== '') {
      const step = this.#skip(/~\d+/y);
      return step === ''
        ? { type: 'line', number: Number(number) }
        : { type: 'step', first: Number(number), step: Number(step.slice(1)) };
    }
    if (this.#takes('$')) return { type: 'last' };
    if (this.#takes('+')) return { type: 'more', lines: Number(this.#skip(/\d+/y)) };
    const isOwn = this.#takes('\\');
    const delimiter = this.#text.charAt(this.#at);
    if (!isOwn && delimiter !== '/') return null;
    this.#at += 1;
    const pattern = this.#until(delimiter);
    return { type: 'match', expression: this.#expression(pattern, this.#takes('I')) };
  }

  #substitution(): Substitution {
    const delimiter = this.#text.charAt(this.#at);
    this.#at += 1;
    const pattern = this.#until(delimiter);
    const replacement = this.#until(delimiter);
    const flags = this.#skip(/[gpiImMe\d]*/y);
    if (/[mMe]/.test(flags)) throw new UnsupportedError(`unknown flag in s/${pattern}/…/${flags}`);
    const file = this.#takes('w') ? this.#skip(/[^\n]*/y).trim() : null;
    return {
      expression: this.#expression(pattern, /[iI]/.test(flags)),
      replacement,
      isGlobal: flags.includes('g'),
      number: Number(/\d+/.exec(flags)?.[0] ?? 0),
      isPrinted: flags.includes('p'),
      file,
    };
  }

  #textOf(name: string): string {
    switch (name) {
      case 's':
      case '{':
        return '';
      case 'a':
      case 'i':
      case 'c':
        return unescaped(
          this.#skip(/\s*(?:\\\n)?(?:\\\n|\\[^\n]|[^\\\n])*/y)
            .replace(/^[ \t]*(?:\\\n)?\s*\\?/, '')
            .replaceAll('\\\n', '\n'),
        );
      case 'y':
        return this.#transliteration();
      case 'b':
      case 't':
      case 'T':
      case ':':
        return this.#skip(/[^\n;}]*/y).trim();
      case 'r':
      case 'w':
        return this.#skip(/[^\n]*/y).trim();
      case 'q':
      case 'Q':
        return this.#skip(/\s*\d*/y).trim();
      default:
        if (name !== '' && 'dDpPnNgGhHx=l'.includes(name)) return '';
        throw new UnsupportedError(`unknown command: ${JSON.stringify(name)}`);
    }
  }

  /** Parses the command `y`. Returns both sets of characters in one text; they have the same length. */
  #transliteration(): string {
    const delimiter = this.#text.charAt(this.#at);
    this.#at += 1;
    const from = unescaped(this.#until(delimiter));
    const to = unescaped(this.#until(delimiter));
    if (from.length !== to.length) throw new UsageError('strings for `y` command are different lengths');
    return from + to;
  }

  #expression(pattern: string, ignoresCase: boolean): Expression {
    return new Expression(gnuPattern(this.#isExtended ? pattern : basicPattern(pattern)), ignoresCase);
  }

  /** Reads up to the delimiter. A delimiter after a backslash or in brackets is a part of the text. */
  #until(delimiter: string): string {
    let text = '';
    let isInBrackets = false;
    for (; this.#at < this.#text.length; this.#at += 1) {
      const character = this.#text.charAt(this.#at);
      if (character === '\\') {
        this.#at += 1;
        const next = this.#text.charAt(this.#at);
        text += next === delimiter && !/[()|+?{}]/.test(next) ? next : `\\${next}`;
        continue;
      }
      if (character === delimiter && !isInBrackets) {
        this.#at += 1;
        return text;
      }
      if (character === '[') isInBrackets = delimiter === '/' && this.#text.indexOf(']', this.#at + 2) > 0;
      else if (character === ']') isInBrackets = false;
      text += character;
    }
    throw new UsageError(`unterminated address or command: expected ${delimiter}`);
  }

  #takes(character: string): boolean {
    if (this.#text.charAt(this.#at) !== character) return false;
    this.#at += 1;
    return true;
  }

  #skip(form: RegExp): string {
    form.lastIndex = this.#at;
    const found = form.exec(this.#text)?.[0] ?? '';
    this.#at += found.length;
    return found;
  }
}
