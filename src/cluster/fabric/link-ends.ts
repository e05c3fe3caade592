/**
 * Translates the names in network fault rules, such as `master-0` or `*`, into actor paths. The host of each thread
 * compares these paths with the sender and receiver of a message. An end is one side of a link. link-faults.ts calls
 * this before it distributes the rules.
 */
import { kubeletOf } from '../../kubernetes/protocol/kubelet.ts';
import { runtimeOf } from '../../kubernetes/protocol/runtime.ts';
import { isWithin, memberOf } from '../../runtime/actor/address.ts';
import type { ThreadTable } from '../../runtime/fabric/thread-table.ts';
import { homesOf } from '../../runtime/fabric/topology.ts';
import type { FaultRule, PlacedRule } from '../../runtime/host/faults/link-faults.ts';
import { apiServerPath, etcdPath, gatewayPath, storePath } from '../topology/names.ts';
import { findTarget, pathsOfTarget } from '../topology/targets.ts';

export interface LinkEnds {
  readonly topology: ThreadTable;
  readonly isChild: (name: string) => boolean;
}

/**
 * Returns the actor that represents the process of `path`. A server and the actor that listens on its port count as one
 * process, so no network fault can come between them.
 */
export function processOf(path: string): string {
  const member = memberOf(path);
  if (path === gatewayPath(member)) return apiServerPath(member);
  return path === etcdPath(member) ? storePath(member) : path;
}

/** Returns the rules that hosts need to carry out `rule`. */
export function resolveRule(rule: FaultRule, ends: LinkEnds): readonly FaultRule[] {
  const { topology, isChild } = ends;
  const isInside = rule.from !== '*' && memberOf(rule.from) === memberOf(rule.to);
  if (isInside) return rulesInside(rule, ends);
  const except = (rule.except ?? []).flatMap((name) => scopesOf(topology, name));
  return scopesOf(topology, rule.from).flatMap((from) =>
    scopesOf(topology, rule.to).map((to): FaultRule => {
      if (from !== '*' && to !== '*') return { ...rule, from, to };
      // For a child, `*` means all other actors. For anything else, it means the other members.
      const named = from === '*' ? to : from;
      return { ...rule, from, to, except: named === '*' || isChild(named) ? except : [...except, memberOf(named)] };
    }),
  );
}

/**
 * Returns the rules that the sockets of pods need to carry out `rule`. `podsOf` returns the paths of the pods of a
 * name, or null if it names none.
 */
export function resolveForPods(
  rule: FaultRule,
  topology: ThreadTable,
  podsOf: (name: string) => readonly string[] | null,
): readonly FaultRule[] {
  const endsOf = (name: string): readonly string[] => podsOf(name) ?? outermost(scopesOf(topology, name));
  const except = (rule.except ?? []).flatMap(endsOf);
  return endsOf(rule.from).flatMap((from) =>
    endsOf(rule.to).flatMap((to) => {
      if (from === to && from !== '*') return [];
      // For a pod, `*` means all others. For anything else, it means the other members.
      const named = from === '*' ? rule.to : rule.from;
      const own = named === '*' || podsOf(named) !== null ? [] : [memberOf(from === '*' ? to : from)];
      return [{ ...rule, from, to, except: [...except, ...own] }];
    }),
  );
}

/** Reduces paths to one for each process, and to the name of a node if they include all of that node. */
function outermost(paths: readonly string[]): readonly string[] {
  const all = new Set(paths);
  const isWholeNode = (member: string): boolean => all.has(kubeletOf(member)) && all.has(runtimeOf(member));
  return [...new Set(paths.map((path) => (isWholeNode(memberOf(path)) ? memberOf(path) : processOf(path))))];
}

/** Lets the rules of members apply to the spawned actors that live on them. */
export function withHomes(rules: readonly FaultRule[], topology: ThreadTable): readonly PlacedRule[] {
  const homes = Object.fromEntries(homesOf(topology));
  if (Object.keys(homes).length === 0) return rules;
  // Spawned actors rely on the order of their messages, unless a rule names them.
  return rules.map((rule) => (rule.duplicate || rule.reorder ? rule : { homes, ...rule }));
}

/** Returns a rule for each link between two processes of one member, unless both names cover both processes. */
function rulesInside(rule: FaultRule, { topology, isChild }: LinkEnds): readonly FaultRule[] {
  const processesOf = (name: string): readonly string[] => {
    const target = isChild(name) ? undefined : findTarget(topology, name);
    return target === undefined ? [name] : [...new Set(pathsOfTarget(target).map(processOf))];
  };
  const ofMember = (name: string) => processesOf(name).filter((path) => isWithin(path, memberOf(name)));
  const senders = ofMember(rule.from);
  const receivers = ofMember(rule.to);
  return senders.flatMap((from) =>
    receivers.filter((to) => !senders.includes(to) || !receivers.includes(from)).map((to) => ({ ...rule, from, to })),
  );
}

/** The name of a thread, such as `master-0/api`, also stands for its actors, whose paths do not begin with it. */
function scopesOf(topology: ThreadTable, name: string): readonly string[] {
  if (topology.actorAt(name) !== undefined || topology.actorsOf(name).length > 0) return [name];
  const target = findTarget(topology, name);
  return [name, ...(target === undefined ? [] : pathsOfTarget(target).filter((path) => !isWithin(path, name)))];
}
