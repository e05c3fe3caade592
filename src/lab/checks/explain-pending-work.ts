/**
 * Explains why an object has not converged, for the report of a liveness violation. It finds the actor that is
 * responsible for the next step (the `debtor`), and adds the diagnosis of `cluster.why`.
 */

import type { Cluster } from '../../cluster/cluster.ts';
import { controllersPath, schedulerPath } from '../../cluster/topology/names.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';
import { attempt } from '../common/attempt.ts';
import type { Stuck } from '../stress/core/verdict.ts';
import { kindOf } from './core/cluster-state.ts';
import type { PendingWork } from './core/convergence.ts';

/** `others` is all long-pending work. A stale informer of the same actor can be the cause. */
export async function explainPendingWork(
  cluster: Cluster,
  work: Omit<PendingWork, 'claim' | 'id'>,
  others: readonly PendingWork[],
): Promise<Stuck> {
  const { key, object } = work;
  const debtor = work.actor ?? (await actorOf(cluster, work));
  const caches = others.filter(({ actor, text }) => actor !== undefined && actor === debtor && text !== work.text);
  const notes = caches.slice(0, 2).map(({ text }) => `Its cache differs from the store: ${text}.`);
  if (object !== undefined) {
    const { name, namespace = 'default' } = object.metadata;
    const kind = kindOf(object).split('/').toReversed().join('.').toLowerCase();
    const why = await attempt(() => cluster.why(`${kind}/${name}`, { namespace }));
    if (why.type === 'done' && why.value.cause !== null) notes.push(`why: ${why.value.text.split('\n', 1)[0]}`);
  }
  return { object: key?.replace('/registry/', ''), debtor, notes };
}

/** Of the controllers and schedulers, only those of the leading master are responsible for any work. */
async function actorOf(cluster: Cluster, { component, object }: Partial<PendingWork>): Promise<string | undefined> {
  if (component === undefined || object === undefined) return undefined;
  if (component === 'kubelet')
    return `${object.kind === 'Node' ? object.metadata.name : (object as Pod).spec.nodeName}/kubelet`;
  const { controllers, scheduler } = await cluster.inspection.status.holders();
  if (component === 'scheduler') return scheduler === null ? undefined : schedulerPath(scheduler);
  return controllers === null ? undefined : `${controllersPath(controllers)}/${component}`;
}
