/**
 * Parses scripts in the POSIX shell command language, with the extensions of bash if the script is for bash. Models
 * POSIX.1-2017 2.10, without aliases and job control.
 */
import { readCondition } from './condition-reader.ts';
import { scriptDepthMax } from './limits.ts';
import {
  type Assignment,
  type Command,
  type Item,
  type Pipeline,
  type Redirect,
  type Script,
  ShellSyntaxError,
  type Word,
} from './syntax.ts';
import { type Cursor, innerCursor, isMetacharacter, readIndex, readQuoted, readSum, readWord } from './words.ts';

const endings = new Set(['then', 'else', 'elif', 'fi', 'do', 'done', 'esac', '}']);

/** Commands that accept arrays as arguments. */
const declarations = new Set(['declare', 'typeset', 'local', 'export', 'readonly']);

function plainText(word: Word | undefined): string {
  const [part] = word ?? [];
  return word?.length === 1 && part?.type === 'text' ? part.text : '';
}

interface HereDocument {
  readonly end: string;
  readonly isPlain: boolean;
  readonly stripsTabs: boolean;
  target: Word;
}

export class Parser {
  readonly #cursor: Cursor;
  readonly #depth: number;
  /** The here-documents whose text begins after the current line. All parsers of a string share them. */
  readonly #documents: HereDocument[];

  constructor(cursor: Cursor, depth: number, documents: HereDocument[] = []) {
    if (depth > scriptDepthMax) throw new ShellSyntaxError('nested too deeply');
    this.#cursor = cursor;
    this.#depth = depth;
    this.#documents = documents;
  }

