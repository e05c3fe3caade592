/** Parses the text of a script for the built-in shell, as a whole or as far as it is valid. */
import { Parser } from './parser.ts';
import { type Locate, type Script, ShellSyntaxError } from './syntax.ts';
import type { Cursor, Grammar } from './words.ts';

export const bashGrammar: Grammar = { isBash: true, isDash: false };
const busyBoxGrammar: Grammar = { isBash: false, isDash: false };

/** Parses a whole script. Throws ShellSyntaxError. */
export function parseScript(text: string, grammar = busyBoxGrammar): Script {
  const { script, failure } = parseValidLines(text, grammar, () => null);
  if (failure !== null) throw failure.error;
  return script;
}

/**
 * Parses the lines before the first syntax error, which a shell runs before it notices that. `origin` is the name of
 * the file, or else the place that the whole text belongs to.
 */
export function parseValidLines(
  text: string,
  grammar: Grammar,
  origin: string | Locate,
): { readonly script: Script; readonly failure: { readonly error: ShellSyntaxError; readonly place: Locate } | null } {
  const cursor = cursorOf(text, grammar, origin);
  const parser = new Parser(cursor, 0);
  let valid: { readonly items: Script; readonly length: number } = { items: [], length: 0 };
  try {
    const script = parser.script((items) => (valid = { items, length: items.length }));
    parser.expectEnd();
    return { script, failure: null };
  } catch (error) {
    if (!(error instanceof ShellSyntaxError)) throw error;
    return { script: valid.items.slice(0, valid.length), failure: { error, place: cursor.placeOf(cursor.at) } };
  }
}

/**
 * Parses the first lines of a script. Returns null if they end in the middle of a command. Throws ShellSyntaxError.
 */
export function parseLines(text: string, grammar: Grammar): Script | null {
  const cursor = cursorOf(text, grammar, () => null);
  const parser = new Parser(cursor, 0);
  try {
    const script = parser.script();
    parser.expectEnd();
    return cursor.isCutOff === true || text.endsWith('\\\n') ? null : script;
  } catch (error) {
    if (error instanceof ShellSyntaxError && (error.isCutOff || cursor.at >= text.length)) return null;
    throw error;
  }
}

function cursorOf(text: string, { isBash, isDash }: Grammar, origin: string | Locate): Cursor {
  const placeOf = (at: number): Locate =>
    typeof origin === 'string'
      ? () => ({ text: `${origin}, line ${text.slice(0, at).split('\n').length}`, hasCrlf: text.includes('\r\n') })
      : origin;
  return { text, isBash, isDash, placeOf, at: 0 };
}
