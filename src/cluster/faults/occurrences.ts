/** Tells when the trigger of a step happens, and which member it is about. */
import { defer, filter, map, type Observable } from 'rxjs';
import { type KubeObject, nameOf, uidOf } from '../../kubernetes/api/object-meta.ts';
import type { Pod } from '../../kubernetes/kinds/pod/types.ts';
import { memberOf } from '../../runtime/actor/address.ts';
import type { ApiClient } from '../api/api-client.ts';
import type { ClusterEvent } from '../events.ts';
import { isInState, type StateTrigger } from './core/triggers.ts';

export interface Occurrence {
  /** The text of the trigger. */
  readonly name: string;
  readonly member: string | null;
}

export function eventOccurrence(event: ClusterEvent): Occurrence {
  const about = event.type === 'actorFailed' ? event.fault : event;
  const { name, path = name, thread = path } = about as { name?: string; path?: string; thread?: string };
  return { name: event.type, member: thread === undefined ? null : memberOf(thread) };
}

/** Emits for each object that is in the state, and then each time an object enters it. */
export function stateOccurrences$(api: Pick<ApiClient, 'watch'>, trigger: StateTrigger): Observable<Occurrence> {
  return defer(() => {
    const inState = new Set<string>();
    return api.watch<KubeObject>(trigger.resource, trigger.where).pipe(
      filter(({ type, object }) => {
        if (type === 'BOOKMARK') return false;
        const wasIn = inState.delete(uidOf(object));
        const isIn = isInState(trigger, object, type === 'DELETED');
        if (isIn && type !== 'DELETED') inState.add(uidOf(object));
        return isIn && !wasIn;
      }),
      map(({ object }) => ({
        name: trigger.text,
        member: object.kind === 'Node' ? nameOf(object) : (object as Pod).spec?.nodeName || null,
      })),
    );
  });
}
