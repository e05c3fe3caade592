/**
 * The topology of a cluster as plain data: its threads, the actors on each thread, and which threads are linked.
 * Actors do not know on which thread they run.
 *
 * A design describes a thread or an actor that the `Launcher` is to start. The `entry` of a thread is its type, which
 * decides what actors it can run. A member is a machine of the cluster, and is named by the first segment of a path.
 */

import { memberOf } from '../actor/address.ts';
import type { Supervision } from '../actor/supervision.ts';
import type { ActorSpec } from '../host/cell.ts';

export interface ActorDesign {
  readonly path: string;
  readonly role: string;
  /** Returns the args as plain data. Called at each start, because some args differ after the first start. */
  readonly args: (start: 'first' | 'again') => unknown;
  /**
   * The name of a list of members that the args contain. When the list changes (`Launcher.reconfigure`), the actor gets
   * new args through the input `reconfigured`.
   */
  readonly follows?: string;
  readonly supervision?: Supervision;
  /** How the actor imitates a process. */
  readonly process?: Pick<ActorSpec, 'startupMs' | 'restartBackoffMs' | 'usesTcp'>;
}

export interface ThreadDesign {
  readonly name: string;
  readonly entry: string;
  readonly actors: readonly ActorDesign[];
  /**
   * The paths of actors that can be added while the thread is running. The links of the thread include them from the
   * beginning.
   */
  readonly reservedPaths?: readonly string[];
  /** For a thread of spawned actors: the member whose faults it shares. */
  readonly home?: string | undefined;
}

export interface Topology {
  readonly threads: ReadonlyMap<string, ThreadDesign>;
}

/** The entry of the threads that run spawned actors. */
export const spawnedEntry = 'spawned';

export function isSharedThread({ name, entry }: ThreadDesign): boolean {
  return entry === spawnedEntry && memberOf(name).includes('.');
}

/** Returns whether threads with these entries talk to each other. The thread of the user's program is `main`. */
export type AreLinked = (left: string, right: string) => boolean;

/** Returns the pairs of threads to link. `ownThread` is the name of the main thread. */
export function linksBetween(
  designs: readonly ThreadDesign[],
  ownThread: string,
  areLinked: AreLinked,
): (readonly [string, string])[] {
  const ends = [...designs.map(({ name, entry }) => ({ name, entry })), { name: ownThread, entry: 'main' }];
  return ends.flatMap((left, index) =>
    ends
      .slice(index + 1)
      .flatMap((right) => (areLinked(left.entry, right.entry) ? [[left.name, right.name] as const] : [])),
  );
}

/** Combines designs of the same thread. */
export function threadsOf(designs: readonly ThreadDesign[]): Map<string, ThreadDesign> {
  const threads = new Map<string, ThreadDesign>();
  for (const design of designs) {
    const existing = threads.get(design.name);
    threads.set(
      design.name,
      existing === undefined ? design : { ...existing, actors: [...existing.actors, ...design.actors] },
    );
  }
  return threads;
}

const actorsByMember = new WeakMap<readonly ActorDesign[], ReadonlyMap<string, readonly ActorDesign[]>>();

/** Returns the actors of one member on a thread, which can have thousands of members. */
export function actorsOf({ actors }: ThreadDesign, member: string): readonly ActorDesign[] {
  if (!actorsByMember.has(actors)) {
    const index = new Map<string, readonly ActorDesign[]>();
    for (const actor of actors) index.set(memberOf(actor.path), [...(index.get(memberOf(actor.path)) ?? []), actor]);
    actorsByMember.set(actors, index);
  }
  return actorsByMember.get(actors)?.get(member) ?? [];
}

/** Returns the paths of the actors that some members have on a thread. */
export function pathsOf(design: ThreadDesign, members: readonly string[]): readonly string[] {
  return members.flatMap((member) => actorsOf(design, member).map(({ path }) => path));
}

/** Lets an actor skip its first start-up time. That suits a whole topology, on which nothing depends yet. */
export function startingReady(spec: ActorSpec): ActorSpec {
  return spec.startupMs === undefined ? spec : { startsReady: true, ...spec };
}

/** Returns the names of all members. */
export function membersOf({ threads }: Topology): readonly string[] {
  return [...new Set([...threads.values()].flatMap(({ actors }) => actors.map(({ path }) => memberOf(path))))];
}

/** Returns the member of each spawned actor, and of each thread of such actors, that lives on one. */
export function homesOf({ threads }: Topology): readonly (readonly [name: string, member: string])[] {
  return [...threads.values()].flatMap(({ name, actors, home }) =>
    home === undefined ? [] : [name, ...actors.map(({ path }) => path)].map((each) => [each, home] as const),
  );
}
