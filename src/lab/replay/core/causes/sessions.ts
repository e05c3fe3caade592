/**
 * Finds the context that the trace of a failed service must show around database statements (SQL or Redis). A statement
 * says little without its transaction, the transactions that it has waited for, and the reads and writes of others on
 * its table. `service-trace.ts` uses this. An exchange is a request with its reply, or a single message.
 */
import type { Connection } from '../../../../runtime/host/traffic.ts';
import { seconds } from '../lines.ts';
import { displayNameOf, isProgram } from '../participants.ts';
import type { RunMessage } from '../run-message.ts';
import type { Exchange } from './interrupted-calls.ts';

/** Exchanges to show, and what their lines add, by the number of a message. */
export interface SessionContext {
  readonly exchanges: readonly Exchange[];
  readonly suffixes: readonly (readonly [number, string])[];
}

/** Of a longer transaction, a trace has the beginning and the end. */
const statementsMax = 8;
const writersMax = 2;
const waitsMax = 2;
const begins = /^\w+ (?:BEGIN|START|MULTI)\b/i;
/** The last statement of a query counts. A `$` after it closes the body of a function. */
const ends = /(?:^\w+ |; ?)(?:COMMIT|END|ROLLBACK(?! TO)|ABORT|EXEC|DISCARD)\b[^;$]*$/i;
const subscribes = /^\w+ (?:LISTEN|[PS]?SUBSCRIBE)\b/i;
const writes = /^\w+ (?:INSERT INTO|UPDATE|DELETE FROM|MERGE INTO) (.+)/;
const reads = /^\w+ SELECT FROM (.+)/;

export class Sessions {
  readonly #statements: readonly Exchange[];
  readonly #waits: readonly Exchange[];
  /** By the key of a connection. */
  readonly #ends = new Map<string, Exchange>();
  /** The transaction of each statement. If its connection ended before the commit, its last exchange is that end. */
  readonly #transactions = new Map<Exchange, readonly Exchange[]>();

