/**
 * Actor addresses, and functions for their paths. A path such as `shop/cart` names an actor across restarts, and the
 * incarnation number tells its successive runs apart (docs/reference/actors.md). The first segment of a path is the
 * member: the simulated machine or process that users kill, pause and partition.
 */
import { assert } from '../../base/assert.ts';

export interface Address {
  readonly path: string;
  /** Counts the incarnations of the actor at this path: 1, 2, 3. */
  readonly incarnation: number;
}

const pathPattern = /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?(\/[a-z0-9]([a-z0-9.-]*[a-z0-9])?)*$/;

/** Throws InvariantError unless `path` consists of lower-case segments with slashes between them. */
export function assertPath(path: string): void {
  assert(pathPattern.test(path), 'malformed actor path', { path });
}

/** Returns the member that a path of an actor or thread belongs to: the first segment. */
export function memberOf(path: string): string {
  const slash = path.indexOf('/');
  return slash === -1 ? path : path.slice(0, slash);
}

/** Returns the path without its last segment, or undefined if it has only one. */
export function parentOf(path: string): string | undefined {
  const slash = path.lastIndexOf('/');
  return slash === -1 ? undefined : path.slice(0, slash);
}

/** Returns the path of the corresponding actor of another member. */
export function pathOnMember(path: string, member: string): string {
  return `${member}${path.slice(memberOf(path).length)}`;
}

/** Returns whether `path` equals `scope` or lies below it: `shop` covers `shop/cart`. */
export function isWithin(path: string, scope: string): boolean {
  return path === scope || (path.length > scope.length && path.startsWith(scope) && path[scope.length] === '/');
}