  /** `onLine` gets the commands so far, each time they end with their line. */
  script(onLine?: (items: Script) => void): Script {
    const items: Item[] = [];
    for (;;) {
      if (this.#skipLines()) onLine?.(items);
      if (this.#atEnd() || this.#peek(')') || this.#peek(';;') || endings.has(this.#peekWord())) return items;
      items.push(this.#item());
    }
  }

  expectEnd(): void {
    if (!this.#atEnd())
      throw new ShellSyntaxError(`unexpected "${this.#peekWord() || this.#cursor.text.charAt(this.#cursor.at)}"`);
  }

  #item(): Item {
    const pipelines: Item['pipelines'][number][] = [{ operator: '', pipeline: this.#pipeline() }];
    for (;;) {
      this.#skipBlanks();
      const operator = this.#peek('&&') ? '&&' : this.#peek('||') ? '||' : null;
      if (operator === null) break;
      this.#cursor.at += 2;
      this.#skipLines();
      pipelines.push({ operator, pipeline: this.#pipeline() });
    }
    const isBackground = this.#peek('&');
    if (isBackground || (this.#peek(';') && !this.#peek(';;'))) this.#cursor.at += 1;
    return { pipelines, isBackground };
  }

  #pipeline(): Pipeline {
    const isNegated = this.#peekWord() === '!';
    if (isNegated) this.#takeWord('!');
    const commands = [this.#command()];
    for (this.#skipBlanks(); this.#peek('|') && !this.#peek('||'); this.#skipBlanks()) {
      this.#cursor.at += 1;
      this.#skipLines();
      commands.push(this.#command());
    }
    return { isNegated, commands };
  }

  #command(): Command {
    this.#skipBlanks();
    if (this.#cursor.isBash && this.#peek('((')) {
      return { type: 'sum', sum: readSum(this.#cursor, this.#readNested), redirects: this.#redirects() };
    }
    if (this.#peek('(')) return this.#subshell();
    switch (this.#peekWord()) {
      case '{':
        return this.#group();
      case 'if':
        return this.#if();
      case 'while':
      case 'until':
        return this.#while();
      case 'for':
        return this.#for();
      case 'case':
        return this.#case();
      case '[[':
        if (this.#cursor.isDash) return this.#simple();
        this.#takeWord('[[');
        return {
          type: 'condition',
          condition: readCondition(this.#cursor, this.#readNested),
          redirects: this.#redirects(),
        };
      default:
        return this.#function() ?? this.#simple();
    }
  }

  #subshell(): Command {
    this.#cursor.at += 1;
    const body = this.#inner();
    this.#take(')');
    return { type: 'group', body, redirects: this.#redirects(), isSubshell: true };
  }

  #group(): Command {
    this.#takeWord('{');
    const body = this.#inner();
    this.#takeWord('}');
    return { type: 'group', body, redirects: this.#redirects(), isSubshell: false };
  }

  #if(): Command {
    const branches: { condition: Script; body: Script }[] = [];
    let opening = 'if';
    do {
      this.#takeWord(opening);
      const condition = this.#inner();
      this.#takeWord('then');
      branches.push({ condition, body: this.#inner() });
      opening = 'elif';
    } while (this.#peekWord() === 'elif');
    let otherwise: Script | null = null;
    if (this.#peekWord() === 'else') {
      this.#takeWord('else');
      otherwise = this.#inner();
    }
    this.#takeWord('fi');
    return { type: 'if', branches, otherwise, redirects: this.#redirects() };
  }

  #while(): Command {
    const isUntil = this.#peekWord() === 'until';
    this.#takeWord(isUntil ? 'until' : 'while');
    const condition = this.#inner();
    const body = this.#loopBody();
    return { type: 'while', isUntil, condition, body, redirects: this.#redirects() };
  }

  #for(): Command {
    this.#takeWord('for');
    this.#skipBlanks();
    if (this.#cursor.isBash && this.#peek('((')) return this.#count();
    const name = this.#peekWord();
    if (!/^[A-Za-z_]\w*$/.test(name)) throw new ShellSyntaxError('bad for loop variable');
    this.#takeWord(name);
    this.#skipLines();
    let words: Word[] | null = null;
    if (this.#peekWord() === 'in') {
      this.#takeWord('in');
      words = [];
      for (let word = this.#word(); word.length > 0; word = this.#word()) words.push(word);
    }
    if (this.#peek(';')) this.#cursor.at += 1;
    this.#skipLines();
    const body = this.#loopBody();
    return { type: 'for', name, words, body, redirects: this.#redirects() };
  }

  #count(): Command {
    const start = this.#cursor.at + 2;
    readSum(this.#cursor, this.#readNested);
    const parts = this.#cursor.text.slice(start, this.#cursor.at - 2).split(';');
    if (parts.length !== 3) throw new ShellSyntaxError('expected two ";" in "for (("');
    const [first = [], condition = [], next = []] = parts.map((text) =>
      readQuoted(innerCursor(this.#cursor, text), null, this.#readNested),
    );
    this.#skipBlanks();
    if (this.#peek(';')) this.#cursor.at += 1;
    this.#skipLines();
    return { type: 'count', first, condition, next, body: this.#loopBody(), redirects: this.#redirects() };
  }

  #loopBody(): Script {
    this.#takeWord('do');
    const body = this.#inner();
    this.#takeWord('done');
    return body;
  }

  #case(): Command {
    this.#takeWord('case');
    const word = this.#word();
    this.#skipLines();
    this.#takeWord('in');
    const branches: { patterns: Word[]; body: Script }[] = [];
    for (this.#skipLines(); this.#peekWord() !== 'esac'; this.#skipLines()) {
      if (this.#peek('(')) this.#cursor.at += 1;
      const patterns = [this.#word()];
      for (this.#skipBlanks(); this.#peek('|'); this.#skipBlanks()) {
        this.#cursor.at += 1;
        patterns.push(this.#word());
      }
      this.#take(')');
      branches.push({ patterns, body: this.#nested(this.#cursor) });
      this.#skipLines();
      if (this.#peek(';;')) this.#cursor.at += 2;
      else if (this.#peekWord() !== 'esac') throw new ShellSyntaxError('expected ";;"');
    }
    this.#takeWord('esac');
    return { type: 'case', word, branches, redirects: this.#redirects() };
  }

  #function(): Command | null {
    const text = this.#cursor.text.slice(this.#cursor.at, this.#cursor.at + 200);
    const match =
      /^()([A-Za-z_][\w-]*)[ \t]*\([ \t]*\)/.exec(text) ??
      /^(function)[ \t]+([A-Za-z_][\w-]*)(?:[ \t]*\([ \t]*\))?(?=\s)/.exec(text);
    if (match === null || (this.#cursor.isDash && match[1] !== '')) return null;
    this.#cursor.at += match[0].length;
    this.#skipLines();
    return {
      type: 'function',
      name: match[2] ?? '',
      body: new Parser(this.#cursor, this.#depth + 1, this.#documents).#command(),
    };
  }

  #simple(): Command {
    const assignments: Assignment[] = [];
    const arrays: Assignment[] = [];
    const words: Word[] = [];
    const redirects: Redirect[] = [];
    const place = this.#cursor.placeOf(this.#cursor.at);
    for (;;) {
      this.#skipBlanks();
      const redirect = this.#redirect();
      if (redirect !== null) {
        redirects.push(redirect);
        continue;
      }
      const assignment = words.length === 0 ? this.#assignment() : null;
      if (assignment !== null) {
        assignments.push(assignment);
        continue;
      }
      const array = declarations.has(plainText(words[0])) ? this.#declaredArray() : null;
      if (array !== null) {
        arrays.push(array);
        words.push([{ type: 'text', text: array.name, isQuoted: true }]);
        continue;
      }
      const word = this.#word();
      if (word.length === 0) break;
      words.push(word);
    }
    if (this.#peek('(') || assignments.length + words.length + redirects.length === 0) {
      throw new ShellSyntaxError(
        this.#atEnd() ? 'unexpected end of file' : `unexpected "${this.#cursor.text.charAt(this.#cursor.at)}"`,
      );
    }
    return { type: 'simple', assignments, words, arrays, redirects, place };
  }

  #assignment(): Assignment | null {
    const { isBash, text, at } = this.#cursor;
    const start = text.slice(at, at + 200);
    const name = /^[A-Za-z_]\w*/.exec(start)?.[0] ?? '';
    const isElement = isBash && name !== '' && start.charAt(name.length) === '[';
    if (!isElement && !(isBash ? /^\w+\+?=/ : /^\w+=/).test(name === '' ? '' : start)) return null;
    this.#cursor.at += name.length;
    const index = isElement ? readIndex(this.#cursor, this.#readNested) : undefined;
    const isAddition = this.#peek('+=');
    if ((!isAddition && !this.#peek('=')) || typeof index === 'string') {
      // This is an ordinary word, such as `file[1].txt`.
      this.#cursor.at = at;
      return null;
    }
    this.#cursor.at += isAddition ? 2 : 1;
    const target = { name, ...(index === undefined ? {} : { index }), ...(isAddition ? { isAddition } : {}) };
    if (isBash && this.#peek('(')) return { ...target, value: [], elements: this.#elements() };
    return { ...target, value: isMetacharacter(text.charAt(this.#cursor.at)) ? [] : this.#word() };
  }

  /** Parses `NAME=(...)` after a command such as `declare`. */
  #declaredArray(): Assignment | null {
    const isArray = /^[A-Za-z_]\w*\+?=\(/.test(this.#cursor.text.slice(this.#cursor.at, this.#cursor.at + 200));
    return this.#cursor.isBash && isArray ? this.#assignment() : null;
  }

  /** Parses the elements of an array in parentheses. */
  #elements(): NonNullable<Assignment['elements']> {
    const elements: { index: Word | null; value: Word }[] = [];
    this.#take('(');
    for (this.#skipLines(); !this.#peek(')'); this.#skipLines()) {
      const isIndexed = /^\[[^\]]+\]=/.test(this.#cursor.text.slice(this.#cursor.at, this.#cursor.at + 200));
      const index = isIndexed ? readIndex(this.#cursor, this.#readNested) : null;
      if (isIndexed) this.#cursor.at += 1;
      const value = isMetacharacter(this.#cursor.text.charAt(this.#cursor.at)) ? [] : this.#word();
      if (value.length === 0 && !isIndexed) throw new ShellSyntaxError('expected ")"');
      elements.push({ index: typeof index === 'string' ? null : index, value });
    }
    this.#take(')');
    return elements;
  }

  #redirects(): readonly Redirect[] {
    const redirects: Redirect[] = [];
    for (;;) {
      this.#skipBlanks();
      const redirect = this.#redirect();
      if (redirect === null) return redirects;
      redirects.push(redirect);
    }
  }

  #redirect(): Redirect | null {
    const match = /^(\d?)(<<<|<<-?|>>|>&|<&|<>|>\||&>>?|<|>)/.exec(
      this.#cursor.text.slice(this.#cursor.at, this.#cursor.at + 5),
    );
    if (match === null || (this.#cursor.isDash && match[0].includes('&>'))) return null;
    this.#cursor.at += match[0].length;
    const [, number = '', sign = ''] = match;
    const descriptor = number === '' ? (sign.startsWith('<') ? 0 : 1) : Number(number);
    if (sign === '<<<') return this.#line(descriptor);
    if (sign.startsWith('<<')) return this.#document(descriptor, sign === '<<-');
    const target = this.#word();
    if (target.length === 0) throw new ShellSyntaxError('expected a file name');
    // Redirects standard output and standard error to one file. The descriptor 12 stands for both.
    if (sign.startsWith('&>')) return { descriptor: bothOutputs, operator: sign === '&>' ? '>' : '>>', target };
    const operator = sign === '>|' ? '>' : (sign as Redirect['operator']);
    return { descriptor, operator, target };
  }

  /** Parses `<<< word`, which is one line of input. */
  #line(descriptor: number): Redirect {
    if (!this.#cursor.isBash) throw new ShellSyntaxError('unexpected redirection');
    const end = { type: 'text', text: '\n', isQuoted: true } as const;
    return { descriptor, operator: '<<', target: [...this.#word(), end] };
  }

  #document(descriptor: number, stripsTabs: boolean): Redirect {
    const word = this.#word();
    const isPlain = word.some((part) => part.type === 'text' && part.isQuoted);
    const end = word.map((part) => (part.type === 'text' ? part.text : '')).join('');
    const document = { end, isPlain, stripsTabs, target: [] as Word };
    this.#documents.push(document);
    return {
      descriptor,
      operator: '<<',
      get target() {
        return document.target;
      },
    };
  }

  #readDocuments(): void {
    for (const document of this.#documents.splice(0)) {
      const lines: string[] = [];
      for (;;) {
        if (this.#atEnd()) {
          this.#cursor.isCutOff = true;
          break;
        }
        const newline = this.#cursor.text.indexOf('\n', this.#cursor.at);
        const stop = newline < 0 ? this.#cursor.text.length : newline;
        const raw = this.#cursor.text.slice(this.#cursor.at, stop);
        this.#cursor.at = Math.min(stop + 1, this.#cursor.text.length);
        const line = document.stripsTabs ? raw.replace(/^\t+/, '') : raw;
        if (line === document.end) break;
        lines.push(`${line}\n`);
      }
      const text = lines.join('');
      document.target = document.isPlain
        ? [{ type: 'text', text, isQuoted: true }]
        : readQuoted(innerCursor(this.#cursor, text), null, this.#readNested);
    }
  }

  readonly #readNested = (cursor: Cursor): Script => this.#nested(cursor);

  #nested(cursor: Cursor): Script {
    return new Parser(cursor, this.#depth + 1, cursor === this.#cursor ? this.#documents : []).script();
  }

  #inner(): Script {
    const script = this.#nested(this.#cursor);
    if (script.length === 0 && !this.#atEnd()) this.expectEnd();
    return script;
  }

  #word(): Word {
    this.#skipBlanks();
    return readWord(this.#cursor, this.#readNested);
  }

  #atEnd(): boolean {
    return this.#cursor.at >= this.#cursor.text.length;
  }

  #peek(sign: string): boolean {
    return this.#cursor.text.startsWith(sign, this.#cursor.at);
  }

  /** Returns the next unquoted word without consuming it. Returns an empty string if there is none. */
  #peekWord(): string {
    this.#skipBlanks();
    return /^[^ \t\n;&|<>()$`"'\\]+/.exec(this.#cursor.text.slice(this.#cursor.at, this.#cursor.at + 64))?.[0] ?? '';
  }

  #takeWord(word: string): void {
    this.#skipLines();
    if (this.#peekWord() !== word) throw new ShellSyntaxError(`expected "${word}"`);
    this.#cursor.at += word.length;
  }

  #take(sign: string): void {
    this.#skipLines();
    if (!this.#peek(sign)) throw new ShellSyntaxError(`expected "${sign}"`);
    this.#cursor.at += sign.length;
  }

  #skipBlanks(): void {
    for (;;) {
      if (this.#peek(' ') || this.#peek('\t')) this.#cursor.at += 1;
      else if (this.#peek('\\\n')) this.#cursor.at += 2;
      else if (this.#peek('#')) {
        const newline = this.#cursor.text.indexOf('\n', this.#cursor.at);
        this.#cursor.at = newline < 0 ? this.#cursor.text.length : newline;
      } else return;
    }
  }

  /** Returns whether a line has ended. */
  #skipLines(): boolean {
    let hasEnded = false;
    for (this.#skipBlanks(); this.#peek('\n'); this.#skipBlanks()) {
      this.#cursor.at += 1;
      this.#readDocuments();
      hasEnded = true;
    }
    return hasEnded;
  }
}

/** The descriptor for redirecting standard output and standard error together. */
export const bothOutputs = 12;
