/**
 * Keeps the active network faults: the partition, the rules of `cluster.disturb`, and those of fault plans. After each
 * change, it sends the combined rules to all threads and to the sockets of pods. `Faults` in faults.ts owns this class.
 */
import type { Fabric } from '../../runtime/fabric/fabric.ts';
import type { Launcher } from '../../runtime/fabric/launcher.ts';
import { homesOf } from '../../runtime/fabric/topology.ts';
import { type FaultRule, isCut, type PlacedRule } from '../../runtime/host/faults/link-faults.ts';
import type { ClusterEvent } from '../events.ts';
import { ClusterOptionsError } from '../options/options.ts';
import type { ChildFaults } from './child-faults.ts';
import { resolveForPods, resolveRule, withHomes } from './link-ends.ts';
import { longestDelayMs, longestTotalDelayMs } from './longest-delay.ts';
import type { FaultyClient, FaultyClients } from './member-faults.ts';
import { checkGroups, partitionRules } from './partitions.ts';
import type { PodFaults } from './pod-faults.ts';

interface LinkFaultSources {
  readonly fabric: Fabric;
  readonly launcher: Launcher;
  readonly emit: (event: ClusterEvent) => void;
  readonly warn: (message: string) => void;
  readonly clients: FaultyClients;
  /** Returns the members whose links behave like TCP, so that a lost packet delays a message instead of dropping it. */
  readonly tcpMembers: () => readonly string[];
}

/** The parts of `Faults` (faults.ts) that this class uses. */
interface Others {
  readonly children: ChildFaults;
  readonly pods: PodFaults;
  readonly reach: {
    assertLinks(rules: readonly FaultRule[]): void;
    ofAbsentLinks(rules: readonly FaultRule[]): string | null;
  };
  assertEnd(name: string): void;
  noteDelays(): void;
}

export class LinkFaults {
  readonly #sources: LinkFaultSources;
  readonly #faults: Others;
  #partition: readonly FaultRule[] = [];
  /** The clients that the partition cuts off. */
  #cutClients: readonly FaultyClient[] = [];
  #disturbances: readonly FaultRule[] = [];
  /** Rules in addition to those of `disturb` and partitions. Each list ends separately. */
  readonly #added = new Map<readonly FaultRule[], PlacedRule['fault']>();
  /** The pods that the partition and the disturbances were known to miss when they began. */
  readonly #missed = new WeakMap<readonly FaultRule[], ReadonlySet<string>>();

  constructor(sources: LinkFaultSources, faults: Others) {
    this.#sources = sources;
    this.#faults = faults;
  }

