/**
 * Finds the pods with real programs that a fault applies to, and those among them that it misses, because it cannot be
 * enforced on them. `PodFaults` uses this to warn the user or to refuse the fault. A blocker is the reason for a miss,
 * and an end is one side of a network link, as fault rules name it.
 */

import {
  addressOfEnd,
  isHealthy,
  linkBetween,
  nameServerEnd,
  type PacketRule,
  podEnd,
  type RealPod,
} from '../../../kubernetes/ports/pod-faults.ts';
import { isWithin } from '../../../runtime/actor/address.ts';

type Rule = PacketRule & { readonly duplicate?: number; readonly reorder?: number };

/** What a fault is meant to do to pods. `of` has the names of nodes and the uids of pods. */
export type PodEffect =
  | { readonly type: 'links'; readonly rules: readonly Rule[] }
  | { readonly type: 'pause' | 'slow' | 'clock'; readonly of: readonly string[] };

export interface PodTopology {
  readonly pods: readonly RealPod[];
  readonly apiServers: readonly string[];
  /** The replicas that serve etcd's API. */
  readonly etcdServers: readonly string[];
  readonly isNode: (name: string) => boolean;
}

/** For each pod that a fault misses, by its target name: why, and what to use instead. */
export type Misses = ReadonlyMap<string, string>;

/** How many pods a message lists for each reason. */
const namesShown = 5;

/** Returns the name of a pod as a target of faults. */
export function podTargetName({ namespace, name }: { readonly namespace: string; readonly name: string }): string {
  return namespace === 'default' ? `pod/${name}` : `pod/${name} in ${namespace}`;
}

/**
 * Returns the pods that a fault misses. With the extent `whole`, it leaves out the pods that the fault misses only in
 * part.
 */
export function missesOf(effect: PodEffect, topology: PodTopology, extent: 'any' | 'whole' = 'any'): Misses {
  const misses = new Map<string, string>();
  for (const pod of topology.pods) {
    const reason = missOf(effect, pod, topology) ?? (extent === 'any' ? partialMissOf(effect, pod, topology) : null);
    if (reason !== null) misses.set(podTargetName(pod), reason);
  }
  return misses;
}

/** Returns whether rules change a connection that a real program can open. */
export function reachesProgram(rules: readonly Rule[], topology: PodTopology): boolean {
  const enforcedBy = (pod: RealPod): readonly Rule[] => rules.filter((rule) => blockerOf(rule, pod) === null);
  return topology.pods.some((pod) => concerns(enforcedBy(pod), pod, topology));
}

/** Returns a sentence such as `misses pod/a, pod/b, because ...`. */
export function missesText(misses: Misses): string {
  const parts = [...new Set(misses.values())].map((reason) => {
    const names = [...misses.keys()].filter((name) => misses.get(name) === reason);
    const rest = names.length > namesShown ? ` and ${names.length - namesShown} more` : '';
    return `${names.slice(0, namesShown).join(', ')}${rest}, because ${reason}`;
  });
  return `misses ${parts.join('; and ')}`;
}

function missOf(effect: PodEffect, pod: RealPod, topology: PodTopology): string | null {
  if (effect.type === 'links') {
    const missed = effect.rules.filter((rule) => blockerOf(rule, pod) !== null && !isLeftToBalancer(rule, topology));
    const rule = missed.find((each) => concerns([each], pod, topology));
    return rule === undefined ? null : blockerOf(rule, pod);
  }
  if (!effect.of.includes(pod.node) && !effect.of.includes(pod.uid)) return null;
  if (effect.type === 'pause') return pod.pauseBlocker;
  if (effect.type === 'clock' && pod.hasClockOfNode) return null;
  return effect.type === 'slow'
    ? 'programs in pods keep their speed: use short pauses'
    : 'programs in pods read the clock of the machine: use pause to make them late';
}

function partialMissOf(effect: PodEffect, pod: RealPod, topology: PodTopology): string | null {
  const { links = null, pause = null } = pod.partialMisses ?? {};
  return missOf(effect, { ...pod, networkBlocker: links, pauseBlocker: pause }, topology);
}

function blockerOf({ drop = 0, delayMinMs = 0, delayMaxMs = delayMinMs }: Rule, pod: RealPod): string | null {
  if (drop === 0 && delayMaxMs === 0) return 'only tells of actors are duplicated and reordered: use drop or delay';
  if (pod.networkBlocker !== null || delayMaxMs === 0) return pod.networkBlocker;
  return pod.runtime === 'worker' ? null : `the runtime ${pod.runtime} cannot delay packets: use the runtime worker`;
}

/**
 * A master that is cut off from everyone is also cut off from the balancer, and so from all of its clients, except for
 * those of etcd's API.
 */
function isLeftToBalancer({ from, to, drop }: Rule, { apiServers, etcdServers }: PodTopology): boolean {
  const named = from === '*' ? to : from;
  if (etcdServers.some((server) => isWithin(server, named))) return false;
  return drop === 1 && (from === '*' || to === '*') && apiServers.some((server) => isWithin(server, named));
}

/** Returns whether a rule applies to a link between a pod and anything that it can connect to. */
function concerns(
  rules: readonly Rule[],
  pod: RealPod,
  { pods, apiServers, etcdServers, isNode }: PodTopology,
): boolean {
  const cuts = rules.map((rule) => ({ ...rule, drop: 1 }));
  const ends = rules.flatMap(({ from, to }) => [from, to]);
  // Fake pods are not reported, so each named pod, and each node at the far end of a link, stands for one.
  const linked = rules.flatMap(({ from, to }) => (from === '*' || to === '*' ? [] : [from, to]));
  const peers = [
    nameServerEnd,
    ...apiServers,
    ...etcdServers,
    ...pods.map(endOf),
    ...ends.filter((end) => addressOfEnd(end) !== null),
    ...linked.filter(isNode).map((node) => podEnd(node, 'any')),
  ];
  return peers.some((peer) => !isHealthy(linkBetween(cuts, endOf(pod), peer)));
}

function endOf({ node, address }: RealPod): string {
  return podEnd(node, address ?? 'host');
}
