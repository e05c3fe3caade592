/**
 * Records the crashes and the unhandled messages of a user's actors as incidents. A fault can explain a crash that a
 * failed request has caused, because an actor may leave such errors to its supervisor.
 */
import type { Subscription } from 'rxjs';
import type { ClusterEvent, LogEntry } from '../../cluster/events.ts';
import { withoutNumbers } from '../../cluster/faults/core/requests.ts';
import type { ClusterView } from '../../cluster/inspection.ts';
import { isBuiltIn } from '../../cluster/topology/core/built-in-paths.ts';
import { exceptionLogMessage } from '../../kubernetes/protocol/contained-exception.ts';
import { memberOf } from '../../runtime/actor/address.ts';
import { isCausedByFault } from '../common/attempt.ts';
import { builtInPod } from './core/evidence/containers.ts';
import type { Topic } from './core/incidents.ts';
import type { IncidentLog } from './incident-log.ts';
import { scriptedCrash } from './workloads/actors/spawning.ts';

export const actorCrashes: Topic = { about: 'actors', claim: 'only faults crash them', outcome: 'violated' };

const lostMessages: Topic = { about: 'actors', claim: 'they handle their messages', outcome: 'unknown' };
/** The cause of a crash can lie as far back as a request or a watch takes to time out. */
const requestMaxMs = 60_000;

export function watchActorCrashes(view: ClusterView, log: IncidentLog): Subscription {
  const startsMs = new Map<string, number>();
  return view.events$.subscribe((event) => {
    const atMs = view.clock.trueMs();
    if (event.type === 'actorStarted') startsMs.set(event.path, atMs);
    if (event.type === 'deadLetters' && event.reason === 'unhandled' && view.spawned().includes(memberOf(event.to))) {
      const name = `actor ${withoutNumbers(event.to)} has no handler for ${event.messageType}`;
      if (!builtInPod.test(event.to))
        log.add({ topic: lostMessages, name, error: '', atMs, healthyMs: atMs, excuse: 'none' });
    }
    if (ownerOfCrash(view, event) !== 'user') return;
    const crash = (place: string, type: string, error: string, excuse: 'fault' | 'none'): void => {
      const name = `actor ${withoutNumbers(place)} crashed with ${type}`;
      const healthyMs = Math.max(startsMs.get(place) ?? -Infinity, atMs - requestMaxMs);
      log.add({ topic: actorCrashes, name, place, error, atMs, healthyMs, excuse });
    };
    if (event.type === 'threadCrashed') crash(event.thread, 'its thread', event.reason, 'none');
    if (event.type !== 'actorFailed') return;
    const { path, error } = event.fault;
    const isOfRequest = isCausedByFault(error);
    // The built-in workloads crash their actors on purpose.
    if (error.name === scriptedCrash || (isOfRequest && builtInPod.test(path))) return;
    const frames = error.stack?.match(/^\s+at (?!.*node_modules).*/gm) ?? [];
    crash(path, error.name, [error.message, ...frames].join('\n'), isOfRequest ? 'fault' : 'none');
  });
}

/** Returns whether a part of the cluster has crashed, or has logged an exception that it contained to one object. */
export function isCrashOfCluster(view: ClusterView, item: ClusterEvent | LogEntry): boolean {
  return 'type' in item ? ownerOfCrash(view, item) === 'cluster' : item.message === exceptionLogMessage;
}

/** Returns whose crash an event reports, or null for other events. */
function ownerOfCrash(view: ClusterView, event: ClusterEvent): 'user' | 'cluster' | null {
  if (event.type !== 'actorFailed' && event.type !== 'threadCrashed') return null;
  const name = event.type === 'actorFailed' ? event.fault.path : event.thread;
  // A child on another thread can crash after its parent has left the list of spawned actors.
  const isChild = event.type === 'actorFailed' && name !== memberOf(name) && !isBuiltIn(name);
  return isChild || view.spawned().includes(memberOf(name)) ? 'user' : 'cluster';
}
