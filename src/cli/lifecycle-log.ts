/** Logs the starts, crashes and injected faults of the members of a cluster, which cannot log them themselves. */
import type { ClusterEvent, LogEntry } from '../cluster/events.ts';
import type { ClusterView } from '../cluster/inspection.ts';
import { lifecycleActor, memberOf, startedMessage } from './core/log-sources.ts';

type Entry = Omit<LogEntry, 'wallMs'>;
type View = Pick<ClusterView, 'clock' | 'events$' | 'actorPaths'>;

/** Logs the members of a cluster that has just become ready, and from then on what happens to them. */
export function logLifecycle(view: View, log: (entry: LogEntry) => void): void {
  const write = (entry: Entry): void => log({ wallMs: view.clock.wallMs(), ...entry });
  for (const [member, components] of componentsByMember(view.actorPaths()))
    write(entryAbout(member, 'info', startedMessage, { components }));
  write(entryAbout('cluster', 'info', 'the cluster is ready', { pid: process.pid }));
  view.events$.subscribe((event) => entriesOf(event, view).forEach(write));
}

/** Returns an entry about a member, a component or the whole cluster. */
export function entryAbout(name: string, level: Entry['level'], message: string, fields: Entry['fields'] = {}): Entry {
  return { actor: name.includes('/') ? name : lifecycleActor(name), level, message, fields };
}

function entriesOf(event: ClusterEvent, view: View): readonly Entry[] {
  switch (event.type) {
    case 'actorStarted': {
      const { path, incarnation } = event;
      // Each new leader starts dozens of controllers.
      const isNewChild = path.split('/').length > 2 && incarnation === 1;
      return isNewChild ? [] : [entryAbout(path, 'info', startedMessage, { incarnation })];
    }
    case 'threadCrashed': {
      const { thread, reason } = event;
      const members = [...componentsByMember(view.actorPaths(thread)).keys()];
      return (members.length === 0 ? [thread] : members).map((name) =>
        entryAbout(name, 'error', 'crashed', { thread, reason }),
      );
    }
    case 'killed':
    case 'paused':
    case 'slowed':
    case 'resumed':
    case 'restarted':
      return [entryAbout(event.name, 'info', event.type)];
    case 'masterAdded':
    case 'masterRemoved':
      return [entryAbout(event.name, 'info', event.type === 'masterAdded' ? 'joined' : 'removed')];
    case 'partitioned':
      return [entryAbout('cluster', 'info', 'the network is partitioned', { groups: event.groups })];
    case 'healed':
      return [entryAbout('cluster', 'info', 'the network is healed')];
    case 'stopped':
      return [entryAbout('cluster', 'info', 'the cluster has stopped')];
    default:
      return [];
  }
}

function componentsByMember(paths: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const components = new Map<string, string[]>();
  for (const path of paths) {
    const member = memberOf(path);
    const own = path === member ? [] : [path.slice(member.length + 1)];
    components.set(member, [...(components.get(member) ?? []), ...own]);
  }
  return components;
}
