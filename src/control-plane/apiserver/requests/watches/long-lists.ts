/**
 * Orders the long lists of the cluster's own actors. After a failover, the new leaders list all pods and nodes many
 * times at once. The scheduler's lists go first, because no pod starts without them. The others wait for the list of
 * the same objects that is furthest behind and then advance together, so each chunk is rendered, sent and parsed once.
 * They end one at a time, because an informer passes on all its objects in one step, during which its thread is busy.
 *
 * A list does not wait for a client without credit, and its total wait is bounded (`framesPerWait` in watcher.ts).
 */
import { listEnd, type Watcher } from './watcher.ts';

/** No key is smaller. */
const beginning = '';

/** Returns the key at which a long list has to wait in this flush, for each that has one. */
export function listStops(watchers: Iterable<Watcher>): ReadonlyMap<Watcher, string> {
  const lists = [...watchers].filter(({ listedKey }) => listedKey !== undefined);
  if (lists.some(({ plan }) => plan.isOfScheduler))
    return new Map(lists.filter(({ plan }) => !plan.isOfScheduler).map((list) => [list, beginning]));
  const stops = new Map<Watcher, string>();
  for (const alike of Map.groupBy(lists, subjectOf).values()) {
    const [last = listEnd, next = listEnd] = [...new Set(alike.map(({ listedKey }) => listedKey))].sort();
    for (const list of alike) stops.set(list, list.listedKey === last ? next : last);
  }
  const ending = lists.find(({ listedKey }) => listedKey === listEnd);
  if (ending !== undefined) stops.delete(ending);
  return stops;
}

function subjectOf({ plan: { form, selection } }: Watcher): string {
  return [form.served.stored.prefix, form.key, selection.namespace].join();
}
