/**
 * The commands of the Redis stand-in for keys and strings. Each entry has the minimum and maximum number of arguments
 * (null for no maximum), and the implementation.
 */
import { matchesPattern } from '../../interpreter/pattern.ts';
import type { Command } from './command.ts';
import type { Database, Value } from './database.ts';
import { Failure, ok, type Reply, Status } from './resp.ts';

const notInteger = 'ERR value is not an integer or out of range';

export function integerOf(text: string | undefined): number {
  if (text === undefined || !/^-?\d+$/.test(text) || !Number.isSafeInteger(Number(text))) throw new Failure(notInteger);
  return Number(text);
}

const one = (isTrue: boolean): number => (isTrue ? 1 : 0);

function add(database: Database, key: string, amount: number): number {
  const sum = integerOf(database.text(key) ?? '0') + amount;
  if (!Number.isSafeInteger(sum)) throw new Failure('ERR increment or decrement would overflow');
  database.put(key, String(sum));
  return sum;
}

/** Options for the expiry time: a duration or a time. */
const ends: Readonly<Record<string, (amount: number) => number>> = {
  EX: (amount) => Date.now() + amount * 1_000,
  PX: (amount) => Date.now() + amount,
  EXAT: (amount) => amount * 1_000,
  PXAT: (amount) => amount,
};

function set(database: Database, [key = '', value = '', ...options]: readonly string[]): Reply {
  const words = options.map((each) => each.toUpperCase());
  let endMs: number | null | undefined = null;
  for (let at = 0; at < words.length; at += 1) {
    const end = Object.hasOwn(ends, words[at] ?? '') ? ends[words[at] ?? ''] : undefined;
    if (end !== undefined) {
      at += 1;
      const amount = integerOf(words[at]);
      if (amount <= 0) throw new Failure("ERR invalid expire time in 'set' command");
      endMs = end(amount);
    } else if (words[at] === 'KEEPTTL') endMs = undefined;
    else if (!['NX', 'XX', 'GET'].includes(words[at] ?? '')) throw new Failure('ERR syntax error');
  }
  const former = words.includes('GET') ? (database.text(key) ?? null) : null;
  const isThere = database.value(key) !== undefined;
  const isRefused = (words.includes('NX') && isThere) || (words.includes('XX') && !isThere);
  if (!isRefused) database.put(key, value, endMs);
  return words.includes('GET') ? former : isRefused ? null : ok;
}

function expire(database: Database, key: string, endMs: number, condition: string | undefined): number {
  const value = database.value(key);
  const left = database.leftMs(key);
  if (value === undefined || (condition?.toUpperCase() === 'NX' && left !== null)) return 0;
  database.put(key, value, endMs);
  return 1;
}

function typeOf(value: Value | undefined): string {
  if (value === undefined) return 'none';
  return typeof value === 'string' ? 'string' : Array.isArray(value) ? 'list' : value instanceof Map ? 'hash' : 'set';
}

function matching(database: Database, pattern: string): readonly string[] {
  return database.keys().filter((key) => matchesPattern(key, pattern));
}

