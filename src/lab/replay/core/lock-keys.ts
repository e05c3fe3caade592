/** Recognizes the store keys of the cluster's locks and elections, so that traces can name them. */

/**
 * Returns `lock printer` for the key `lock/printer/1a2b`, and `election shard` for `election/shard` or
 * `election-queue/shard/1a2b`. A `*` in place of the hex suffix stands for the whole queue. Returns null for other
 * keys.
 */
export function lockOrElectionOf(key: string): string | null {
  const [, queue] = /^election-queue\/([^/]*)\/(?:[0-9a-f]+|\*)$/.exec(key) ?? [];
  if (queue !== undefined) return `election ${queue.replaceAll('%2F', '/').replaceAll('%25', '%')}`;
  const [, type, name] = /^(lock)\/(.+)\/(?:[0-9a-f]+|\*)$/.exec(key) ?? /^(election)\/(.+)$/.exec(key) ?? [];
  return type === undefined ? null : `${type} ${name}`;
}

/**
 * The message type of the reads with which a client that waits for a lock or election checks whether it must still
 * wait.
 */
export const checking = 'check';
