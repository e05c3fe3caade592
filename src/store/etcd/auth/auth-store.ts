/**
 * The users and roles of the etcd-compatible API. They form one JSON document, the `AuthStore` (called the *book* in
 * this folder), which is replicated under a reserved key that clients cannot access. The rules model etcd
 * server/auth/store.go.
 */
import { utf8, utf8Text } from '../../../base/bytes.ts';
import type { KeyRange } from '../../mvcc/key-range.ts';

export type Access = 'read' | 'write' | 'readwrite';

export interface Permission {
  readonly access: Access;
  /** As the client gave them; a range end of null means a single key. */
  readonly key: string;
  readonly rangeEnd: string | null;
}

export interface User {
  /** The password hash. Null if the user can only authenticate with a client certificate. */
  readonly password: string | null;
  /** The revision of the book in which the password was set. Earlier tokens of the user are not valid. */
  readonly passwordRevision: number;
  readonly roles: readonly string[];
}

export interface AuthStore {
  readonly isEnabled: boolean;
  /** Grows with each change. */
  readonly revision: number;
  readonly users: Readonly<Record<string, User>>;
  readonly roles: Readonly<Record<string, readonly Permission[]>>;
}

export const emptyAuthStore: AuthStore = { isEnabled: false, revision: 1, users: {}, roles: {} };

/** The key of the book. It is the lowest key that etcd knows. */
export const authKey = '\0';
/** The first key that clients can name. */
const firstKey = '\0\0';

/** The user and the role that may do everything. */
export const root = 'root';

/** Returns the part of the range that clients can see. */
export function withoutBook(range: KeyRange): KeyRange {
  return range.start > authKey ? range : { start: firstKey, end: range.end };
}

export function encodeAuthStore(book: AuthStore): Uint8Array {
  return utf8(JSON.stringify(book));
}

export function decodeAuthStore(bytes: Uint8Array): AuthStore {
  return JSON.parse(utf8Text(bytes)) as AuthStore;
}

export function userOf(book: AuthStore, name: string): User | undefined {
  return Object.hasOwn(book.users, name) ? book.users[name] : undefined;
}

export function roleOf(book: AuthStore, name: string): readonly Permission[] | undefined {
  return Object.hasOwn(book.roles, name) ? book.roles[name] : undefined;
}

export function isRoot(user: User | undefined): boolean {
  return user?.roles.includes(root) ?? false;
}
