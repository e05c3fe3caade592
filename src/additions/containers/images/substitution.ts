/**
 * Reads words of a Dockerfile, with variables such as `$NAME`, `${NAME:-other}` and `${NAME%.*}`, quotes, and escaped
 * characters. Models moby/buildkit frontend/dockerfile/shell.
 */

export type Lookup = (name: string) => string | undefined;
/** Gets what is wrong with a variable. */
export type Report = (problem: string) => void;

export interface SubstitutionContext {
  readonly lookup: Lookup;
  readonly report: Report;
  /** The sign that protects the next character. */
  readonly escape: string;
}

const plain = /^\$([A-Za-z_]\w*|\d+|[@*#?$!-])/;
const start = /^\$\{([A-Za-z_]\w*|\d+)(\}|:?[-+?]|##?|%%?|\/\/?)/;

/** Reads a string part by part. */
export class WordReader {
  readonly #text: string;
  readonly #context: SubstitutionContext;
  #at = 0;

  constructor(text: string, context: SubstitutionContext) {
    this.#text = text;
    this.#context = context;
  }

  /** The next character. Empty at the end. */
  get next(): string {
    return this.#text.charAt(this.#at);
  }

  /** Returns the next character as it is. */
  take(): string {
    this.#at += 1;
    return this.#text.charAt(this.#at - 1);
  }

  /** Returns what the next part stands for. With `keepsEscapes`, escaped characters stay escaped, as in a pattern. */
  part(keepsEscapes = false): string {
    const { escape } = this.#context;
    if (this.next === '$') return this.variable();
    if (this.next === "'" || this.next === '"') return this.#quoted(keepsEscapes);
    if (this.next !== escape) return this.take();
    this.take();
    return `${keepsEscapes ? escape : ''}${this.take()}`;
  }

  /** Returns the value of the variable that begins here. A `$` without a name stands for itself. */
  variable(): string {
    const rest = this.#text.slice(this.#at);
    const { lookup } = this.#context;
    const [simple, known = ''] = plain.exec(rest) ?? [];
    if (simple !== undefined) {
      this.#at += simple.length;
      return lookup(known) ?? '';
    }
    if (!rest.startsWith('${')) return this.take();
    const [head, name = '', operator = ''] = start.exec(rest) ?? [];
    this.#at += head?.length ?? 0;
    if (operator === '}') return lookup(name) ?? '';
    const value = head === undefined ? null : this.#changed(name, operator);
    if (value !== null) return value;
    this.#at = this.#text.length;
    const form = 'expected a form such as ${NAME}, ${NAME:-other} or ${NAME#start}';
    this.#context.report(`${rest.split('}')[0]}} is not supported: ${form}`);
    return '';
  }

  /** Single quotes protect all characters, double quotes all but variables and escaped signs. */
  #quoted(keepsEscapes: boolean): string {
    const { escape } = this.#context;
    const quote = this.take();
    let result = '';
    while (this.next !== quote && this.next !== '') {
      const isEscaped =
        quote === '"' && this.next === escape && ['"', '$', escape].includes(this.#text.charAt(this.#at + 1));
      if (isEscaped) result += this.part(keepsEscapes);
      else result += quote === '"' && this.next === '$' ? this.variable() : this.take();
    }
    this.take();
    return result;
  }

  /** Returns the text before `end`, and passes it. Null if there is no such end. */
  #until(end: string, keepsEscapes: boolean): string | null {
    let result = '';
    while (this.next !== end) {
      if (this.next === '') return null;
      result += this.part(keepsEscapes);
    }
    this.take();
    return result;
  }

  /** Reads the rest of a variable after its operator. Returns null if it has no end. */
  #changed(name: string, operator: string): string | null {
    const { lookup, report } = this.#context;
    const sign = operator.replace(':', '').charAt(0);
    const isPattern = '#%/'.includes(sign);
    const word = this.#until(sign === '/' ? '/' : '}', isPattern);
    const other = sign === '/' ? this.#until('}', false) : '';
    if (word === null || other === null) return null;
    const value = lookup(name);
    if (isPattern) return withoutPattern(value ?? '', operator, word, other);
    const isSet = value !== undefined && (value !== '' || !operator.startsWith(':'));
    if (sign === '+') return isSet ? word : '';
    if (isSet) return value;
    if (sign === '-') return word;
    report(`${name}: ${word === '' ? 'it needs a value: set it with ARG, ENV or --build-arg' : word}`);
    return '';
  }
}

/** Replaces the variables of a string, and changes nothing else. */
export function expanded(text: string, lookup: Lookup, report: Report): string {
  const reader = new WordReader(text, { lookup, report, escape: '\\' });
  let result = '';
  while (reader.next !== '') {
    const char = reader.next === '$' ? reader.variable() : reader.take();
    result += char === '\\' && reader.next === '$' ? reader.take() : char;
  }
  return result;
}

/** Removes the shortest or longest match at the start or the end, or replaces the first match or all. */
function withoutPattern(value: string, operator: string, glob: string, other: string): string {
  const longest = patternOf(glob, '.*');
  switch (operator) {
    case '#':
      return value.replace(new RegExp(`^${patternOf(glob, '.*?')}`, 's'), '');
    case '##':
      return value.replace(new RegExp(`^${longest}`, 's'), '');
    // The longer the text before a match, the shorter is the match.
    case '%':
      return new RegExp(`^(.*)${longest}$`, 's').exec(value)?.[1] ?? value;
    case '%%':
      return new RegExp(`^(.*?)${longest}$`, 's').exec(value)?.[1] ?? value;
    default: {
      const pattern = new RegExp(longest, operator === '//' ? 'gs' : 's');
      return value.replace(pattern, (found) => (found === '' ? '' : other));
    }
  }
}

/** `*` stands for any text, `?` for any character, and a backslash protects the next character. */
function patternOf(glob: string, anyText: string): string {
  return glob.replaceAll(/\\(.)|[\s\S]/g, (sign: string, escaped?: string) => {
    if (escaped === undefined && sign === '*') return anyText;
    if (escaped === undefined && sign === '?') return '.';
    return (escaped ?? sign).replace(/[.*+?^${}()|[\]\\/-]/, '\\$&');
  });
}
