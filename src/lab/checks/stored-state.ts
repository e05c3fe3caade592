/**
 * Reads the keys or objects that the store had at a revision, page by page, for checks that need the true state and
 * cannot look into a simulation.
 */

import type { Cluster } from '../../cluster/cluster.ts';
import { type KeyRange, prefixRange } from '../../store/mvcc/key-range.ts';
import type { KeyValue, Revision } from '../../store/mvcc/key-value.ts';
import { rangeQuery } from '../../store/mvcc/transaction.ts';
import { CommittedLog } from './core/committed-log.ts';
import { prefixOf, type Selection, StoredObjects, viewOf } from './core/view.ts';

const keysPerPage = 500;

export async function readAt(cluster: Cluster, range: KeyRange, revision: number): Promise<readonly KeyValue[]> {
  return (await readPages(cluster, range, revision, keysPerPage)).keyValues;
}

/** Reads a range of any size at one revision, which is the current one for 0. With a `limit` of 0, pages are full. */
export async function readPages(
  { store }: Cluster,
  range: KeyRange,
  at: number,
  limit: number,
): Promise<{ readonly keyValues: readonly KeyValue[]; readonly revision: Revision }> {
  const keyValues: KeyValue[] = [];
  let revision = at as Revision;
  for (let { start } = range; ; start = `${keyValues.at(-1)?.key}\0`) {
    const query = rangeQuery({ ...range, start }, { revision, limit });
    const page = await store.request({ type: 'range', query, serializable: false, isPage: true }, 'range');
    if (revision === 0) revision = page.revision;
    for (const keyValue of page.keyValues) keyValues.push(keyValue);
    if (!page.more) return { keyValues, revision };
  }
}

/** Resolves with the objects that a list at this revision must have. */
export async function selectedAt(
  cluster: Cluster,
  selection: Selection,
  revision: number,
): Promise<readonly KeyValue[]> {
  const log = new CommittedLog();
  log.restart(revision, await readAt(cluster, prefixRange(prefixOf(selection.resource)), revision));
  return viewOf(log, new StoredObjects(), selection)?.at(revision) ?? [];
}
