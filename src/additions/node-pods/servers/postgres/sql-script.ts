/** Splits a file of SQL into what psql would send one by one, and a query into its statements. */
import { ServerError } from '../errors.ts';

export type ScriptStep =
  /** `rows` is the data of `COPY ... FROM stdin`. */
  | { readonly type: 'statement'; readonly sql: string; readonly rows: string }
  | { readonly type: 'connect'; readonly database: string; readonly user: string | null };

const token = new RegExp(
  [
    /--.*/,
    /\/\*/,
    /[eE]'(?:[^'\\]+|\\[^]|'')*(?:'|\\?$)/,
    /'[^']*'?/,
    /"[^"]*"?/,
    /(\$(?:[\p{L}_][\p{L}\d_]*)?\$)[^]*?(?:\1|$)/u,
    /[\p{L}_][\p{L}\d_$]*/u,
    /\\.*/,
    /\s+|[^]/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'uy',
);
const blank = /^(?:\s|--|\/\*)/;
/** The commands of psql that have no effect on the database. pg_dump writes the first two. */
const harmlessCommand = /^\\(?:restrict|unrestrict|echo|timing|set ON_ERROR_STOP (?:on|1|true))\b/;

/** Throws ServerError for a command that only psql can run. */
export function* stepsOf(script: string): Generator<ScriptStep> {
  let sql = '';
  let words: string[] = [];
  let depth = 0;
  for (let at = 0; at < script.length;) {
    const text = tokenAt(script, at);
    at += text.length;
    if (text.startsWith('\\')) yield* commandOf(text);
    else if (text !== ';' || depth > 0) {
      const isBlank = blank.test(text);
      if (!isBlank) words.push(text.slice(0, 10).toLowerCase());
      if (words.length > 0) sql += text;
      depth = Math.max(0, depth + (isBlank ? 0 : nestingOf(words, depth)));
    } else if (words.length > 0) {
      const isCopy = words[0] === 'copy' && words.join(' ').includes(' from stdin');
      const [taken = '', rows = ''] =
        (isCopy && /^.*\r?\n([^]*?)(?:(?<=\n)\\\.(?=\r?\n|$)|$)/.exec(script.slice(at))) || [];
      at += taken.length;
      yield { type: 'statement', sql, rows };
      sql = '';
      words = [];
    }
  }
  if (words.length > 0) yield { type: 'statement', sql, rows: '' };
}

/** Returns the tokens of each statement in a query, without white space and comments. */
export function statementsOf(query: string): readonly (readonly string[])[] {
  const statements: string[][] = [];
  let tokens: string[] = [];
  let words: string[] = [];
  let depth = 0;
  for (let at = 0; at < query.length;) {
    const text = tokenAt(query, at);
    at += text.length;
    if (text === ';' && depth === 0) {
      tokens = [];
      words = [];
    } else if (!blank.test(text)) {
      if (tokens.push(text) === 1) statements.push(tokens);
      words.push(text.slice(0, 10).toLowerCase());
      depth = Math.max(0, depth + nestingOf(words, depth));
    }
  }
  return statements;
}

function tokenAt(script: string, at: number): string {
  token.lastIndex = at;
  const [text = ''] = token.exec(script) ?? [];
  if (text !== '/*') return text;
  // Comments nest.
  const marks = /\/\*|\*\//g;
  marks.lastIndex = at + text.length;
  for (let depth = 1; depth > 0;) {
    const [mark] = marks.exec(script) ?? [];
    if (mark === undefined) return script.slice(at);
    depth += mark === '/*' ? 1 : -1;
  }
  return script.slice(at, marks.lastIndex);
}

/** A semicolon ends no statement within parentheses, or within the `BEGIN ATOMIC ... END` of a function. */
function nestingOf(words: readonly string[], depth: number): number {
  const word = words.at(-1);
  if (word === '(' || word === ')') return word === '(' ? 1 : -1;
  if (words[0] !== 'create') return 0;
  if (!/^create (?:or replace )?(?:function|procedure)\b/.test(words.slice(0, 4).join(' '))) return 0;
  if ((word === 'atomic' && words.at(-2) === 'begin') || (word === 'case' && depth > 0)) return 1;
  return word === 'end' ? -1 : 0;
}

function commandOf(line: string): readonly ScriptStep[] {
  if (harmlessCommand.test(line)) return [];
  const [, database, user] = /^\\c(?:onnect)? +("[^"]+"|[\w.][\w.-]*)(?: +("[^"]+"|[\w.-]+))?[;\s]*$/.exec(line) ?? [];
  if (database === undefined)
    throw new ServerError(`the command ${line.split(/\s/)[0]} of psql is not supported: use SQL, or "\\c DATABASE"`);
  return [{ type: 'connect', database: database.replaceAll('"', ''), user: user?.replaceAll('"', '') ?? null }];
}
