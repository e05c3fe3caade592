/**
 * Determines whether a fault can have any effect on the cluster as it is now, and explains why if it cannot, for
 * example because its target is already down. Fault plans put that reason into their report, and `cluster.partition`
 * warns with it.
 */
import { isWithin, memberOf, parentOf } from '../../runtime/actor/address.ts';
import type { Launcher } from '../../runtime/fabric/launcher.ts';
import { spawnedEntry } from '../../runtime/fabric/topology.ts';
import { type FaultRule, isCut } from '../../runtime/host/faults/link-faults.ts';
import { RuleIndex } from '../../runtime/host/faults/rule-index.ts';
import { ClusterOptionsError } from '../options/options.ts';
import { type Conversation, conversationsOf } from '../topology/conversations.ts';
import { apiServerPath, balancerPath, controllersPath, storePath } from '../topology/names.ts';
import { findTarget, pathsOfTarget } from '../topology/targets.ts';
import type { ChildFaults } from './child-faults.ts';
import { processOf } from './link-ends.ts';
import type { LinkFaults } from './link-faults.ts';
import type { PodFaults } from './pod-faults.ts';

/** The parts of `Faults` (faults.ts) that this class uses. */
interface Others {
  readonly children: ChildFaults;
  readonly links: LinkFaults;
  readonly pods: PodFaults;
  downParts(name: string): readonly string[];
}

/** Each method whose name begins with `of` returns why a fault has no effect now, or null if it can have one. */
export class FaultReach {
  readonly #launcher: Launcher;
  readonly #faults: Others;

  constructor(launcher: Launcher, faults: Others) {
    this.#launcher = launcher;
    this.#faults = faults;
  }

