/** The keys of the cluster's locks and elections. */

/**
 * Returns `lock printer` or `election shard` for a key of that lock or election, or for the range of its queue. Returns
 * null for other keys.
 */
export function contestOf(key: string): string | null {
  const [, queue] = /^election-queue\/([^/]*)\/(?:[0-9a-f]+|\*)$/.exec(key) ?? [];
  if (queue !== undefined) return `election ${queue.replaceAll('%2F', '/').replaceAll('%25', '%')}`;
  const [, type, name] = /^(lock)\/(.+)\/(?:[0-9a-f]+|\*)$/.exec(key) ?? /^(election)\/(.+)$/.exec(key) ?? [];
  return type === undefined ? null : `${type} ${name}`;
}

/** The type of the reads with which a contender finds out whether it still has to wait. */
export const checking = 'check';
