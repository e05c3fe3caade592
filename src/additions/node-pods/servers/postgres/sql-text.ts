/**
 * Extracts from an SQL statement what traces need: its shape, which is its text without comments and string values. It
 * also redacts passwords.
 */
import { redacted } from '../../../../kubernetes/api/redaction.ts';

const commentOrString = /--.*|\/\*[^]*?\*\/|"[^"]*"|\b[eE]'((?:[^'\\]|\\[^]|'')*)'|'((?:[^']|'')*)'/g;
/** Of a longer statement, a line has only the first columns of each result. */
const wholeLengthMax = 160;
const lengthMax = 400;

/** Returns a statement on one line, without comments, and with `'…'` in place of each of its strings. */
export function shapeOf(sql: string): { readonly text: string; readonly strings: readonly string[] } {
  const strings: string[] = [];
  const text = sql.replace(commentOrString, (found, escaped?: string, plain?: string) => {
    const string = escaped ?? plain;
    if (string === undefined) return found.startsWith('"') ? found : ' ';
    strings.push(string.replaceAll("''", "'"));
    return "'…'";
  });
  return { text: text.replace(/[\s\p{Cc}]+/gu, ' ').replace(/^ |[ ;]+$/g, ''), strings };
}

/** Shortens the statements of an ORM. Their tables, conditions and locking clauses come after the columns. */
export function abridgedShape(shape: string): string {
  if (shape.length <= wholeLengthMax) return shape;
  const text = shape.replace(/\b(SELECT [^,()]{1,80},) [^()]{40,}? (?=FROM )/gi, '$1 … ');
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax / 2)} … ${text.slice(-lengthMax / 2)}`;
}

export function mentionsPassword(text: string): boolean {
  return /passw(?:or)?d/i.test(text);
}

/** Returns a statement on one line. If it mentions a password, it ends before its first string. */
export function lineOf(sql: string): string {
  const line = sql.replace(/[\s\p{Cc}]+/gu, ' ');
  return mentionsPassword(line) ? line.replace(/(?:'|\$[\p{L}_\d]*\$).*/u, redacted) : line;
}

/** Redacts `PASSWORD '...'` in a statement, or in a log that quotes one. */
export function withoutPasswords(text: string): string {
  return text.replace(/(?<=\bpassword"?\s*=?\s*)E?'(?:[^'\\]|\\.|'')*'?/gi, redacted);
}
