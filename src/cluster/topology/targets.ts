/**
 * Resolves the name in a fault, such as `master-0` or `master-0/store`, to the threads or single actors that the fault
 * must hit. The result depends on which actors share a thread in this cluster.
 */
import { memberOf } from '../../runtime/actor/address.ts';
import type { ThreadTable } from '../../runtime/fabric/thread-table.ts';
import { isSharedThread, type ThreadDesign } from '../../runtime/fabric/topology.ts';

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
export function findTarget(table: ThreadTable, name: string): MemberTarget | undefined {
  const actor = table.actorAt(name);
  // Even the only actor of a shared thread does not stand for the thread, because others can join it.
  if (actor !== undefined && isSharedThread(actor.thread))
    return { type: 'actors', thread: actor.thread, paths: [name] };
  const ofMember = table.threadsOf(name);
  // A master on a shared thread can have a thread for etcd's API, which follows its store; see `fronts`.
  const storeThread = table.actorAt(`${name}/store`)?.thread;
  const isSharing = storeThread !== undefined && memberOf(storeThread.name) !== name;
  if (ofMember.length > 0 && !isSharing) return { type: 'threads', threads: ofMember };
  const named = table.threads.get(name);
  if (named !== undefined) return { type: 'threads', threads: [named] };
  const [member = '', part = ''] = name.split('/');
  const parts = new Set((threadParts[part] ?? []).map((each) => `${member}/${each}`));
  const isMeant = (path: string): boolean => path === name || memberOf(path) === name || parts.has(path);
  const meant = table.actorsOf(member).filter(({ actor }) => isMeant(actor.path));
  const thread = storeThread ?? meant[0]?.thread;
  if (thread === undefined) return undefined;
  const paths = meant.filter((each) => each.thread === thread).map(({ actor }) => actor.path);
  return paths.length === table.countOn(thread.name)
    ? { type: 'threads', threads: [thread] }
    : { type: 'actors', thread, paths };
}

/** Returns the paths of the actors of a target. */
export function pathsOfTarget(target: MemberTarget): readonly string[] {
  return target.type === 'actors' ? target.paths : pathsOn(target.threads);
}

export function pathsOn(threads: readonly ThreadDesign[]): readonly string[] {
  return threads.flatMap(({ actors }) => actors.map(({ path }) => path));
}

/**
 * For each server actor, its front: the actor of the same master that holds its sockets. To clients, the two are one
 * process.
 */
const fronts: Readonly<Record<string, string>> = { apiserver: 'gateway', store: 'etcd' };

/** Returns the fronts of the actors at `paths`, except for those that are in `paths` themselves. */
export function frontsOf(table: ThreadTable, paths: readonly string[]): readonly MemberTarget[] {
  return paths.flatMap((path) => {
    const member = memberOf(path);
    const front = `${member}/${fronts[path.slice(member.length + 1)]}`;
    return (table.actorAt(front) !== undefined && !paths.includes(front) && findTarget(table, front)) || [];
  });
}
