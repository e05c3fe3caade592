/**
 * Orders a list after a strategic merge patch. Items that the patch names are in the order of the patch, and the others
 * are in the order of the server. Another item comes before a named one if it did so on the server.
 *
 * Example: server [a b c d], patch order [d x b]. The named items are d x b, the others are a c. On the server, a and c
 * were before d, so they come first. Result [a c d x b].
 * Models apimachinery pkg/util/strategicpatch/patch.go normalizeElementOrder.
 */
import { fieldOf, isJsonObject, type Json } from '../json/json.ts';
import { jsonText } from '../json/json-text.ts';

/** Identifies an item: a scalar with its type, or the value of the merge key. */
export type Identity = string;

/** Returns the identity of `item`. Different scalars and keys have different identities. */
export function identityOf(item: Json, mergeKey: string | undefined): Identity {
  const key = mergeKey !== undefined && isJsonObject(item) ? (fieldOf(item, mergeKey) ?? null) : item;
  return typeof key === 'string' ? `s${key}` : jsonText(key);
}

/** Returns `items` in order. `wanted` and `server` can contain items that are not in `items`. Takes linear time. */
export function orderMerged(
  items: readonly Json[],
  wanted: readonly Json[],
  server: readonly Json[],
  mergeKey: string | undefined,
): Json[] {
  const wantedRank = ranks(wanted, mergeKey);
  const serverRank = ranks(server, mergeKey);
  const ranked = items.map((item) => ({ item, identity: identityOf(item, mergeKey) }));
  const rank = (of: ReadonlyMap<Identity, number>, identity: Identity): number => of.get(identity) ?? of.size;
  const named = ranked
    .filter(({ identity }) => wantedRank.has(identity))
    .sort((left, right) => rank(wantedRank, left.identity) - rank(wantedRank, right.identity));
  const others = ranked
    .filter(({ identity }) => !wantedRank.has(identity))
    .sort((left, right) => rank(serverRank, left.identity) - rank(serverRank, right.identity));
  const result: Json[] = [];
  let next = 0;
  for (const { item, identity } of named) {
    const index = serverRank.get(identity) ?? -1;
    for (; next < others.length; next += 1) {
      const other = others[next] as (typeof others)[number];
      if ((serverRank.get(other.identity) ?? Number.POSITIVE_INFINITY) > index) break;
      result.push(other.item);
    }
    result.push(item);
  }
  for (; next < others.length; next += 1) result.push((others[next] as (typeof others)[number]).item);
  return result;
}

function ranks(items: readonly Json[], mergeKey: string | undefined): ReadonlyMap<Identity, number> {
  const found = new Map<Identity, number>();
  for (const item of items) {
    const identity = identityOf(item, mergeKey);
    if (!found.has(identity)) found.set(identity, found.size);
  }
  return found;
}
