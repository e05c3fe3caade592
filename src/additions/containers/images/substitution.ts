/**
 * Reads words of a Dockerfile, with variables such as `$NAME`, `${NAME:-other}` and `${NAME%.*}`, quotes, and escaped
 * characters. Models moby/buildkit frontend/dockerfile/shell.
 */

export type Lookup = (name: string) => string | undefined;

/** An instruction is invalid or not modelled. Its reader adds the line. */
export class InstructionError extends Error {}

/** Replaces the variables of a string, and removes its quotes. Without `lookup`, a `$` stands for itself. */
export function wordOf(text: string, lookup: Lookup | null, escape = '\\'): string {
  return new WordReader(text, lookup, escape, true).until('', false);
}

/** Does the same, and splits the result at the spaces that are not protected. */
export function wordsOf(text: string, lookup: Lookup | null, escape = '\\'): readonly string[] {
  return new WordReader(text, lookup, escape, true).words();
}

/** Replaces the variables of a here-document, in which quotes have no meaning. */
export function expanded(text: string, lookup: Lookup): string {
  return new WordReader(text, lookup, '\\', false).until('', false);
}

const variableName = /^(?:\p{Nd}+|[@*#?$!-]|[\p{L}\p{Nd}_]*)/u;
const modifier = /^(?:\}|:?[-+?]|##?|%%?|\/\/?)/;

class WordReader {
  readonly #text: string;
  readonly #lookup: Lookup | null;
  readonly #escape: string;
  readonly #hasQuotes: boolean;
  #at = 0;

  constructor(text: string, lookup: Lookup | null, escape: string, hasQuotes: boolean) {
    this.#text = text;
    this.#lookup = lookup;
    this.#escape = escape;
    this.#hasQuotes = hasQuotes;
  }

  words(): readonly string[] {
    const words = [''];
    while (this.#next !== '') {
      const isProtected = ["'", '"', this.#escape].includes(this.#next);
      const part = this.#part(false);
      const [first = '', ...rest] = isProtected ? [part] : part.split(/\s/);
      words.push(`${words.pop()}${first}`, ...rest);
    }
    return words.filter((word) => word !== '');
  }

  /** Returns the text before `end`, and passes it. With `keepsEscapes`, escaped characters stay so, as in a pattern. */
  until(end: string, keepsEscapes: boolean): string {
    let result = '';
    while (this.#next !== end) {
      if (this.#next === '') throw new InstructionError(`${this.#text} lacks a closing ${end}`);
      result += this.#part(keepsEscapes);
    }
    this.#take();
    return result;
  }

  /** Empty at the end. */
  get #next(): string {
    return this.#text.charAt(this.#at);
  }

  #take(): string {
    this.#at += 1;
    return this.#text.charAt(this.#at - 1);
  }

  #match(form: RegExp): string {
    const [found = ''] = form.exec(this.#text.slice(this.#at)) ?? [];
    this.#at += found.length;
    return found;
  }

  #part(keepsEscapes: boolean): string {
    const char = this.#take();
    if (char === '$') return this.#variable();
    if (this.#hasQuotes && (char === "'" || char === '"')) return this.#quoted(char, keepsEscapes);
    if (char !== this.#escape) return char;
    return `${keepsEscapes ? char : ''}${this.#next === '' ? '' : this.#take()}`;
  }

  /** Single quotes protect all characters, double quotes all but variables and escaped signs. */
  #quoted(quote: string, keepsEscapes: boolean): string {
    let result = '';
    for (let char = this.#take(); char !== quote; char = this.#take()) {
      if (char === '') throw new InstructionError(`${this.#text} lacks a closing ${quote}`);
      const isEscape = quote === '"' && char === this.#escape && ['"', '$', char].includes(this.#next);
      if (isEscape) result += `${keepsEscapes ? char : ''}${this.#take()}`;
      else result += quote === '"' && char === '$' ? this.#variable() : char;
    }
    return result;
  }

  /** Reads what follows a `$`. Without a name, that stands for itself. */
  #variable(): string {
    if (this.#lookup === null) return '$';
    const start = this.#at - 1;
    const hasBraces = this.#match(/^\{/) !== '';
    const name = this.#match(variableName);
    const value = this.#lookup(name);
    if (!hasBraces) return name === '' ? '$' : (value ?? '');
    const operator = name === '' ? '' : this.#match(modifier);
    if (operator !== '') return operator === '}' ? (value ?? '') : this.#modified(name, value, operator);
    const form = 'expected a form such as ${NAME}, ${NAME:-other} or ${NAME#start}';
    throw new InstructionError(`${this.#text.slice(start).replace(/(?<=\}).*/s, '')} is not supported: ${form}`);
  }

  #modified(name: string, value: string | undefined, operator: string): string {
    const sign = operator.replace(':', '').charAt(0);
    const isPattern = '#%/'.includes(sign);
    const word = this.until(sign === '/' ? '/' : '}', isPattern);
    if (isPattern) return withoutPattern(value ?? '', operator, word, sign === '/' ? this.until('}', true) : '');
    const isSet = value !== undefined && (value !== '' || !operator.startsWith(':'));
    if (sign === '+') return isSet ? word : '';
    if (isSet) return value;
    if (sign === '-') return word;
    throw new InstructionError(`${name}: ${word || 'it needs a value: set it with ARG, ENV or --build-arg'}`);
  }
}

/** Removes the shortest or longest match at the start or the end, or replaces the first match or all. */
function withoutPattern(value: string, operator: string, glob: string, other: string): string {
  const longest = patternOf(glob, '.*');
  switch (operator) {
    case '#':
      return value.replace(new RegExp(`^${patternOf(glob, '.*?')}`, 'su'), '');
    case '##':
      return value.replace(new RegExp(`^${longest}`, 'su'), '');
    // The longer the text before a match, the shorter is the match.
    case '%':
      return new RegExp(`^(.*)${longest}$`, 'su').exec(value)?.[1] ?? value;
    case '%%':
      return new RegExp(`^(.*?)${longest}$`, 'su').exec(value)?.[1] ?? value;
    case '/':
      return value.replace(new RegExp(longest, 'su'), () => other);
    default: {
      // Go skips an empty match that directly follows another match.
      let end = -1;
      return value.replace(new RegExp(longest, 'gsu'), (found, at: number) => {
        const isSkipped = found === '' && at === end;
        end = at + found.length;
        return isSkipped ? '' : other;
      });
    }
  }
}

/** `*` stands for any text, `?` for any character, and a backslash protects these signs. */
function patternOf(glob: string, anyText: string): string {
  return glob.replaceAll(/\\([*?\\}/])|./gsu, (sign: string, escaped?: string) => {
    if (sign === '\\') throw new InstructionError(`in the pattern ${glob}, a backslash can only precede * ? } / or \\`);
    if (sign === '*') return anyText;
    if (sign === '?') return '.';
    return (escaped ?? sign).replace(/[.*+?^${}()|[\]\\]/, '\\$&');
  });
}
