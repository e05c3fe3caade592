/**
 * Extracts from an SQL statement what traces and the triggers of fault plans need: its shape, which is its text without
 * comments and string values, and a name such as `UPDATE accounts`. It also redacts passwords.
 */
import { redacted } from '../../../../kubernetes/api/redaction.ts';

const commentOrString = /--.*|\/\*[^]*?\*\/|"[^"]*"|\b[eE]'((?:[^'\\]|\\[^]|'')*)'|'((?:[^']|'')*)'/g;
const table = String.raw`(?:ONLY )?((?:[\p{L}_]|${redacted})(?:[\p{L}\d_.]|${redacted})*)`;
const writes = new RegExp(String.raw`(?<!FOR |KEY |DO )\b(INSERT INTO|UPDATE|DELETE FROM|MERGE INTO) ${table}`, 'iu');
const reads = new RegExp(String.raw`\bFROM ${table}`, 'iu');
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

/** Returns the command and the table of a shape, such as `COMMIT`, `UPDATE accounts` or `SELECT FROM accounts`. */
export function nameOfShape(shape: string): string {
  const text = shape.replaceAll('"', '');
  const command = /[a-z]+/i.exec(text)?.[0].toUpperCase() ?? '';
  const [, write, written] = (/^(?:INSERT|UPDATE|DELETE|MERGE|WITH)$/.test(command) && writes.exec(text)) || [];
  if (write !== undefined) return `${write.toUpperCase()} ${written}`;
  if (command !== 'SELECT' && command !== 'WITH') return command;
  const [, source] = reads.exec(text) ?? [];
  return source === undefined
    ? `SELECT ${/^SELECT ([\w.]+)\(/i.exec(text)?.[1] ?? ''}`.trim()
    : `SELECT FROM ${source}`;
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
