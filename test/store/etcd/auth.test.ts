/** Users and roles of etcd's API: changes, permissions, tokens. */
import { describe, expect, test } from 'vitest';
import { type AuthStore, authKey, emptyAuthStore, type Permission } from '../../../src/store/etcd/auth/auth-store.ts';
import { bookChanges } from '../../../src/store/etcd/auth/changes.ts';
import { grantRequest, nameRequest, userAddRequest, userRoleRequest } from '../../../src/store/etcd/auth/messages.ts';
import { isPermitted, needsOf, reads } from '../../../src/store/etcd/auth/permission.ts';
import { tokenOf, userOfToken } from '../../../src/store/etcd/auth/token.ts';
import type { EtcdFailure } from '../../../src/store/etcd/failure.ts';
import { keyRangeOf } from '../../../src/store/etcd/range.ts';
import { containsKey } from '../../../src/store/mvcc/key-range.ts';
import type { LeaseId } from '../../../src/store/mvcc/key-value.ts';
import { putOperation } from '../../../src/store/mvcc/transaction.ts';

/** Carries out calls one after the other; the last one may fail. */
function after(...calls: readonly (readonly [string, Uint8Array])[]): AuthStore | EtcdFailure {
  return calls.reduce<AuthStore | EtcdFailure>((book, [name, bytes]) => {
    if ('code' in book) throw new Error(`${name} came after a failure: ${book.message}`);
    const changed = bookChanges[`/etcdserverpb.Auth/${name}`]?.(bytes).apply(book, 'hash') ?? book;
    return 'code' in changed ? changed : { ...changed, revision: book.revision + 1 };
  }, emptyAuthStore);
}

const named = (name: string): Uint8Array => nameRequest.encode({ name });
const addUser = (name: string) => ['UserAdd', userAddRequest.encode({ name, password: 'p' })] as const;
const grantRole = (user: string, role: string) => ['UserGrantRole', userRoleRequest.encode({ user, role })] as const;
const enable = ['AuthEnable', new Uint8Array(0)] as const;
const withRoot = [addUser('root'), grantRole('root', 'root')] as const;

describe('changes', () => {
  test.each([
    ['a root user', [enable], 'root user does not exist'],
    ['its role', [addUser('root'), enable], 'root user does not have root role'],
    ['a new name', [addUser('a'), addUser('a')], 'user name already exists'],
    ['a role that exists', [addUser('a'), grantRole('a', 'x')], 'role name not found'],
    ['a name', [['RoleAdd', named('')]], 'role name is empty'],
    ['that root stays', [...withRoot, enable, ['UserDelete', named('root')]], 'invalid auth management'],
  ] as const)('need %s', (_what, calls, message) => {
    expect(after(...calls)).toMatchObject({ message: `etcdserver: ${message}` });
  });

  test('a second permission for the same range replaces the first one', () => {
    const grant = (access: number) =>
      ['RoleGrantPermission', grantRequest.encode({ role: 'r', permission: { access, key: 'a' } })] as const;
    expect(after(['RoleAdd', named('r')], grant(0), grant(2))).toMatchObject({
      roles: { r: [{ access: 'readwrite', key: 'a', rangeEnd: null }] },
    });
  });

  test('a deleted role is taken from its users', () => {
    const book = after(addUser('a'), ['RoleAdd', named('r')], grantRole('a', 'r'), ['RoleDelete', named('r')]);
    expect(book).toMatchObject({ roles: {}, users: { a: { roles: [] } } });
  });
});

function bookWith(...permissions: readonly Permission[]): AuthStore {
  const user = { password: null, passwordRevision: 2, roles: ['r'] };
  return { ...emptyAuthStore, isEnabled: true, users: { a: user }, roles: { r: permissions } };
}

describe('permissions', () => {
  const book = bookWith(
    { access: 'read', key: 'a', rangeEnd: 'c' },
    { access: 'readwrite', key: 'c', rangeEnd: 'e' },
    { access: 'write', key: 'x', rangeEnd: null },
  );
  const noKeys = (): readonly string[] => [];

  test.each([
    ['b', 'd', true],
    ['a', 'e', true],
    ['a', 'f', false],
    ['x', null, false],
    ['a', '\0', false],
  ])('together they cover a read from %s to %s: %s', (key, rangeEnd, isAllowed) => {
    expect(isPermitted(book, 'a', [reads(keyRangeOf({ key, rangeEnd }))], noKeys)).toBe(isAllowed);
  });

  test("attaching a key to a lease requires access to the lease's other keys", () => {
    const lease = 7 as LeaseId;
    const transaction = { compares: [], success: [putOperation('x', new Uint8Array(0), { lease })], failure: [] };
    const needs = needsOf({ type: 'transaction', transaction });
    expect(isPermitted(book, 'a', needs, () => ['x', 'd'])).toBe(true);
    expect(isPermitted(book, 'a', needs, () => ['b'])).toBe(false);
  });

  test('no range grants access to the key that stores users and roles', () => {
    for (const range of [
      { key: authKey, rangeEnd: null },
      { key: authKey, rangeEnd: '\0' },
    ]) {
      expect(containsKey(keyRangeOf(range), authKey)).toBe(false);
    }
  });
});

describe('tokens', () => {
  const book = bookWith();
  const token = tokenOf(book, 'a', 1_000, 'secret');

  test('identify the user to every member that has the secret', () => {
    expect(userOfToken(book, token, 2_000, 'secret')).toBe('a');
    expect(userOfToken(book, token, 2_000, 'other')).toBeNull();
    expect(userOfToken(book, token.replace('.', '.1'), 2_000, 'secret')).toBeNull();
    expect(userOfToken(book, 'nonsense', 2_000, 'secret')).toBeNull();
  });

  test('expire after five minutes or when the password changes', () => {
    expect(userOfToken(book, token, 301_000, 'secret')).toBeNull();
    const user = { password: null, passwordRevision: 3, roles: [] };
    expect(userOfToken({ ...book, users: { a: user } }, token, 2_000, 'secret')).toBeNull();
  });
});
