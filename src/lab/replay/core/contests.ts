/** The keys of the cluster's locks and elections. */

/** Returns `lock printer` or `election shard` for a key of that lock or election, and null for other keys. */
export function contestOf(key: string): string | null {
  const [, type, name] = /^(lock)\/(.+)\/[0-9a-f]+$/.exec(key) ?? /^(election)\/(.+)$/.exec(key) ?? [];
  return type === undefined ? null : `${type} ${name}`;
}
