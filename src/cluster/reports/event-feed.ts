/** Describes the events of a cluster in a few words each: faults, elections, and log entries of its actors. */
import { EMPTY, map, merge, mergeMap, type Observable, of } from 'rxjs';
import type { ClusterEvent, Leadership, LogEntry } from '../events.ts';
import type { TimelineEntry } from './core/timeline-entry.ts';

type WithoutTime<Entry> = Entry extends unknown ? Omit<Entry, 'atMs'> : never;
/** An entry of a timeline without its time. */
export type FeedEntry = WithoutTime<TimelineEntry>;

export interface FeedSources {
  readonly events$: Observable<ClusterEvent>;
  readonly storeLeader$: Observable<Leadership>;
  readonly logs$: Observable<LogEntry>;
}

/** Emits each event at once. Debug log entries are left out. */
export function eventFeed({ events$, storeLeader$, logs$ }: FeedSources): Observable<FeedEntry> {
  return merge(
    events$.pipe(mergeMap(fromEvent)),
    storeLeader$.pipe(
      map(
        ({ leader, term }): FeedEntry => ({
          type: 'leader',
          about: leader,
          term,
          text: `leads the store in term ${term}`,
        }),
      ),
    ),
    logs$.pipe(mergeMap(fromLog)),
  );
}

function fromLog({ actor, level, message, fields }: LogEntry): Observable<FeedEntry> {
  if (level === 'debug') return EMPTY;
  const description = Object.keys(fields).length === 0 ? '' : ` ${JSON.stringify(fields)}`;
  return of({ type: 'log', about: actor, level, text: `${level}: ${message}${description}` });
}

function fromEvent(event: ClusterEvent): Observable<FeedEntry> {
  const description = describeEvent(event);
  return description === null ? EMPTY : of({ type: 'event', ...description });
}

/** Returns null for events that are not worth reading, such as normal starts of actors, or that the log has. */
export function describeEvent(event: ClusterEvent): { readonly about: string; readonly text: string } | null {
  switch (event.type) {
    case 'actorFailed':
      return { about: event.fault.path, text: `failed: ${event.fault.error.message}` };
    case 'threadCrashed':
      return { about: event.thread, text: `crashed: ${event.reason}` };
    case 'killed':
    case 'paused':
    case 'slowed':
    case 'resumed':
    case 'restarted':
      return { about: event.name, text: event.type };
    case 'faultBegan':
    case 'faultHealed': {
      const change = event.type === 'faultBegan' ? 'begins' : 'ends';
      return { about: event.targets.join(', '), text: `${event.fault} ${change}` };
    }
    case 'masterAdded':
      return { about: event.name, text: 'joined' };
    case 'masterRemoved':
      return { about: event.name, text: 'left' };
    case 'partitioned':
      return { about: '', text: `partitioned: ${event.groups.map((group) => group.join(', ')).join(' | ')}` };
    case 'healed':
      return { about: '', text: 'healed' };
    case 'stopped':
      return { about: '', text: 'stopped' };
    case 'ready':
    case 'actorStarted':
    case 'actorEnded':
    case 'deadLetters':
      return null;
  }
}