  /** In a fork, copies the state of `former`, which belongs to the original cluster. */
  restoreFrom(former: LinkFaults): void {
    this.#partition = former.#partition;
    this.#disturbances = former.#disturbances;
    for (const [rules, fault] of former.#added) this.#added.set(rules, fault);
  }

  async partition(groups: readonly (readonly string[])[]): Promise<void> {
    const { clients: all, fabric, emit, warn } = this.#sources;
    const { children, reach } = this.#faults;
    // A client has one connection to all members, so it can only be isolated.
    const clients = groups.length === 1 ? groups.flat().flatMap((name) => all.get(name) ?? []) : [];
    const members = clients.length === 0 ? groups : [groups.flat().filter((name) => !all.has(name))];
    for (const name of members.flat()) this.#faults.assertEnd(name);
    for (const name of members.flat()) if (children.isChild(name)) await children.assertExists(name);
    checkGroups(members);
    const rules = partitionRules(members);
    reach.assertLinks(rules);
    if (this.#podsIn(rules).length > 0) await this.#bindPods(rules);
    this.#cutOff(clients);
    const former = this.#partition;
    this.#partition = rules;
    await this.refresh();
    const futility = clients.length === 0 ? reach.ofAbsentLinks(rules) : null;
    if (futility !== null) warn(`the partition has no effect, because ${futility}`);
    this.#warnOfMisses('the partition', [former, rules]);
    emit({ type: 'partitioned', wallMs: fabric.wallMs(), groups });
  }

  async disturb(rules: readonly FaultRule[]): Promise<void> {
    this.#assertNames(rules);
    this.#faults.reach.assertLinks(rules);
    if (this.#podsIn(rules).length > 0) await this.#bindPods(rules);
    const former = this.#disturbances;
    this.#faults.noteDelays();
    this.#disturbances = rules;
    await this.refresh();
    this.#warnOfMisses('the disturbance', [former, rules]);
  }

  async heal(): Promise<void> {
    const { emit, fabric } = this.#sources;
    const former = [this.#partition, this.#disturbances];
    this.#cutOff([]);
    this.#partition = [];
    this.#faults.noteDelays();
    this.#disturbances = [];
    await this.refresh();
    this.#warnOfMisses('the fault that was healed', former);
    emit({ type: 'healed', wallMs: fabric.wallMs() });
  }

  /**
   * Adds rules until `end` is called with them. Other partitions and this class's `heal` do not affect them. The
   * caller must have bound the pod names in them with `PodFaults.bind`.
   */
  async add(rules: readonly FaultRule[], fault?: PlacedRule['fault']): Promise<void> {
    const pods = this.#podsIn(rules);
    if (pods.length > 0) await this.#faults.pods.assertReached(this.forPods(rules), pods);
    this.#added.set(rules, fault);
    await this.refresh();
  }

  async end(rules: readonly FaultRule[]): Promise<void> {
    this.#faults.noteDelays();
    this.#added.delete(rules);
    await this.refresh();
  }

  /** Gives the active rules to all threads. Must also be called when an actor begins to live on a member. */
  async refresh(): Promise<void> {
    const named = this.#lists().flatMap(([rules, fault]) => rules.map((rule) => ({ fault, ...rule })));
    const { pods } = this.#faults;
    await Promise.all([
      this.#sources.fabric.setFaults(this.placed(named)),
      pods.setRules(pods.hasPrograms ? this.forPods(this.rules()) : []),
    ]);
  }

  /** Returns all active rules. */
  rules(): readonly FaultRule[] {
    return this.#lists().flatMap(([rules]) => rules);
  }

  /** Returns the rules with their names resolved to actor paths, which is the form that `isCut` needs. */
  resolved(rules: readonly FaultRule[] = this.rules()): readonly FaultRule[] {
    const { children, pods } = this.#faults;
    const ends = { topology: this.#sources.launcher.topology, isChild: (name: string) => children.isChild(name) };
    return rules.flatMap((rule) => (pods.isPod(rule.from) || pods.isPod(rule.to) ? [] : resolveRule(rule, ends)));
  }

  /** Returns the rules in the form in which the hosts of threads receive them. */
  placed(rules: readonly FaultRule[]): readonly PlacedRule[] {
    const tcpMembers = this.#sources.tcpMembers();
    const placed = withHomes(this.resolved(rules), this.#sources.launcher.topology);
    return tcpMembers.length === 0 ? placed : placed.map((rule) => ({ tcpMembers, ...rule }));
  }

  /** Returns rules as the nodes and the balancer get them for the sockets of pods. */
  forPods(rules: readonly FaultRule[]): readonly FaultRule[] {
    const { pods } = this.#faults;
    const podsOf = (name: string): readonly string[] | null => (pods.isPod(name) ? pods.endsOf(name) : null);
    return rules.flatMap((rule) => resolveForPods(rule, this.#sources.launcher.topology, podsOf));
  }

  /** Returns the actors that can reach most of the others, or all actors if there is no majority side. */
  majorityOf<Path extends string>(paths: readonly Path[]): readonly Path[] {
    const rules = this.resolved();
    if (rules.length === 0) return paths;
    const isLinked = (from: string, to: string): boolean => !isCut(rules, from, to) && !isCut(rules, to, from);
    const found = paths.filter((path) => paths.filter((other) => isLinked(path, other)).length > paths.length / 2);
    return found.length > 0 ? found : paths;
  }

  /** Returns the longest time by which the active rules together can delay a message. */
  delayMaxMs(): number {
    const homes = new Map(this.#disturbances.length === 0 ? [] : homesOf(this.#sources.launcher.topology));
    const calledMs = longestTotalDelayMs(this.#disturbances, homes);
    return this.#added.keys().reduce((sum, rules) => sum + longestDelayMs(rules), calledMs);
  }

  /** A rule may name a member or actor that does not exist yet, but none will have a name such as `actor a`. */
  #assertNames(rules: readonly FaultRule[]): void {
    const phrase = namesIn(rules).find((name) => name.includes(' ') && !this.#faults.pods.isPod(name));
    if (phrase === undefined) return;
    throw new ClusterOptionsError(
      `expected * or the name of a member or actor, such as master-0, but got "${phrase}". Give the name alone, or use a fault plan`,
    );
  }

  #lists(): readonly (readonly [rules: readonly FaultRule[], fault?: PlacedRule['fault']])[] {
    return [[this.#partition, 'partition'], [this.#disturbances], ...this.#added];
  }

  #podsIn(rules: readonly FaultRule[]): readonly string[] {
    return namesIn(rules).filter((name) => this.#faults.pods.isPod(name));
  }

  async #bindPods(rules: readonly FaultRule[]): Promise<void> {
    const { pods } = this.#faults;
    const names = this.#podsIn(rules);
    for (const name of names) await pods.bind(name);
    await pods.assertReached(this.forPods(rules), names);
  }

  /**
   * Warns of the pods that a fault cannot reach. Rules that have ended are checked again, because pods can have started
   * while they were active.
   */
  #warnOfMisses(fault: string, lists: readonly (readonly FaultRule[])[]): void {
    const { pods } = this.#faults;
    if (!pods.knowsPrograms) return;
    for (const rules of lists.filter(({ length }) => length > 0)) {
      const misses = pods.missesOf({ type: 'links', rules: this.forPods(rules) });
      const known = this.#missed.get(rules);
      pods.warn(fault, new Map([...misses].filter(([name]) => known?.has(name) !== true)));
      this.#missed.set(rules, new Set(misses.keys()));
    }
  }

  #cutOff(clients: readonly FaultyClient[]): void {
    for (const client of clients) client.cutOff();
    for (const client of this.#cutClients) client.reconnect();
    this.#cutClients = clients;
  }
}

function namesIn(rules: readonly FaultRule[]): readonly string[] {
  return [...new Set(rules.flatMap(({ from, to, except = [] }) => [from, to, ...except]))];
}