  /** For a fault of the actors themselves, or of their clocks or disks. */
  ofActors(names: readonly string[]): string | null {
    return firstIfAll(names.map((name) => this.#onStandby(name) ?? this.#down(name)));
  }

  /** For a kill, whose targets are down because of it. */
  ofKill(names: readonly string[]): string | null {
    return firstIfAll(names.map((name) => this.#onStandby(name) ?? this.#down(this.#ownerOf(name, ''))));
  }

  /** For a shift of the wall clocks of threads. */
  ofWallClocks(threads: readonly string[]): string | null {
    const actors = threads.flatMap((name) => this.#launcher.topology.threads.get(name)?.actors ?? []);
    if (actors.length === 0 || actors.some(({ role }) => role !== 'store')) return null;
    return 'a store replica does not read the wall clock: use driftClock, or choose a master with an API server';
  }

  ofApiServers(names: readonly string[]): string | null {
    const reasonOf = (server: string): string | null =>
      this.#launcher.topology.actorAt(server) === undefined
        ? `${memberOf(server)} has no API server: choose a master that has one, or every master/apiserver`
        : this.#down(server);
    return firstIfAll(names.map((name) => reasonOf(apiServerPath(memberOf(name)))));
  }

  /** For the links between a client and `peers`, which is null for all. */
  ofClients(peers: readonly string[] | null): string | null {
    const serves = (name: string): boolean => {
      const spawned = this.#launcher.topology.actorAt(memberOf(name))?.thread.entry === spawnedEntry;
      const servers = [storePath(memberOf(name)), apiServerPath(memberOf(name)), balancerPath];
      return spawned || servers.some((path) => isWithin(path, name) && this.#launcher.holds(path));
    };
    if (peers === null || peers.some(serves)) return null;
    return `clients send no requests to ${peers[0]}: choose a master, its store or apiserver, or one of your actors`;
  }

  /** For rules of links. `names` are the targets that they were made for. */
  ofLinks(rules: readonly FaultRule[], names: readonly string[]): string | null {
    const isOfTells = rules.every(({ duplicate, reorder }) => (duplicate ?? reorder) !== undefined);
    const isUsed = ({ from, to, hasTells }: Conversation): boolean =>
      (hasTells || !isOfTells) && this.#isReachable(from) && this.#isReachable(to);
    if (this.#hits(rules, isUsed) || this.#hitsProgram(rules)) return null;
    const [absent] = names.flatMap((name) => this.ofActors([name]) ?? []);
    if (absent !== undefined) return absent;
    if (!isOfTells || !this.#hits(rules, () => true)) return this.#unusedLink(rules);
    return `no tell crosses these links: choose links between store replicas or your own actors, or use drop or delay`;
  }

  /** For rules that cross no link, even if all members run. */
  ofAbsentLinks(rules: readonly FaultRule[]): string | null {
    return rules.length === 0 || this.#hits(rules, () => true) || this.#hitsProgram(rules)
      ? null
      : this.#unusedLink(rules);
  }

  /** Throws ClusterOptionsError if all rules are about links inside of members, and none of these links exists. */
  assertLinks(rules: readonly FaultRule[]): void {
    const isInside = ({ from, to }: FaultRule): boolean =>
      from !== to && memberOf(from) === memberOf(to) && this.#launcher.topology.actorsOf(memberOf(from)).length > 0;
    const reason = rules.every(isInside) ? this.ofAbsentLinks(rules) : null;
    if (reason !== null) throw new ClusterOptionsError(reason);
  }

  #hitsProgram(rules: readonly FaultRule[]): boolean {
    const { pods, links } = this.#faults;
    return pods.knowsPrograms && pods.reachesProgram(links.forPods(rules));
  }

  #unusedLink(rules: readonly FaultRule[]): string {
    const pod = rules.flatMap(({ from, to }) => [from, to]).find((name) => this.#faults.pods.isPod(name));
    if (pod === undefined) return unusedLink(rules);
    return `no program uses these links of ${pod}, and fake pods open no connections: use the runtime worker`;
  }

  #hits(rules: readonly FaultRule[], isUsed: (conversation: Conversation) => boolean): boolean {
    const placed = this.#faults.links.placed(rules);
    const cuts = new RuleIndex(placed.map((rule) => (rule.drop === 1 ? rule : { ...rule, drop: 1 })));
    const ends = [...new Set(rules.flatMap(({ from, to }) => [from, to]))];
    const children = ends.filter((name) => this.#faults.children.isChild(name));
    for (const each of conversationsOf(this.#launcher.topology, ends.map(memberOf), children))
      if (isCut(cuts.candidates(each.from, each.to), each.from, each.to) && isUsed(each)) return true;
    return false;
  }

  /**
   * The host of a thread still rejects messages to its killed actors, so an actor is reachable as long as its thread is
   * up.
   */
  #isReachable(path: string): boolean {
    const thread = this.#launcher.topology.actorAt(this.#ownerOf(path, path))?.thread.name;
    return this.#onStandby(path) === null && (thread === undefined || this.#launcher.isUp(thread));
  }

  /** Returns the actor of the topology below which a child runs, or `otherwise` if the name is no child. */
  #ownerOf(name: string, otherwise: string): string {
    if (!this.#faults.children.isChild(name)) return otherwise;
    return isController(name) ? controllersPath(memberOf(name)) : memberOf(name);
  }

  #down(name: string): string | null {
    const owner = this.#ownerOf(name, name);
    const target = findTarget(this.#launcher.topology, owner);
    const parts = target === undefined ? 0 : pathsOfTarget(target).length;
    if (parts === 0 || this.#faults.downParts(owner).length < parts) return null;
    return `${owner} is down: restart it first, or choose another target`;
  }

  #onStandby(name: string): string | null {
    if (!isController(name)) return null;
    const running = this.#launcher.children.all().filter(({ path }) => isController(path));
    if (running.length === 0 || running.some(({ path }) => isWithin(path, memberOf(name)))) return null;
    const remedy = `controllers leader${name.slice(memberOf(name).length)}`;
    return `${memberOf(name)} does not lead the controllers, so it runs none: choose ${remedy}`;
  }
}

function isController(path: string): boolean {
  return parentOf(path) === controllersPath(memberOf(path));
}

function firstIfAll(reasons: readonly (string | null)[]): string | null {
  return reasons.includes(null) ? null : (reasons[0] ?? null);
}

function unusedLink([{ from, to } = { from: '*', to: '*' }]: readonly FaultRule[]): string {
  if (from === '*' || to === '*')
    return `${from === '*' ? to : from} talks to no other member: name both ends of a link inside it, or add members`;
  if (from === to) return `both ends are ${from}: choose two different members or components`;
  if (processOf(from) === processOf(to)) return `${from} and ${to} are one process: choose two processes`;
  return `no message goes from ${from} to ${to}: choose components that talk, such as an API server and its store`;
}
