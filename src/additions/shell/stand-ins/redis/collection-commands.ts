/**
 * The commands of the Redis stand-in for lists, hashes and sets. Each entry has the minimum and maximum number of
 * arguments (null for no maximum), and the implementation.
 */
import type { Command } from './command.ts';
import type { Database } from './database.ts';
import { integerOf } from './key-commands.ts';
import { Failure, ok, type Reply } from './resp.ts';

function push(database: Database, [key = '', ...values]: readonly string[], isLeft: boolean): number {
  const list = database.list(key) ?? [];
  for (const value of values) {
    if (isLeft) list.unshift(value);
    else list.push(value);
  }
  database.put(key, list);
  return list.length;
}

/** Removes items from a list. If there is a count, the reply is a list. */
function pop(database: Database, [key = '', count]: readonly string[], isLeft: boolean): Reply {
  const list = database.list(key);
  if (list === undefined) return null;
  const size = count === undefined ? 1 : integerOf(count);
  const taken = isLeft ? list.splice(0, size) : list.splice(Math.max(0, list.length - size)).toReversed();
  database.put(key, list);
  return count === undefined ? (taken[0] ?? null) : taken;
}

/** Returns the items between two positions, including both. Negative positions count from the end. */
function between(list: readonly string[], from: string | undefined, to: string | undefined): readonly string[] {
  const place = (text: string | undefined): number => {
    const at = integerOf(text);
    return at < 0 ? Math.max(at + list.length, -1) : at;
  };
  return list.slice(Math.max(0, place(from)), place(to) + 1);
}

function setFields(database: Database, [key = '', ...pairs]: readonly string[]): number {
  if (pairs.length % 2 === 1) throw new Failure("ERR wrong number of arguments for 'hset' command");
  const hash = database.hash(key) ?? new Map<string, string>();
  const before = hash.size;
  for (let at = 0; at < pairs.length; at += 2) hash.set(pairs[at] ?? '', pairs[at + 1] ?? '');
  database.put(key, hash);
  return hash.size - before;
}

export const collectionCommands: Readonly<Record<string, Command>> = {
  LPUSH: [2, null, ({ database }, args) => push(database, args, true)],
  RPUSH: [2, null, ({ database }, args) => push(database, args, false)],
  LPOP: [1, 2, ({ database }, args) => pop(database, args, true)],
  RPOP: [1, 2, ({ database }, args) => pop(database, args, false)],
  LLEN: [1, 1, ({ database }, [key = '']) => database.list(key)?.length ?? 0],
  LRANGE: [3, 3, ({ database }, [key = '', from, to]) => between(database.list(key) ?? [], from, to)],
  LINDEX: [2, 2, ({ database }, [key = '', at]) => database.list(key)?.at(integerOf(at)) ?? null],
  LTRIM: [
    3,
    3,
    ({ database }, [key = '', from, to]) => {
      database.put(key, [...between(database.list(key) ?? [], from, to)]);
      return ok;
    },
  ],
  HSET: [3, null, ({ database }, args) => setFields(database, args)],
  HMSET: [
    3,
    null,
    ({ database }, args) => {
      setFields(database, args);
      return ok;
    },
  ],
  HGET: [2, 2, ({ database }, [key = '', field = '']) => database.hash(key)?.get(field) ?? null],
  HMGET: [
    2,
    null,
    ({ database }, [key = '', ...fields]) => fields.map((field) => database.hash(key)?.get(field) ?? null),
  ],
  HGETALL: [1, 1, ({ database }, [key = '']) => new Map(database.hash(key))],
  HKEYS: [1, 1, ({ database }, [key = '']) => [...(database.hash(key)?.keys() ?? [])]],
  HVALS: [1, 1, ({ database }, [key = '']) => [...(database.hash(key)?.values() ?? [])]],
  HLEN: [1, 1, ({ database }, [key = '']) => database.hash(key)?.size ?? 0],
  HEXISTS: [2, 2, ({ database }, [key = '', field = '']) => (database.hash(key)?.has(field) === true ? 1 : 0)],
  HDEL: [
    2,
    null,
    ({ database }, [key = '', ...fields]) => {
      const hash = database.hash(key) ?? new Map<string, string>();
      const count = fields.filter((field) => hash.delete(field)).length;
      database.put(key, hash);
      return count;
    },
  ],
  HINCRBY: [
    3,
    3,
    ({ database }, [key = '', field = '', amount]) => {
      const sum = integerOf(database.hash(key)?.get(field) ?? '0') + integerOf(amount);
      setFields(database, [key, field, String(sum)]);
      return sum;
    },
  ],
  SADD: [
    2,
    null,
    ({ database }, [key = '', ...members]) => {
      const all = database.set(key) ?? new Set<string>();
      const before = all.size;
      for (const member of members) all.add(member);
      database.put(key, all);
      return all.size - before;
    },
  ],
  SREM: [
    2,
    null,
    ({ database }, [key = '', ...members]) => {
      const all = database.set(key) ?? new Set<string>();
      const count = members.filter((member) => all.delete(member)).length;
      database.put(key, all);
      return count;
    },
  ],
  SMEMBERS: [1, 1, ({ database }, [key = '']) => [...(database.set(key) ?? [])]],
  SISMEMBER: [2, 2, ({ database }, [key = '', member = '']) => (database.set(key)?.has(member) === true ? 1 : 0)],
  SCARD: [1, 1, ({ database }, [key = '']) => database.set(key)?.size ?? 0],
};
