/**
 * Finds the core of a cluster: the part that must keep working during the current faults, which is a healthy, connected
 * majority of the masters and the nodes that reach it. The convergence check demands progress only from the core.
 */
import { type FaultRule, isCut } from '../../../runtime/host/faults/link-faults.ts';

export interface FaultState {
  readonly masters: readonly string[];
  /** The masters that certainly have a vote, and those that may have one. */
  readonly voters: readonly string[];
  readonly possibleVoters: readonly string[];
  /** The masters with an API server. Default: all. */
  readonly apiServers?: readonly string[];
  /** For each part that the cluster needs, the masters that have it. */
  readonly needed?: readonly (readonly string[])[];
  readonly nodes: readonly string[];
  readonly rules: readonly FaultRule[];
  /** Whether a part of the member is stopped, or has a fault of its disk, clock or processor. */
  readonly isImpaired: (member: string) => boolean;
  /** Returns the paths of the actors of a member. */
  readonly partsOf: (member: string) => readonly string[];
  readonly isStopped: (path: string) => boolean;
}

/** `dead`: no master hears from its kubelet. `unsure`: it has some fault, and may or may not work. */
export type NodeHealth = 'live' | 'dead' | 'unsure';

export interface Core {
  /** The masters of a majority without faults that every possible leader reaches. */
  readonly masters: readonly string[];
  readonly nodes: ReadonlyMap<string, NodeHealth>;
  readonly isWhole: boolean;
}

export function findCore(faultState: FaultState): Core {
  const { masters, voters, possibleVoters, nodes, rules, isImpaired, partsOf, isStopped } = faultState;
  const { apiServers = masters, needed = [] } = faultState;
  // A link with any rule counts as cut.
  const strict = rules.map((rule) => ({ ...rule, drop: 1 }));
  const arePartsLinked = (one: string, other: string): boolean =>
    rules.length === 0 ||
    partsOf(one).every((from) => partsOf(other).every((to) => !isCut(strict, from, to) && !isCut(strict, to, from)));
  const isLinked = (one: string, other: string): boolean => one === other || arePartsLinked(one, other);
  const isSound = (member: string): boolean => !isImpaired(member) && arePartsLinked(member, member);
  const groups: (readonly string[])[] = [[]];
  for (const master of masters.filter((each) => isSound(each) && isLinked(each, 'main')))
    groups.push(
      ...groups.filter((group) => group.every((each) => isLinked(each, master))).map((group) => [...group, master]),
    );
  const hasMajority = (group: readonly string[]): boolean =>
    group.filter((master) => voters.includes(master)).length >
    possibleVoters.filter((master) => !group.includes(master)).length;
  const able = [...new Set(groups.filter(hasMajority).flat())];
  // In a partial partition, a leader serves only the masters that it reaches.
  const mayLead = (master: string): boolean =>
    possibleVoters.filter((other) => isLinked(master, other)).length >
    voters.filter((other) => !isLinked(master, other)).length;
  // A master that joins or leaves can lead, too.
  const leaders = [...new Set([...masters, ...possibleVoters])].filter(mayLead);
  const served = able.filter((master) => leaders.every((leader) => isLinked(master, leader)));
  const core = needed.every((owners) => owners.some((master) => served.includes(master))) ? served : [];
  const healthOf = (node: string): NodeHealth => {
    const kubelet = `${node}/kubelet`;
    if (isStopped(kubelet) || apiServers.every((master) => isCut(rules, kubelet, `${master}/apiserver`))) return 'dead';
    return isSound(node) && [...able, 'main'].every((other) => isLinked(node, other)) ? 'live' : 'unsure';
  };
  const healths = new Map(nodes.map((node) => [node, healthOf(node)]));
  const isWhole = core.length === masters.length && [...healths.values()].every((health) => health === 'live');
  return { masters: core, nodes: healths, isWhole };
}
