/** Splits awk programs into tokens. */
import { UsageError } from '../../tool.ts';

export interface Token {
  readonly type: 'number' | 'text' | 'pattern' | 'name' | 'call' | 'word' | 'sign' | 'end';
  readonly text: string;
}

const words = new Set([
  'BEGIN',
  'END',
  'function',
  'func',
  'if',
  'else',
  'while',
  'for',
  'do',
  'break',
  'continue',
  'next',
  'exit',
  'return',
  'delete',
  'in',
  'getline',
  'print',
  'printf',
]);
const signs = [
  '**=',
  '&&',
  '||',
  '==',
  '!=',
  '<=',
  '>=',
  '>>',
  '++',
  '--',
  '+=',
  '-=',
  '*=',
  '/=',
  '%=',
  '^=',
  '**',
  '!~',
];
const piece =
  /(?:[ \t\r]|\\\r?\n|#[^\n]*)+|(\d+\.?\d*(?:[eE][+-]?\d+)?|\.\d+(?:[eE][+-]?\d+)?)|"((?:\\[^]|[^"\\\n])*)"|([A-Za-z_]\w*)(\(?)|([^])/y;
const escapes: Readonly<Record<string, string>> = {
  n: '\n',
  t: '\t',
  r: '\r',
  a: '\u0007',
  b: '\b',
  f: '\f',
  v: '\v',
  '\\': '\\',
  '"': '"',
  '/': '/',
};

/** Decodes the escape sequences of a string. Unknown ones remain for regular expressions. */
export function unescapedText(text: string): string {
  return text.replaceAll(/\\(?:([0-7]{1,3})|([^]))/g, (found, octal?: string, letter?: string) =>
    octal === undefined ? (escapes[letter ?? ''] ?? found) : String.fromCharCode(Number.parseInt(octal, 8)),
  );
}

/** Splits a program. Throws UsageError. */
export function tokensOf(source: string): readonly Token[] {
  const tokens: Token[] = [];
  const add = (type: Token['type'], text: string): void => void tokens.push({ type, text });
  for (let at = 0; at < source.length;) {
    piece.lastIndex = at;
    const [whole = '', number, text, name, parenthesis, other] = piece.exec(source) ?? [];
    at += Math.max(1, whole.length);
    if (number !== undefined) add('number', number);
    else if (text !== undefined) add('text', unescapedText(text));
    else if (name !== undefined) {
      const isCall = parenthesis === '(' && !words.has(name);
      add(words.has(name) ? 'word' : isCall ? 'call' : 'name', name);
      // The parenthesis is a separate token.
      if (parenthesis === '(') at -= 1;
    } else if (other === '/' && startsPattern(tokens.at(-1))) {
      const [found, inner = ''] = /^\/((?:\\.|\[(?:\\.|[^\]\\\n])*\]|[^/\\[\n])*)\//.exec(source.slice(at - 1)) ?? [];
      if (found === undefined) throw new UsageError('unterminated regular expression');
      add('pattern', inner.replaceAll('\\/', '/'));
      at += found.length - 1;
    } else if (other !== undefined) {
      const sign = signs.find((each) => source.startsWith(each, at - 1)) ?? other;
      if (!/^[-+*/%^!<>=~?:,;(){}[\]$|&\n]/.test(sign)) throw new UsageError(`syntax error at '${sign}'`);
      add('sign', sign);
      at += sign.length - 1;
    }
  }
  add('end', 'end of program');
  return tokens;
}

/** Returns whether a slash begins a regular expression. After a value it is a division. */
function startsPattern(last: Token | undefined): boolean {
  if (last === undefined) return true;
  if (last.type === 'sign') return ![')', ']', '++', '--', '$'].includes(last.text);
  return last.type === 'word';
}
