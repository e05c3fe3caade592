/** Gives the statements of an SQL query the names by which triggers and traces know them, such as `UPDATE accounts`. */
import { redacted } from '../../../../kubernetes/api/redaction.ts';
import { statementsOf } from './sql-script.ts';

export interface QueryNames {
  /** The name of its first write, or else of its first statement. */
  readonly main: string;
  /** The names of all its statements, in their order. A statement has one for each table that it writes. */
  readonly statements: readonly string[];
  /** All names to which a trigger can refer. */
  readonly all: readonly string[];
}

/** The inside of a pair of parentheses, or the statement itself. */
interface Level {
  /** How many subqueries in expressions enclose it. Those in a WITH or FROM clause supply rows, and do not count. */
  readonly remoteness: number;
  /** Without a SELECT, a FROM is part of a call such as `extract(epoch FROM created)`. */
  hasSelect: boolean;
}

/** A letter that stands for a redacted value, which can be part of a table's name. */
const hidden = '\u02ad';
const identifier = /^(?:"|[\p{L}_][\p{L}\d_$]*$)/u;
/** A name ends before a space or a sign, which only a quoted one can have. */
const plainStart = /^[\p{L}_][\p{L}\d_.]*/u;
const writeCommand = /^(?:INSERT INTO|UPDATE|DELETE FROM|MERGE INTO)\b/;
const queryCommand = /^(?:SELECT|WITH|INSERT|UPDATE|DELETE|MERGE)$/;
const beforeRows = /^(?:|FROM|JOIN|LATERAL|AS|MATERIALIZED|UNION|INTERSECT|EXCEPT|ALL|\()$/;

export function namesOfQuery(sql: string): QueryNames {
  const parsed = statementsOf(sql.replaceAll(redacted, hidden)).map((tokens) => new Statement(tokens));
  const shown = (names: readonly string[]): readonly string[] => names.map((name) => name.replaceAll(hidden, redacted));
  const statements = shown(parsed.flatMap((statement) => statement.names()));
  const main = statements.find(isWrite) ?? statements[0] ?? '';
  // Saved plans can name a SELECT by whatever follows the first FROM of its query, even if that is no table.
  const isSelect = /^(?:SELECT|WITH)$/.test(parsed[0]?.command ?? '') && !isWrite(statements[0] ?? '');
  const first = isSelect ? parsed.flatMap((statement) => statement.afterFirstFrom() ?? []).slice(0, 1) : [];
  return { main, statements, all: [...statements, ...shown(first.map((name) => `SELECT FROM ${name}`))] };
}

export function isWrite(name: string): boolean {
  return writeCommand.test(name);
}

class Statement {
  readonly command: string;
  readonly #tokens: readonly string[];
  /** The tokens in capitals. Strings and quoted names keep their quotes, so they equal no keyword. */
  readonly #words: readonly string[];

  constructor(tokens: readonly string[]) {
    this.#tokens = tokens;
    this.#words = tokens.map((token) => token.slice(0, 16).toUpperCase());
    this.command = this.#words.find((word) => /^[A-Z]+$/.test(word)) ?? '';
  }

  names(): readonly string[] {
    if (!queryCommand.test(this.command)) return [this.command];
    const writes = this.#words.flatMap((_, at) => this.#writeAt(at) ?? []);
    if (writes.length > 0) return writes;
    if (this.command !== 'SELECT' && this.command !== 'WITH') return [this.command];
    const sources = this.#sources();
    if (sources.length > 0) return sources.map((source) => `SELECT FROM ${source}`);
    const call = this.#words[0] === 'SELECT' ? this.#nameAt(1) : null;
    return [call !== null && this.#words[call.end] === '(' ? `SELECT ${call.text}` : 'SELECT'];
  }

  afterFirstFrom(): string | undefined {
    const at = this.#words.findIndex((word, index) => word === 'FROM' && this.#tableAt(index + 1) !== undefined);
    return at === -1 ? undefined : this.#tableAt(at + 1);
  }

  /** A write begins a statement or a common table expression, or follows the last of these. */
  #writeAt(at: number): string | undefined {
    if (!/^[()]?$/.test(this.#words[at - 1] ?? '')) return undefined;
    const [command] = writeCommand.exec(`${this.#words[at]} ${this.#words[at + 1]}`) ?? [];
    const table = command && this.#tableAt(at + command.split(' ').length);
    return table && `${command} ${table}`;
  }

  /** Returns the first table of each FROM clause that supplies its rows, or else of its outermost subqueries. */
  #sources(): readonly string[] {
    const words = this.#words;
    const levels: Level[] = [{ remoteness: 0, hasSelect: false }];
    const expressions = this.#commonTableExpressions();
    const found: { readonly table: string; readonly remoteness: number; readonly depth: number }[] = [];
    for (const [at, word] of words.entries()) {
      const level = levels.at(-1) as Level;
      const before = words[at - 1] ?? '';
      if (word === '(')
        levels.push({ remoteness: level.remoteness + (beforeRows.test(before) ? 0 : 1), hasSelect: false });
      else if (word === ')' && levels.length > 1) levels.pop();
      else if (word === 'SELECT') level.hasSelect = true;
      const isComparison = before === 'DISTINCT' && /^(?:IS|NOT)$/.test(words[at - 2] ?? '');
      const table = word === 'FROM' && level.hasSelect && !isComparison ? this.#tableAt(at + 1) : undefined;
      if (table === undefined) continue;
      // A common table expression can have the name of the table that it reads.
      const isExpression = (expressions.get(table.toLowerCase()) ?? Infinity) < at;
      found.push({ table, depth: levels.length, remoteness: isExpression ? words.length : level.remoteness });
    }
    const least = found.reduce((most, { remoteness }) => Math.min(most, remoteness), Infinity);
    const nearest = found
      .filter(({ remoteness }) => remoteness === least)
      .sort((one, other) => one.depth - other.depth);
    return [...new Set(nearest.map(({ table }) => table))];
  }

  /** Returns where each common table expression ends, or where it begins if it is recursive, by its name. */
  #commonTableExpressions(): ReadonlyMap<string, number> {
    const words = this.#words;
    const ends = new Map<string, number>();
    for (const [start, word] of words.entries()) {
      if (word !== 'WITH') continue;
      const isRecursive = words[start + 1] === 'RECURSIVE';
      let at = start + Number(isRecursive);
      do {
        const name = this.#nameAt(at + 1);
        if (name === null) break;
        at = words[name.end] === '(' ? this.#afterParentheses(name.end) : name.end;
        if (words[at] !== 'AS') break;
        at = this.#afterParentheses(at);
        ends.set(name.text.toLowerCase(), isRecursive ? start : at - 1);
      } while (words[at] === ',');
    }
    return ends;
  }

  /** Returns the position after the next pair of parentheses. */
  #afterParentheses(from: number): number {
    let depth = 0;
    for (let at = from; at < this.#words.length; at += 1) {
      if (this.#words[at] === '(') depth += 1;
      if (this.#words[at] === ')' && --depth === 0) return at + 1;
    }
    return this.#words.length;
  }

  #tableAt(at: number): string | undefined {
    return this.#nameAt(this.#words[at] === 'ONLY' ? at + 1 : at)?.text;
  }

  /** Reads a name such as `"public"."orders"`, and returns it without quotes. */
  #nameAt(at: number): { readonly text: string; readonly end: number } | null {
    const isName = (index: number): boolean => identifier.test(this.#tokens[index] ?? '');
    if (!isName(at)) return null;
    let end = at + 1;
    while (this.#tokens[end] === '.' && isName(end + 1)) end += 2;
    const whole = this.#tokens.slice(at, end).join('').replaceAll('"', '');
    const [text] = plainStart.exec(whole) ?? [];
    return text === undefined ? null : { text, end };
  }
}
