/**
 * Authorization for the etcd-compatible API: derives the permissions that a request needs, and checks them against the
 * user's roles in the `AuthStore` (the *book*). Several adjacent permissions can cover one key range together.
 */
import type { KeyRange } from '../../mvcc/key-range.ts';
import { type LeaseId, noLease } from '../../mvcc/key-value.ts';
import type { Operation, Transaction } from '../../mvcc/transaction.ts';
import type { StoreRequest } from '../../replica/store-request.ts';
import { memberChangeMethods } from '../member-changes.ts';
import { keyRangeOf } from '../range.ts';
import { type Access, type AuthStore, isRoot, roleOf, userOf } from './auth-store.ts';

/** The kinds of access, by their number in messages. */
export const accesses: readonly Access[] = ['read', 'write', 'readwrite'];

export type Need =
  | { readonly type: 'range'; readonly access: 'read' | 'write'; readonly range: KeyRange }
  /** Access to all keys of a lease. */
  | { readonly type: 'lease'; readonly access: 'read' | 'write'; readonly lease: LeaseId }
  | { readonly type: 'root' };

/** Calls that only root may send, because they concern all keys or the members. */
const rootMethods = new Set([
  ...['Defragment', 'Hash', 'HashKV', 'MoveLeader', 'Snapshot'].map((name) => `/etcdserverpb.Maintenance/${name}`),
  ...memberChangeMethods,
]);

/** Returns what a client must be allowed in order to call this method, whatever the request is. */
export function needsOfMethod(method: string): readonly Need[] {
  return rootMethods.has(method) ? [{ type: 'root' }] : [];
}

/** Returns what a client must be allowed in order to send this request. */
export function needsOf(request: StoreRequest): readonly Need[] {
  switch (request.type) {
    case 'range':
      return [reads(request.query.range)];
    case 'transaction':
      return needsOfTransaction(request.transaction);
    case 'leaseRevoke':
      return [{ type: 'lease', access: 'write', lease: request.id }];
    case 'leaseTimeToLive':
      return request.withKeys ? [{ type: 'lease', access: 'read', lease: request.id }] : [];
    default:
      return [];
  }
}

/** Returns whether the user has all this. `keysOf` returns the keys of a lease. */
export function isPermitted(
  book: AuthStore,
  name: string,
  needs: readonly Need[],
  keysOf: (lease: LeaseId) => readonly string[],
): boolean {
  const user = userOf(book, name);
  if (user === undefined) return false;
  if (isRoot(user)) return true;
  return needs.every((need) => {
    if (need.type === 'root') return false;
    const covered = rangesOf(book, user.roles, need.access);
    if (need.type === 'range') return covers(covered, need.range);
    return keysOf(need.lease).every((key) => covers(covered, keyRangeOf({ key, rangeEnd: null })));
  });
}

export function reads(range: KeyRange): Need {
  return { type: 'range', access: 'read', range };
}

function needsOfTransaction({ compares, success, failure }: Transaction): readonly Need[] {
  return [...compares.map(({ range }) => reads(range)), ...[...success, ...failure].flatMap(needsOfOperation)];
}

function needsOfOperation(operation: Operation): readonly Need[] {
  switch (operation.type) {
    case 'range':
      return [reads(operation.query.range)];
    case 'put': {
      const range = keyRangeOf({ key: operation.key, rangeEnd: null });
      const written: Need = { type: 'range', access: 'write', range };
      const { lease } = operation;
      // A user who attaches a key to a lease can also keep the lease from ending.
      const ofLease: readonly Need[] = lease === noLease ? [] : [{ type: 'lease', access: 'write', lease }];
      return operation.previous ? [written, reads(range), ...ofLease] : [written, ...ofLease];
    }
    case 'deleteRange': {
      const deleted: Need = { type: 'range', access: 'write', range: operation.range };
      return operation.previous ? [deleted, reads(operation.range)] : [deleted];
    }
    case 'transaction':
      return needsOfTransaction(operation.transaction);
  }
}

/** Returns the ranges that the roles give access to, in order and merged where they touch. */
function rangesOf(book: AuthStore, roles: readonly string[], access: 'read' | 'write'): readonly KeyRange[] {
  const ranges = roles
    .flatMap((role) => roleOf(book, role) ?? [])
    .filter((permission) => permission.access === access || permission.access === 'readwrite')
    .map(keyRangeOf)
    .sort((left, right) => (left.start < right.start ? -1 : Number(left.start > right.start)));
  const merged: KeyRange[] = [];
  for (const range of ranges) {
    const last = merged.at(-1);
    if (last === undefined || (last.end !== null && last.end < range.start)) merged.push(range);
    else merged[merged.length - 1] = { start: last.start, end: laterEnd(last.end, range.end) };
  }
  return merged;
}

function laterEnd(left: string | null, right: string | null): string | null {
  if (left === null || right === null) return null;
  return left > right ? left : right;
}

function covers(ranges: readonly KeyRange[], { start, end }: KeyRange): boolean {
  return ranges.some((range) => range.start <= start && (range.end === null || (end !== null && end <= range.end)));
}