export const keyCommands: Readonly<Record<string, Command>> = {
  GET: [1, 1, ({ database }, [key = '']) => database.text(key) ?? null],
  SET: [2, 9, ({ database }, args) => set(database, args)],
  SETNX: [2, 2, ({ database }, [key = '', value = '']) => one(set(database, [key, value, 'NX']) !== null)],
  SETEX: [3, 3, ({ database }, [key = '', seconds = '', value = '']) => set(database, [key, value, 'EX', seconds])],
  PSETEX: [3, 3, ({ database }, [key = '', ms = '', value = '']) => set(database, [key, value, 'PX', ms])],
  GETSET: [2, 2, ({ database }, [key = '', value = '']) => set(database, [key, value, 'GET'])],
  GETDEL: [
    1,
    1,
    ({ database }, [key = '']) => {
      const value = database.text(key) ?? null;
      database.delete(key);
      return value;
    },
  ],
  MGET: [
    1,
    null,
    ({ database }, keys) =>
      keys.map((key) => (typeof database.value(key) === 'string' ? (database.text(key) ?? null) : null)),
  ],
  MSET: [
    2,
    null,
    ({ database }, args) => {
      if (args.length % 2 === 1) throw new Failure("ERR wrong number of arguments for 'mset' command");
      for (let at = 0; at < args.length; at += 2) database.put(args[at] ?? '', args[at + 1] ?? '', null);
      return ok;
    },
  ],
  APPEND: [
    2,
    2,
    ({ database }, [key = '', value = '']) => {
      const text = (database.text(key) ?? '') + value;
      database.put(key, text);
      return text.length;
    },
  ],
  STRLEN: [1, 1, ({ database }, [key = '']) => database.text(key)?.length ?? 0],
  INCR: [1, 1, ({ database }, [key = '']) => add(database, key, 1)],
  DECR: [1, 1, ({ database }, [key = '']) => add(database, key, -1)],
  INCRBY: [2, 2, ({ database }, [key = '', amount]) => add(database, key, integerOf(amount))],
  DECRBY: [2, 2, ({ database }, [key = '', amount]) => add(database, key, -integerOf(amount))],
  DEL: [1, null, ({ database }, keys) => keys.filter((key) => database.delete(key)).length],
  UNLINK: [1, null, ({ database }, keys) => keys.filter((key) => database.delete(key)).length],
  EXISTS: [1, null, ({ database }, keys) => keys.filter((key) => database.value(key) !== undefined).length],
  TYPE: [1, 1, ({ database }, [key = '']) => new Status(typeOf(database.value(key)))],
  KEYS: [1, 1, ({ database }, [pattern = '*']) => matching(database, pattern)],
  SCAN: [
    1,
    null,
    ({ database }, [, ...options]) => {
      const at = options.findIndex((each) => each.toUpperCase() === 'MATCH');
      return ['0', matching(database, at < 0 ? '*' : (options[at + 1] ?? '*'))];
    },
  ],
  RENAME: [
    2,
    2,
    ({ database }, [from = '', to = '']) => {
      const value = database.value(from);
      if (value === undefined) throw new Failure('ERR no such key');
      const left = database.leftMs(from);
      database.delete(from);
      database.put(to, value, typeof left === 'number' ? Date.now() + left : null);
      return ok;
    },
  ],
  EXPIRE: [
    2,
    3,
    ({ database }, [key = '', amount, when]) => expire(database, key, Date.now() + integerOf(amount) * 1_000, when),
  ],
  PEXPIRE: [
    2,
    3,
    ({ database }, [key = '', amount, when]) => expire(database, key, Date.now() + integerOf(amount), when),
  ],
  EXPIREAT: [2, 3, ({ database }, [key = '', amount, when]) => expire(database, key, integerOf(amount) * 1_000, when)],
  PEXPIREAT: [2, 3, ({ database }, [key = '', amount, when]) => expire(database, key, integerOf(amount), when)],
  TTL: [1, 1, ({ database }, [key = '']) => leftIn(database, key, 1_000)],
  PTTL: [1, 1, ({ database }, [key = '']) => leftIn(database, key, 1)],
  PERSIST: [
    1,
    1,
    ({ database }, [key = '']) => {
      const value = database.value(key);
      if (value === undefined || database.leftMs(key) === null) return 0;
      database.put(key, value, null);
      return 1;
    },
  ],
  DBSIZE: [0, 0, ({ database }) => database.keys().length],
};

/** Returns the remaining time. Returns -2 if the key does not exist, and -1 if it does not expire. */
function leftIn(database: Database, key: string, unitMs: number): number {
  const left = database.leftMs(key);
  return left === undefined ? -2 : left === null ? -1 : Math.round(left / unitMs);
}
