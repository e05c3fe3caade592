/**
 * Parses the syntax of nginx's configuration. A directive consists of words, and ends with a semicolon or with a block
 * in braces.
 */

export interface Directive {
  readonly name: string;
  readonly args: readonly string[];
  /** The directives in its block, or null if it ends with a semicolon. */
  readonly block: readonly Directive[] | null;
  /** The position for messages: `/etc/nginx/nginx.conf:12`. */
  readonly sourceLine: string;
}

/** The configuration is invalid, or it needs a missing feature that would change what is served. */
export class ConfigurationError extends Error {}

interface Token {
  readonly text: string;
  /** True for a brace or semicolon outside of quotes. */
  readonly isMark: boolean;
  readonly line: number;
}

const wordPattern =
  /(\s+|#[^\n]*)|"((?:\\[^]|[^"\\])*)"|'((?:\\[^]|[^'\\])*)'|([{};])|((?:\$\{\w+\}|\\[^]|[^\s;{}"'\\])(?:\$\{\w+\}|\\[^]|[^\s;{}\\])*)|([^])/gy;

function tokensOf(text: string, file: string): readonly Token[] {
  const tokens: Token[] = [];
  let line = 1;
  for (const [whole, blank, double, single, mark, word, other] of text.matchAll(wordPattern)) {
    if (other !== undefined) throw new ConfigurationError(`unexpected "${other}" in ${file}:${line}`);
    const quoted = double ?? single;
    if (blank === undefined)
      tokens.push({
        text: quoted === undefined ? (mark ?? word ?? '') : unquoted(quoted),
        isMark: mark !== undefined,
        line,
      });
    line += whole.split('\n').length - 1;
  }
  return tokens;
}

const escapes: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '"': '"', "'": "'", '\\': '\\' };

function unquoted(text: string): string {
  return text.replaceAll(/\\([^])/g, (found, letter: string) => escapes[letter] ?? found);
}

/** Parses a configuration file. Throws ConfigurationError. */
export function parseConfiguration(text: string, file: string): readonly Directive[] {
  const tokens = [...tokensOf(text, file)];
  const parseBlock = (isInner: boolean): readonly Directive[] => {
    const directives: Directive[] = [];
    for (;;) {
      const first = tokens.shift();
      if (first === undefined) {
        if (isInner) throw new ConfigurationError(`unexpected end of file, expecting "}" in ${file}`);
        return directives;
      }
      if (isMark(first, '}')) {
        if (!isInner) throw new ConfigurationError(`unexpected "}" in ${file}:${first.line}`);
        return directives;
      }
      directives.push(parseDirective(first));
    }
  };
  const parseDirective = (first: Token): Directive => {
    const sourceLine = `${file}:${first.line}`;
    const args: string[] = [];
    for (let token = tokens.shift(); token !== undefined; token = tokens.shift()) {
      if (isMark(token, ';')) return { name: first.text, args, block: null, sourceLine };
      if (isMark(token, '{')) return { name: first.text, args, block: parseBlock(true), sourceLine };
      if (isMark(token, '}')) break;
      args.push(token.text);
    }
    throw new ConfigurationError(`directive "${first.text}" is not terminated by ";" in ${sourceLine}`);
  };
  return parseBlock(false);
}

function isMark(token: Token, mark: string): boolean {
  return token.isMark && token.text === mark;
}
