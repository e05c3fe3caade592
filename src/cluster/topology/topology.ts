/**
 * The topology of a cluster as plain data: its threads, the actors on each thread, and the links between threads.
 * Actors do not know on which thread they run.
 */

import { memberOf } from '../../runtime/actor/address.ts';
import type { Supervision } from '../../runtime/actor/supervision.ts';

/**
 * A list in the args of an actor that can change while the actor is running: the replicas of the store, or the masters
 * that serve.
 */
export type MemberList = 'replicas' | 'masters';

export interface ActorPlan {
  readonly path: string;
  readonly role: string;
  /** Returns the args as plain data. Called at each start, because some args differ after the first start. */
  readonly args: (start: 'first' | 'again') => unknown;
  /**
   * The list that the args contain. When the list changes, the actor gets new args through the input `reconfigured`.
   */
  readonly follows?: MemberList;
  readonly supervision?: Supervision;
}

export interface ThreadDesign {
  readonly name: string;
  readonly entry: string;
  readonly actors: readonly ActorPlan[];
  /**
   * The paths of actors that can be added while the thread is running. The links of the thread include them from the
   * beginning.
   */
  readonly mayHold?: readonly string[];
  /** For the thread of a spawned actor: the member whose faults it shares. */
  readonly home?: string | undefined;
}

export interface Topology {
  readonly threads: ReadonlyMap<string, ThreadDesign>;
  /** Pairs of thread names. Each pair occurs once. */
  readonly links: readonly (readonly [string, string])[];
}

/** Kinds of threads that combine several others. */
const kindsOf: Readonly<Record<string, readonly string[]>> = {
  master: ['store', 'api', 'control'],
  masters: ['store', 'api', 'control', 'balancer'],
  'etcd-master': ['store', 'api', 'control'],
  'etcd-store': ['store'],
};

/** Kinds of threads that are linked with each other; `main` is the thread of user code. */
const linkedKinds: readonly (readonly [string, string])[] = [
  ['store', 'store'],
  ['store', 'api'],
  ['store', 'control'],
  ['control', 'control'],
  ['api', 'api'],
  ['api', 'control'],
  ['api', 'node'],
  ['api', 'balancer'],
  ['balancer', 'node'],
  ['etcd', 'store'],
  ['custom', 'store'],
  ['custom', 'api'],
  ['custom', 'custom'],
  ['main', 'custom'],
  ['main', 'store'],
  ['main', 'api'],
  ['main', 'control'],
  ['main', 'node'],
  ['main', 'balancer'],
  ['main', 'registry'],
  ['main', 'etcd'],
];

/** Returns the pairs of threads to link. `ownThread` is the name of the main thread. */
export function linksBetween(designs: readonly ThreadDesign[], ownThread: string): (readonly [string, string])[] {
  const ends = [...designs.map(({ name, entry }) => ({ name, entry })), { name: ownThread, entry: 'main' }];
  return ends.flatMap((left, index) =>
    ends
      .slice(index + 1)
      .flatMap((right) => (areLinked(left.entry, right.entry) ? [[left.name, right.name] as const] : [])),
  );
}

function areLinked(left: string, right: string): boolean {
  const lefts = kindsOf[left] ?? [left];
  const permissions = kindsOf[right] ?? [right];
  const isPair = (one: string, other: string): boolean =>
    (lefts.includes(one) && permissions.includes(other)) || (lefts.includes(other) && permissions.includes(one));
  return linkedKinds.some(([one, other]) => isPair(one, other));
}

/** Combines designs of the same thread. */
export function threadsOf(designs: readonly ThreadDesign[]): Map<string, ThreadDesign> {
  const threads = new Map<string, ThreadDesign>();
  for (const design of designs) {
    const standing = threads.get(design.name);
    threads.set(design.name, standing === undefined ? design : joined(standing, design.actors));
  }
  return threads;
}

/** Returns a thread with additional actors. */
export function joined(design: ThreadDesign, actors: readonly ActorPlan[]): ThreadDesign {
  return { ...design, actors: [...design.actors, ...actors] };
}

/** The actors that have a thread of their own in some clusters, by the name of this thread. */
const threadParts: Readonly<Record<string, readonly string[]>> = {
  api: ['apiserver', 'gateway'],
  control: ['controllers', 'scheduler'],
};

/** The target of a name: whole threads, or some actors of a thread. */
export type MemberTarget =
  | { readonly type: 'threads'; readonly threads: readonly ThreadDesign[] }
  | { readonly type: 'actors'; readonly thread: ThreadDesign; readonly paths: readonly string[] };

/**
 * Returns the target of a name, such as `master-0`, `master-0/store`, `node-1/kubelet` or the name of a thread. Returns
 * undefined if the name is unknown.
 */
export function findTarget(topology: Topology, name: string): MemberTarget | undefined {
  const designs = [...topology.threads.values()];
  const ofMember = designs.filter((design) => memberOf(design.name) === name);
  if (ofMember.length > 0) return { type: 'threads', threads: ofMember };
  const [member = '', part = ''] = name.split('/');
  const parts = new Set((threadParts[part] ?? []).map((actor) => `${member}/${actor}`));
  const isMeant = (path: string): boolean => path === name || memberOf(path) === name || parts.has(path);
  const thread = designs.find(
    (design) => design.name === name || actorsOf(design, member).some(({ path }) => isMeant(path)),
  );
  if (thread === undefined) return undefined;
  const paths = actorsOf(thread, member)
    .map(({ path }) => path)
    .filter(isMeant);
  if (thread.name === name || paths.length === thread.actors.length) return { type: 'threads', threads: [thread] };
  return { type: 'actors', thread, paths };
}

const actorsByMember = new WeakMap<ThreadDesign, ReadonlyMap<string, readonly ActorPlan[]>>();

/** Returns the actors of one member on a thread, which can have thousands of members. */
export function actorsOf(design: ThreadDesign, member: string): readonly ActorPlan[] {
  if (!actorsByMember.has(design)) {
    const index = new Map<string, readonly ActorPlan[]>();
    for (const actor of design.actors)
      index.set(memberOf(actor.path), [...(index.get(memberOf(actor.path)) ?? []), actor]);
    actorsByMember.set(design, index);
  }
  return actorsByMember.get(design)?.get(member) ?? [];
}

/** Returns the names of all members. */
export function membersOf({ threads }: Topology): readonly string[] {
  return [...new Set([...threads.values()].flatMap(({ actors }) => actors.map(({ path }) => memberOf(path))))];
}

/** Returns the member of each spawned actor that lives on one. */
export function homesOf({ threads }: Topology): readonly (readonly [actor: string, member: string])[] {
  return [...threads.values()].flatMap(({ name, home }) => (home === undefined ? [] : [[name, home] as const]));
}
