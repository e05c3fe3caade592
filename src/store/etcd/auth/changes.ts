/**
 * The RPCs of etcd's Auth service that change users and roles, such as `UserAdd`. Each is parsed into a function from
 * the current `AuthStore` (the *book*: the document with all users and roles) to the changed one, or to an etcd error.
 */

import { type EtcdFailure, failures } from '../failure.ts';
import { type AuthStore, isRoot, type Permission, roleOf, root, type User, userOf } from './auth-store.ts';
import {
  grantRequest,
  nameRequest,
  passwordRequest,
  revokeRequest,
  userAddRequest,
  userRoleRequest,
} from './messages.ts';
import { accesses } from './permission.ts';

export interface BookChange {
  /** The new password, which is kept as a hash only. */
  readonly password: string | null;
  readonly apply: (book: AuthStore, passwordHash: string | null) => AuthStore | EtcdFailure;
}

/** Parses a call, by method. Throws if the bytes are not such a message. */
export const bookChanges: Readonly<Record<string, (bytes: Uint8Array) => BookChange>> = {
  '/etcdserverpb.Auth/AuthEnable': () =>
    change((book) => {
      const user = userOf(book, root);
      if (user === undefined) return failures.noRootUser;
      return isRoot(user) ? { ...book, isEnabled: true } : failures.noRootRole;
    }),
  '/etcdserverpb.Auth/AuthDisable': () => change((book) => (book.isEnabled ? { ...book, isEnabled: false } : book)),
  '/etcdserverpb.Auth/UserAdd': (bytes) => {
    const { name, password, options } = userAddRequest.decode(bytes);
    return {
      password: options?.noPassword === true ? null : password,
      apply: (book, hash) => {
        if (name === '') return failures.userEmpty;
        if (userOf(book, name) !== undefined) return failures.userExists;
        return withUser(book, name, { password: hash, passwordRevision: book.revision + 1, roles: [] });
      },
    };
  },
  '/etcdserverpb.Auth/UserChangePassword': (bytes) => {
    const { name, password } = passwordRequest.decode(bytes);
    return {
      password,
      apply: (book, hash) =>
        changeUser(book, name, (user) => {
          const kept = user.password === null ? null : hash;
          return { ...user, password: kept, passwordRevision: book.revision + 1 };
        }),
    };
  },
  '/etcdserverpb.Auth/UserDelete': (bytes) => {
    const { name } = nameRequest.decode(bytes);
    return change((book) => {
      if (book.isEnabled && name === root) return failures.invalidManagement;
      if (userOf(book, name) === undefined) return failures.userNotFound;
      return { ...book, users: without(book.users, name) };
    });
  },
  '/etcdserverpb.Auth/UserGrantRole': (bytes) => {
    const { user: name, role } = userRoleRequest.decode(bytes);
    return change((book) =>
      changeUser(book, name, (user) => {
        if (role !== root && roleOf(book, role) === undefined) return failures.roleNotFound;
        return { ...user, roles: [...new Set([...user.roles, role])].sort() };
      }),
    );
  },
  '/etcdserverpb.Auth/UserRevokeRole': (bytes) => {
    const { user: name, role } = userRoleRequest.decode(bytes);
    return change((book) => {
      if (book.isEnabled && name === root && role === root) return failures.invalidManagement;
      return changeUser(book, name, (user) =>
        user.roles.includes(role) ? withoutRole(user, role) : failures.roleNotGranted,
      );
    });
  },
  '/etcdserverpb.Auth/RoleAdd': (bytes) => {
    const { name } = nameRequest.decode(bytes);
    return change((book) => {
      if (name === '') return failures.roleEmpty;
      return roleOf(book, name) === undefined ? withRole(book, name, []) : failures.roleExists;
    });
  },
  '/etcdserverpb.Auth/RoleDelete': (bytes) => {
    const { name } = nameRequest.decode(bytes);
    return change((book) => {
      if (book.isEnabled && name === root) return failures.invalidManagement;
      if (roleOf(book, name) === undefined) return failures.roleNotFound;
      const users = Object.entries(book.users).map(([each, user]) => [each, withoutRole(user, name)]);
      return { ...book, roles: without(book.roles, name), users: Object.fromEntries(users) };
    });
  },
  '/etcdserverpb.Auth/RoleGrantPermission': (bytes) => {
    const { role, permission: given } = grantRequest.decode(bytes);
    return change((book) => {
      const access = accesses[given?.access ?? 0];
      if (given === null || access === undefined) return failures.permissionNotGiven;
      const permission = { access, key: given.key, rangeEnd: given.rangeEnd };
      return changeRole(book, role, (before) =>
        [...before.filter((each) => !isSameRange(each, permission)), permission].sort((left, right) =>
          left.key < right.key ? -1 : Number(left.key > right.key),
        ),
      );
    });
  },
  '/etcdserverpb.Auth/RoleRevokePermission': (bytes) => {
    const range = revokeRequest.decode(bytes);
    return change((book) =>
      changeRole(book, range.role, (before) => {
        const kept = before.filter((each) => !isSameRange(each, range));
        return kept.length === before.length ? failures.permissionNotGranted : kept;
      }),
    );
  },
};

function change(apply: (book: AuthStore) => AuthStore | EtcdFailure): BookChange {
  return { password: null, apply };
}

function changeUser(book: AuthStore, name: string, edit: (user: User) => User | EtcdFailure): AuthStore | EtcdFailure {
  const user = userOf(book, name);
  if (user === undefined) return failures.userNotFound;
  const edited = edit(user);
  return 'code' in edited ? edited : withUser(book, name, edited);
}

function changeRole(
  book: AuthStore,
  name: string,
  edit: (permissions: readonly Permission[]) => readonly Permission[] | EtcdFailure,
): AuthStore | EtcdFailure {
  const role = roleOf(book, name);
  if (role === undefined) return failures.roleNotFound;
  const edited = edit(role);
  return 'code' in edited ? edited : withRole(book, name, edited);
}

function withUser(book: AuthStore, name: string, user: User): AuthStore {
  return { ...book, users: { ...book.users, [name]: user } };
}

function withRole(book: AuthStore, name: string, permissions: readonly Permission[]): AuthStore {
  return { ...book, roles: { ...book.roles, [name]: permissions } };
}

function withoutRole(user: User, role: string): User {
  return { ...user, roles: user.roles.filter((each) => each !== role) };
}

function isSameRange(left: Pick<Permission, 'key' | 'rangeEnd'>, right: Pick<Permission, 'key' | 'rangeEnd'>): boolean {
  return left.key === right.key && left.rangeEnd === right.rangeEnd;
}

function without<Value>(named: Readonly<Record<string, Value>>, name: string): Readonly<Record<string, Value>> {
  return Object.fromEntries(Object.entries(named).filter(([each]) => each !== name));
}
