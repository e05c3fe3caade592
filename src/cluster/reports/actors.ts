/**
 * Implements `cluster.actors()`: asks each thread for the state of its actors, and combines the replies into a tree.
 * For a thread that does not respond, the state is inferred from its last events and the active faults.
 */

import type { Fabric } from '../../runtime/fabric/fabric.ts';
import type { Launcher } from '../../runtime/fabric/launcher.ts';
import { isSlowed } from '../../runtime/fabric/slowdown.ts';
import type { ThreadSupervisor } from '../../runtime/fabric/thread-supervisor.ts';
import type { HostReport } from '../../runtime/host/host-report.ts';
import type { Faults } from '../fabric/faults.ts';
import { type ActorInfo, type ActorRow, treeOf } from './core/actor-tree.ts';
import type { DeadLetterLog } from './dead-letter-log.ts';

export interface ActorSources {
  readonly fabric: Fabric;
  readonly launcher: Launcher;
  readonly supervisor: ThreadSupervisor;
  readonly faults: Faults;
  readonly deadLetters: DeadLetterLog;
}

type Reports = ReadonlyMap<string, HostReport | null>;
type ObservedActor = Pick<ActorRow, 'thread' | 'state' | 'mailbox'> & { readonly incarnation: number };

/** Additional time for the report of a thread, for each actor of the cluster. */
const extraMsPerActor = 0.1;

export async function readActors(sources: ActorSources): Promise<ActorInfo[]> {
  const { fabric, launcher, deadLetters } = sources;
  const designs = [...launcher.topology.threads.values()];
  const count = designs.reduce((sum, { actors }) => sum + actors.length, launcher.children.all().length);
  const asked = designs.map(async ({ name }) => [name, await fabric.inspect(name, count * extraMsPerActor)] as const);
  const reports = new Map(await Promise.all(asked));
  // A later entry for a path replaces an earlier one.
  const observed = new Map([...expected(sources, reports), ...absent(reports), ...present(sources, reports)]);
  return treeOf(
    Array.from(observed, ([path, { thread, state, mailbox, incarnation }]) => {
      const restarts = Math.max(0, incarnation - launcher.firstIncarnationAt(path));
      return { path, thread, state, restarts, mailbox, deadLetters: deadLetters.countOf(path) };
    }),
  );
}

/** Returns the actors that the cluster knows of, in the state that they have unless their thread reports another. */
function* expected(sources: ActorSources, reports: Reports): Iterable<[string, ObservedActor]> {
  const { launcher } = sources;
  for (const { name: thread, actors } of launcher.topology.threads.values()) {
    const isSilent = !reports.get(thread);
    const usual = isSilent ? stateWithoutReply(sources, thread) : 'stopped';
    for (const { path } of actors) {
      const state = launcher.isActorKilled(path) ? 'killed' : usual;
      yield [path, { thread, state, mailbox: mailboxIn(state), incarnation: launcher.incarnationAt(path) }];
    }
  }
  for (const { path, thread, incarnation } of launcher.children.all()) {
    if (!reports.get(thread))
      yield [path, { thread, state: stateWithoutReply(sources, thread), mailbox: null, incarnation }];
  }
  for (const { path, thread, incarnation } of [...reports.values()].flatMap((report) => report?.remote ?? [])) {
    if (reports.get(thread)) continue;
    const state = reports.has(thread) ? stateWithoutReply(sources, thread) : 'restarting';
    yield [path, { thread, state, mailbox: mailboxIn(state), incarnation }];
  }
}

function* absent(reports: Reports): Iterable<[string, ObservedActor]> {
  for (const [thread, report] of reports)
    for (const { path, state, incarnation, waiting } of report?.absent ?? [])
      yield [path, { thread, state, mailbox: waiting, incarnation }];
}

function* present({ faults }: ActorSources, reports: Reports): Iterable<[string, ObservedActor]> {
  const hostFaults = faults.hostFaults();
  for (const [thread, report] of reports) {
    for (const { path, status, incarnation, waiting } of report?.actors ?? []) {
      const state = status === 'suspended' ? 'paused' : isSlowed(hostFaults, thread, path) ? 'slowed' : 'running';
      yield [path, { thread, state, mailbox: waiting, incarnation }];
    }
  }
}

/** Returns the state of the actors of a thread that has not replied. */
function stateWithoutReply({ fabric, launcher, supervisor, faults }: ActorSources, thread: string): ActorRow['state'] {
  if (launcher.isUp(thread)) return fabric.isPaused(thread) || faults.isClusterPaused ? 'paused' : 'unresponsive';
  if (launcher.isDownOnPurpose(thread)) return 'killed';
  return supervisor.hasGivenUp(thread) ? 'stopped' : 'restarting';
}

function mailboxIn(state: ActorRow['state']): 0 | null {
  return state === 'paused' || state === 'unresponsive' ? null : 0;
}
