/**
 * Lists the pairs of actors that can send messages to each other, called conversations, so that
 * ../fabric/fault-reach.ts can tell whether a network fault affects any. They are inferred from the start arguments of
 * each actor, which contain the paths that it sends to.
 */
import { hasShortcut, type ShortcutSettings } from '../../base/shortcuts.ts';
import { machineProxyPath } from '../../kubernetes/protocol/proxy.ts';
import { memberOf, parentOf } from '../../runtime/actor/address.ts';
import type { ThreadTable } from '../../runtime/fabric/thread-table.ts';
import { type ActorDesign, spawnedEntry } from '../../runtime/fabric/topology.ts';
import { etcdMember } from '../../store/protocol/etcd-member.ts';
import { storePath } from './names.ts';

/** One direction between two actors. */
export interface Conversation {
  readonly from: string;
  readonly to: string;
  readonly hasTells: boolean;
}

/**
 * Yields the conversations of all actors, including those that only a failover would begin. Those of the members in
 * `first` come first, because a cluster can have thousands. Of the children, only those in `children` are included.
 */
export function* conversationsOf(
  table: ThreadTable,
  first: readonly string[] = [],
  children: readonly string[] = [],
): Generator<Conversation> {
  const threads = [...table.threads.values()];
  const plans = threads.flatMap(({ actors }) => actors);
  const spawned = threads.flatMap(({ entry, actors }) =>
    entry === spawnedEntry ? actors.map(({ path }) => path) : [],
  );
  const isOfUser = (path: string): boolean => spawned.includes(memberOf(path));
  const ofUser = [...spawned, ...children.filter(isOfUser)];
  const servers = plans.filter(({ role }) => ['store', 'etcdStore', 'apiserver'].includes(role));
  for (const child of children) {
    const parent = isOfUser(child) ? undefined : table.actorAt(parentOf(child) ?? '')?.actor;
    if (parent === undefined) continue;
    for (const peer of peersOf(parent, table))
      if (table.actorAt(peer)?.actor.role === 'apiserver') yield* between(child, peer, false);
    yield* between(child, parent.path, false);
  }
  const early = new Set(first.flatMap((member) => table.actorsOf(member).map(({ actor }) => actor)));
  for (const plan of [...early, ...plans.filter((each) => !early.has(each))]) {
    if (isOfUser(plan.path)) continue;
    for (const peer of peersOf(plan, table)) yield* between(plan.path, peer, tells(plan, table.actorAt(peer)?.actor));
  }
  for (const path of ofUser) {
    for (const server of servers) yield* between(path, server.path, false);
    for (const other of ofUser) if (other !== path) yield* between(path, other, true);
  }
}

function between(one: string, other: string, hasTells: boolean): readonly Conversation[] {
  return [
    { from: one, to: other, hasTells },
    { from: other, to: one, hasTells },
  ];
}

function tells({ role }: ActorDesign, peer: ActorDesign | undefined): boolean {
  return role === 'store' ? peer?.role === 'store' : peer?.role === 'proxy' && role !== 'balancer';
}

function peersOf({ path, role, args }: ActorDesign, table: ThreadTable): readonly string[] {
  const given = args('again') as ShortcutSettings;
  const peers = stringsIn(given).filter((text) => text !== path && table.actorAt(text) !== undefined);
  if (role === 'etcdStore') return [...peers, etcdMember];
  // The proxy of a node and that of the machine find each other through the Node objects, and not through their
  // arguments.
  if (role === 'proxy' && path !== machineProxyPath && table.actorAt(machineProxyPath))
    return [...peers, machineProxyPath];
  const isLocal = (role === 'controllers' || role === 'scheduler') && !hasShortcut(given, 'otherMasters');
  const ownStore = storePath(memberOf(path));
  // Controllers and scheduler renew their lease at the replica of their own master, and need the others only if that
  // one fails.
  return isLocal && peers.includes(ownStore) ? peers.filter((peer) => peer === ownStore || !isStore(peer)) : peers;
}

function isStore(path: string): boolean {
  return path === storePath(memberOf(path));
}

function stringsIn(value: unknown): readonly string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(stringsIn) : [];
}
