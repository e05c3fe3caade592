/**
 * Decodes one connection of a simulated pod to PostgreSQL, for traces and for the triggers of fault plans. A statement
 * is a request, and its result the response.
 */
import { isUtf8 } from 'node:buffer';
import type { Traffic } from '../../../../runtime/host/traffic.ts';
import type { ProtocolReader, StreamTraffic } from '../../protocols/protocol-reader.ts';
import { redacted, type Secrets } from '../../protocols/secrets.ts';
import { errorOf, type Message, MessageReader, startCodeOf, startCodes, startParametersOf } from './messages.ts';
import { isWrite, namesOfQuery } from './sql-names.ts';
import { abridgedShape, mentionsPassword, shapeOf } from './sql-text.ts';

type Value = string | null;

interface Statement {
  readonly sql: string;
  /** A client asks for them only at the first use of a prepared statement. */
  columns?: readonly string[];
}

const rowsMax = 20;
const writtenMax = 20;
const unknownStatement = (): Statement => ({ sql: '' });

export function startsPostgres(bytes: Buffer): boolean {
  return startCodeOf(bytes) !== null;
}

export class PostgresReader implements ProtocolReader {
  readonly hasSessions = true;
  readonly #secrets: Secrets;
  readonly #fromClient = new MessageReader();
  readonly #fromServer = new MessageReader();
  readonly #prepared = new Map<string, Statement>();
  readonly #portals = new Map<string, { readonly statement: Statement; readonly values: readonly Value[] }>();
  /** What each ReadyForQuery that is due replies to. Null for a Sync without a statement. */
  readonly #awaited: (Statement | null)[] = [];
  readonly #found: Traffic[] = [];
  /** The first statement since the last Sync. */
  #unsynced: Statement | null = null;
  /** The values of the writes in the current transaction. */
  #written: Value[] = [];
  #columns: readonly string[] = [];
  #result: { head: string; content: unknown[] } = { head: 'ready', content: [] };
  #hasStarted = false;
  #isMalformed = false;

  constructor(secrets: Secrets) {
    this.#secrets = secrets;
  }

