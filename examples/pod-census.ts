/**
 * An example of your own actor. It keeps the ConfigMap `pod-census` up to date, which has the number of pods on each
 * node.
 *
 *     const cluster = await Cluster.start({ masters: 3, nodes: 3 });
 *     const census = await cluster.spawn('census', 'examples/pod-census.ts');
 *     await cluster.apply('web.yaml');
 *     await (await cluster.leader()).kill(); // The actor continues with the other masters.
 *     console.log(await census.ask('total'));
 *
 * The actor runs on its own thread, or in virtual time in a simulated cluster. So time operators need `scheduler`, and
 * random numbers come from `random`. If you spawn it twice under two names, one actor writes, and the other takes over
 * when the first one dies. If the actor fails, it is restarted.
 */
import { combineLatest, debounceTime, EMPTY, switchMap, tap } from 'rxjs';
import { defineActor, type Pod } from 'threemaster';

export default defineActor(import.meta.url, ({ api, scheduler, leadership$ }) => {
  const nodeOf = new Map<string, string>();

  const podChanges$ = api.watch$<Pod>('pods').pipe(
    tap(({ type, object: { metadata, spec } }) => {
      if (type === 'deleted' || !spec.nodeName) nodeOf.delete(metadata.uid ?? '');
      else nodeOf.set(metadata.uid ?? '', spec.nodeName);
    }),
    // A rollout changes many pods at once.
    debounceTime(50, scheduler),
  );
  const written$ = combineLatest([leadership$('pod-census'), podChanges$]).pipe(
    // All actors use the same field manager, so a field that is left out is removed, whichever actor wrote it.
    switchMap(([turn]) => turn?.api.apply$(configMapOf(nodeOf), { fieldManager: 'pod-census' }) ?? EMPTY),
  );
  return { asks: { total: () => nodeOf.size }, run: () => written$ };
});

function configMapOf(nodeOf: ReadonlyMap<string, string>) {
  const counts: Record<string, number> = {};
  for (const node of nodeOf.values()) counts[node] = (counts[node] ?? 0) + 1;
  const data = Object.fromEntries(Object.entries(counts).map(([node, count]) => [node, String(count)]));
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'pod-census', namespace: 'default' }, data };
}