  constructor(all: readonly Exchange[]) {
    const own = all.filter(([{ connection }]) => connection !== undefined);
    this.#statements = own.filter(([{ traffic }]) => traffic === 'request' || traffic === 'bytes');
    this.#waits = all.filter(([{ blockers }]) => blockers !== undefined);
    for (const end of own.filter(([{ traffic }]) => traffic === 'connection').toReversed())
      this.#ends.set(keyOf(end[0].connection), end);
    for (const [key, statements] of Map.groupBy(this.#statements, ([{ connection }]) => keyOf(connection))) {
      let open: Exchange[] | undefined;
      for (const statement of statements) {
        if (begins.test(statement[0].type)) open ??= [];
        open?.push(statement);
        this.#transactions.set(statement, open ?? [statement]);
        if (ends.test(statement[0].type)) open = undefined;
      }
      const end = this.#ends.get(key);
      if (end !== undefined) open?.push(end);
    }
  }

  /** Returns the context of the statements that a violation names, and of the waits within any of `shown`. */
  contextOf(named: readonly Exchange[], shown: readonly Exchange[]): SessionContext {
    const own = named.filter((exchange) => this.#transactions.has(exchange));
    const written = own.filter((exchange) => tableOf(exchange, writes) !== undefined);
    const writers = written.length > 0 ? [] : own.slice(0, 1).flatMap((read) => this.#writersBefore(read));
    const missed = written.map((write) => this.#readersAround(write));
    const main = [...written, ...writers].flatMap((each) => this.#transactionOf(each));
    const waits = this.#waits.filter((wait) => [...main, ...shown].some((each) => isDuring(wait[0], each)));
    const waiting = waits.slice(0, waitsMax).flatMap(([wait]) => this.#partiesOf(wait));
    return {
      exchanges: [...main, ...waiting, ...missed.flatMap(({ exchanges }) => exchanges)],
      suffixes: [
        ...written.flatMap((write) => [...this.#strayOf(write, written), ...this.#fateOf(write)]),
        ...missed.flatMap(({ suffixes }) => suffixes),
      ],
    };
  }

  /** Returns the subscriptions of pods that have ended with their connections for good, each with a remark. */
  lostSubscriptions(): readonly { readonly exchanges: readonly Exchange[]; readonly remark: string }[] {
    const all = this.#statements.filter(([{ type, from }]) => subscribes.test(type) && !isProgram(from));
    return [...Map.groupBy(all, ([{ from, type }]) => `${from} ${type}`).values()].flatMap((same) => {
      const last = same.at(-1) as Exchange;
      const [{ from, type, connection }] = last;
      const end = this.#ends.get(keyOf(connection));
      // A pod that has closed the connection, or died, has no subscription to miss.
      if (end === undefined || (end[0].from === from && end[0].type.startsWith('closes'))) return [];
      const since = `its connection ${connection?.number} ended at ${seconds(end[0].atMs)}`;
      return { exchanges: [last, end], remark: `${displayNameOf(from)} has not repeated ${type} since ${since}.` };
    });
  }

  /** Returns what has ended the transaction of a request, or the request itself if it is in none. */
  lastOfTransaction(request: Exchange): Exchange {
    return this.#transactions.get(request)?.at(-1) ?? request;
  }

  #transactionOf(statement: Exchange): readonly Exchange[] {
    const whole = this.#transactions.get(statement) ?? [];
    const half = statementsMax / 2;
    return whole.filter((each, index) => each === statement || index < half || index >= whole.length - half);
  }

  /** Returns the transactions that wait and that block, as far as they are on traced connections. */
  #partiesOf({ number, connection, blockers }: RunMessage): readonly Exchange[] {
    return [connection, ...(blockers?.direct ?? []), ...(blockers?.roots ?? [])].flatMap((party) => {
      const last = this.#statements.findLast(([each]) => each.number < number && isSame(each.connection, party));
      return last === undefined ? [] : this.#transactionOf(last);
    });
  }

  #writersBefore(read: Exchange): readonly Exchange[] {
    const table = tableOf(read, reads);
    const isWriter = (each: Exchange): boolean => each[0].number < read[0].number && tableOf(each, writes) === table;
    return table === undefined ? [] : this.#statements.filter(isWriter).slice(-writersMax);
  }

  /**
   * Returns the first read by another pod that has found rows in a table while a write to it was not committed, what
   * that pod has written next, and its first such read after the commit.
   */
  #readersAround(write: Exchange): SessionContext {
    const [last, reply] = this.lastOfTransaction(write);
    const endNumber = (reply ?? last).number;
    const table = tableOf(write, writes);
    const later = this.#statements.filter(([{ number, from }]) => number > write[0].number && from !== write[0].from);
    const readers = later.filter((each) => tableOf(each, reads) === table && !isProgram(each[0].from));
    const early = readers.find(([, rows]) => rows !== undefined && rows.number < endNumber && hasRows(rows));
    if (early === undefined || last === write[0]) return { exchanges: [], suffixes: [] };
    const ofReader = later.filter(([{ number, from }]) => number > early[0].number && from === early[0].from);
    const next = ofReader.find((each) => tableOf(each, writes) !== undefined);
    const late = ofReader.find((each) => readers.includes(each) && each[0].number > endNumber);
    return {
      exchanges: [early, ...(next === undefined ? [] : this.#transactionOf(next)), ...(late ? [late] : [])],
      suffixes: [
        [early[0].number, ` (cannot see the uncommitted write ${write[0].number})`],
        ...(late ? [[late[0].number, ` (the first after the transaction of ${write[0].number})`] as const] : []),
      ],
    };
  }

  /**
   * Returns a note for a write that was sent outside of the open transaction in which its sender made one of `others`.
   */
  #strayOf([write]: Exchange, others: readonly Exchange[]): SessionContext['suffixes'] {
    const [earlier] =
      others.find((other) => {
        const [{ number, from, connection }] = other;
        const isOpen = (this.#transactions.get(other)?.at(-1)?.[0].number ?? 0) > write.number;
        return number < write.number && from === write.from && isOpen && !isSame(connection, write.connection);
      }) ?? [];
    return earlier === undefined ? [] : [[write.number, ` (outside of the open transaction of ${earlier.number})`]];
  }

  /** Returns a note for a write whose transaction was not committed. */
  #fateOf(write: Exchange): SessionContext['suffixes'] {
    const transaction = this.#transactions.get(write) ?? [];
    const [last, reply] = transaction.at(-1) ?? write;
    if (last.traffic === 'connection')
      return [[write[0].number, ` (rolled back when its connection ends in ${last.number})`]];
    const isRolledBack = transaction.length > 1 && reply?.parts[0]?.text.startsWith('ROLLBACK') === true;
    return isRolledBack && ends.test(last.type) ? [[write[0].number, ` (rolled back by ${last.number})`]] : [];
  }
}

/** Returns whether an exchange only opens a session, or begins or commits a transaction, and has succeeded. */
export function isRoutine([{ connection, type }, reply]: Exchange): boolean {
  const isFrame = (/^\w+ (?:login|COMMIT)\b/i.test(type) || begins.test(type)) && !type.includes(';');
  return connection !== undefined && isFrame && /^(?:ready|BEGIN|START|COMMIT)/.test(reply?.parts[0]?.text ?? '');
}

export function isSame(one: Connection | undefined, other: Connection | undefined): boolean {
  return one !== undefined && keyOf(one) === keyOf(other);
}

function keyOf(connection: Connection | undefined): string {
  return `${connection?.client} ${connection?.number}`;
}

function tableOf([{ requestName = '' }]: Exchange, command: RegExp): string | undefined {
  return command.exec(requestName)?.[1];
}

function hasRows({ parts }: RunMessage): boolean {
  return /^SELECT [1-9]/.test(parts[0]?.text ?? '');
}

function isDuring({ number, connection }: RunMessage, [request, reply]: Exchange): boolean {
  const isOpen = request.traffic === 'request' && request.number < number && number < (reply?.number ?? Infinity);
  return isOpen && isSame(connection, request.connection);
}