  read(bytes: Buffer, isFromClient: boolean): readonly StreamTraffic[] {
    try {
      if (this.#isMalformed) this.#found.push({ type: 'bytes', head: 'bytes' });
      // Until then, the server only says whether it has encryption.
      else if (!this.#hasStarted) this.#start(isFromClient ? bytes : Buffer.alloc(0));
      else if (isFromClient) for (const message of this.#fromClient.take(bytes)) this.#ofClient(message);
      else for (const message of this.#fromServer.take(bytes)) this.#ofServer(message);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      this.#isMalformed = true;
    }
    return this.#found.splice(0).map((traffic) => ({ stream: 0, traffic }));
  }

  #start(bytes: Buffer): void {
    const code = startCodeOf(bytes);
    if (code === null && bytes.length > 0) throw new RangeError('expected a startup message');
    if (code === startCodes.cancel) this.#add('bytes', 'SQL cancel');
    if (code !== startCodes.session) return;
    const { user, database } = Object.fromEntries(startParametersOf(bytes));
    this.#hasStarted = true;
    this.#awaited.push(unknownStatement());
    this.#add('request', 'SQL login', { user, ...(database && { database }) });
    this.#fromClient.take(bytes.subarray(bytes.readUInt32BE(0))).forEach(this.#ofClient, this);
  }

  /** The messages with passwords are among those that it ignores. */
  #ofClient({ type, body }: Message): void {
    const [first = '', second = ''] = 'QPBE'.includes(type) ? stringsOf(body, 2) : [];
    if (type === 'Q') this.#execute({ sql: first }, []);
    if (type === 'P') this.#prepared.set(first, { sql: second });
    if (type === 'B') {
      const formatsAt = body.indexOf(0, body.indexOf(0) + 1) + 1;
      const values = valuesOf(body.subarray(formatsAt + 2 + 2 * body.readUInt16BE(formatsAt)));
      this.#portals.set(first, { statement: this.#prepared.get(second) ?? unknownStatement(), values });
    }
    const portal = type === 'E' ? this.#portals.get(first) : undefined;
    if (portal !== undefined) this.#execute(portal.statement, portal.values);
    if (!'QSF'.includes(type)) return;
    this.#awaited.push(this.#unsynced);
    this.#unsynced = null;
  }

  /** The statements of a pipeline share one response. */
  #execute(statement: Statement, values: readonly Value[]): void {
    const sql = this.#secrets.redact(statement.sql);
    const { text, strings } = shapeOf(sql);
    const isSecret = mentionsPassword(statement.sql);
    const shown = isSecret ? text.replace(/\$(\w*)\$.*\$\1\$/, redacted) : text;
    const content = [...values, ...strings].map((value) => (isSecret ? redacted : value));
    const names = namesOfQuery(sql);
    const sent = sql === statement.sql ? names : namesOfQuery(statement.sql);
    const wrote = this.#endOfWrites(sent.statements, content);
    this.#found.push({
      type: this.#unsynced === null ? 'request' : 'bytes',
      head: `SQL ${abridgedShape(shown)}`.trimEnd(),
      name: `SQL ${names.main}`.trimEnd(),
      sentNames: sent.all.map((name) => `SQL ${name}`),
      payload: () => this.#redacted(wrote.length > 0 ? { wrote } : content),
    });
    this.#unsynced ??= statement;
  }

  /** Returns the values of the transaction that a statement ends, so that the trace of an order has its COMMIT. */
  #endOfWrites(names: readonly string[], values: readonly Value[]): readonly Value[] {
    if (/^(?:BEGIN|START)$/.test(names[0] ?? '')) this.#written = [];
    const writes = names.some(isWrite);
    if (writes) this.#written = [...this.#written, ...values].slice(0, writtenMax);
    const wrote = names.some((name) => name === 'COMMIT' || name === 'END') ? this.#written.splice(0) : [];
    // A query that writes and commits shows its own values.
    return writes ? [] : wrote;
  }

  #ofServer(message: Message): void {
    const { type, body } = message;
    const statement = this.#awaited.length > 0 ? this.#awaited[0] : this.#unsynced;
    if (type === 'T') {
      this.#columns = columnsOf(body);
      if (statement) statement.columns = this.#columns;
    } else if (type === 'D' && statement && this.#result.content.length < rowsMax) {
      const columns = (statement.columns ??= this.#columns);
      const fields = valuesOf(body).map((value, index) => [columns[index] ?? String(index), value] as const);
      const row = fields.map(([name, value]) => [name, mentionsPassword(name) ? redacted : value]);
      this.#result.content.push(Object.fromEntries(row));
    } else if (type === 'C') this.#result.head = stringsOf(body, 1).join();
    else if (type === 'A') this.#add('body', 'NOTIFY', stringsOf(body.subarray(4), 2));
    else if (type === 'E') {
      const { severity, code, text, detail } = errorOf(message);
      const isSecret = mentionsPassword(statement?.sql ?? '');
      const content = isSecret ? text.replace(/".*"/s, redacted) : `${text}. ${detail}`.replace(/\. $/, '');
      this.#result = { head: `error ${code}`, content: [content] };
      // No ReadyForQuery follows the error that ends a session.
      if (severity !== 'ERROR') this.#respond();
    } else if (type === 'Z') this.#respond();
  }

  #respond(): void {
    const { head, content } = this.#result;
    const isError = head.startsWith('error');
    this.#result = { head: 'ready', content: [] };
    if (this.#awaited.shift()) this.#add('response', head, isError ? content[0] : content);
    else if (isError) this.#add('body', head, content[0]);
  }

  #add(type: Traffic['type'], head: string, content?: unknown): void {
    this.#found.push({ type, head, payload: () => this.#redacted(content) });
  }

  #redacted(content: unknown): unknown {
    return Array.isArray(content) && content.length === 0 ? undefined : this.#secrets.redactWithin(content);
  }
}

function stringsOf(body: Buffer, count: number): readonly string[] {
  return body.toString().split('\0', count);
}

/** Reads the parameters of a Bind, or the fields of a DataRow. A value in the binary format is shown as psql would. */
function valuesOf(body: Buffer): readonly Value[] {
  let at = 2;
  return Array.from({ length: body.readUInt16BE(0) }, () => {
    const length = body.readInt32BE(at);
    const bytes = body.subarray(at + 4, at + 4 + Math.max(0, length));
    at += 4 + bytes.length;
    if (length < 0) return null;
    return isUtf8(bytes) && !bytes.includes(0) ? bytes.toString() : `\\x${bytes.toString('hex')}`;
  });
}

function columnsOf(body: Buffer): readonly string[] {
  const bytesAfterName = 19;
  let at = 2;
  return Array.from({ length: body.readUInt16BE(0) }, () => {
    const end = body.indexOf(0, at);
    const name = body.toString('utf8', at, end);
    at = end + bytesAfterName;
    return name;
  });
}
