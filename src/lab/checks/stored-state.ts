/** Reads the state of the store at a revision. */

import type { Cluster } from '../../cluster/cluster.ts';
import { type KeyRange, prefixRange } from '../../store/mvcc/key-range.ts';
import type { KeyValue, Revision } from '../../store/mvcc/key-value.ts';
import { rangeQuery } from '../../store/mvcc/transaction.ts';
import { CommittedLog } from './core/committed-log.ts';
import { prefixOf, type Selection, StoredObjects, viewOf } from './core/view.ts';

const keysPerPage = 500;

export async function readAt({ store }: Cluster, range: KeyRange, revision: number): Promise<readonly KeyValue[]> {
  const keyValues: KeyValue[] = [];
  for (let { start } = range; ; start = `${keyValues.at(-1)?.key}\0`) {
    const query = rangeQuery({ ...range, start }, { revision: revision as Revision, limit: keysPerPage });
    const page = await store.request({ type: 'range', query, serializable: false }, 'range');
    keyValues.push(...page.keyValues);
    if (!page.more) return keyValues;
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
