/**
 * The read-only RPCs of etcd's Auth service, such as `UserList` and `RoleGet`. They are answered from the `AuthStore`
 * (the *book*), the document with all users and roles.
 */
import type { Draft } from '../codec.ts';
import { type EtcdFailure, failures } from '../failure.ts';
import type { ResponseHeader } from '../messages.ts';
import { type AuthStore, isRoot, roleOf, root, userOf } from './auth-store.ts';
import { authStatusResponse, nameRequest, namesResponse, roleResponse, type WirePermission } from './messages.ts';
import { accesses } from './permission.ts';

/** Returns the reply. `reader` is the user who asks; null while authentication is off. */
type Query = (
  bytes: Uint8Array,
  book: AuthStore,
  reader: string | null,
  header: ResponseHeader,
) => Uint8Array | EtcdFailure;

/** The permission of the role `root`, which has none of its own. */
const everything: Draft<WirePermission> = { access: accesses.indexOf('readwrite'), rangeEnd: '\0' };

export const bookRequests: Readonly<Record<string, Query>> = {
  '/etcdserverpb.Auth/AuthStatus': (_bytes, { isEnabled, revision }, _reader, header) =>
    authStatusResponse.encode({ header, enabled: isEnabled, authRevision: revision }),
  '/etcdserverpb.Auth/UserList': (_bytes, book, reader, header) =>
    mayManage(book, reader)
      ? namesResponse.encode({ header, names: Object.keys(book.users).sort() })
      : failures.permissionDenied,
  '/etcdserverpb.Auth/RoleList': (_bytes, book, reader, header) =>
    mayManage(book, reader)
      ? namesResponse.encode({ header, names: Object.keys(book.roles).sort() })
      : failures.permissionDenied,
  '/etcdserverpb.Auth/UserGet': (bytes, book, reader, header) => {
    const { name } = nameRequest.decode(bytes);
    if (name !== reader && !mayManage(book, reader)) return failures.permissionDenied;
    const user = userOf(book, name);
    return user === undefined ? failures.userNotFound : namesResponse.encode({ header, names: user.roles });
  },
  '/etcdserverpb.Auth/RoleGet': (bytes, book, reader, header) => {
    const { name } = nameRequest.decode(bytes);
    const isOwn = reader !== null && (userOf(book, reader)?.roles.includes(name) ?? false);
    if (!isOwn && !mayManage(book, reader)) return failures.permissionDenied;
    const role = roleOf(book, name);
    if (role === undefined) return failures.roleNotFound;
    const permissions = role.map(({ access, key, rangeEnd }) => ({ access: accesses.indexOf(access), key, rangeEnd }));
    return roleResponse.encode({ header, permissions: name === root ? [everything] : permissions });
  },
};

/** Returns whether the user may see and change all users and roles. */
export function mayManage(book: AuthStore, name: string | null): boolean {
  return name === null || isRoot(userOf(book, name));
}
