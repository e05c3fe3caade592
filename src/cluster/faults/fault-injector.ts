/**
 * Injects the action of one step of a fault plan into the cluster, and returns an `Injection`, with which `FaultRun`
 * later heals it. Each fault is added to those that are already active, and ends independently of them. A fault is
 * futile if it cannot have any effect, for example because its target is already down.
 */

import { InvariantError, must } from '../../base/assert.ts';
import type { Random } from '../../base/random.ts';
import { errorResponse } from '../../control-plane/apiserver/objects/calls/handler-result.ts';
import { internalError } from '../../kubernetes/api/status-errors.ts';
import { memberOf } from '../../runtime/actor/address.ts';
import { isSharedThread } from '../../runtime/fabric/topology.ts';
import type { DiskFault } from '../../runtime/host/faults/faulty-disk.ts';
import type { HostFaults } from '../../runtime/host/faults/host-faults.ts';
import type { FaultRule } from '../../runtime/host/faults/link-faults.ts';
import { missesText, type PodEffect } from '../fabric/core/pod-reach.ts';
import type { FaultReach } from '../fabric/fault-reach.ts';
import type { Faults } from '../fabric/faults.ts';
import { HeldMembers } from '../fabric/held-members.ts';
import { type FaultyClients, wholeCluster } from '../fabric/member-faults.ts';
import { partitionRules } from '../fabric/partitions.ts';
import type { Masters } from '../membership/masters.ts';
import { apiServerPath, storePath } from '../topology/names.ts';
import { type PlannedAction, sidesText } from './core/actions.ts';
import type { PodChoice } from './core/pod-targets.ts';
import type { InjectedFault } from './core/report.ts';
import { areSiteClients } from './core/site-clients.ts';
import { clientLinkFault, type LinksAction, linkRules } from './link-rules.ts';
import { beginDrain, beginRollout, type Maintenance, type MaintenanceWorld } from './maintenance.ts';
import { SiteLinks } from './site-links.ts';
import { type ChooserSources, NotInjectedError, TargetChooser } from './target-chooser.ts';

/** The parts of a cluster in which faults are injected and healed. */
interface World extends MaintenanceWorld {
  readonly faults: Faults;
  readonly clients: FaultyClients;
  readonly held: HeldMembers;
  readonly masters: Pick<Masters, 'add' | 'remove'>;
}

/**
 * Ends a fault. It uses only the given parts, because a fork of the cluster ends the faults that began in its original.
 */
type Heal = (world: World) => Promise<void>;

export interface Injection {
  /** The sides of a partition, for traces. */
  readonly sides?: string;
  readonly targets: readonly string[];
  readonly heal: Heal;
  /** Present for a fault that proceeds in steps, and is not over before they are done. */
  readonly advance?: Maintenance['advance'];
  readonly review?: Maintenance['review'];
  /** Returns why the fault has no effect on the cluster as it is now, or null. */
  readonly futility?: (reach: FaultReach) => string | null;
  /** What it is meant to do to the programs in pods. Absent if it does not concern them, or always reaches them. */
  readonly onPods?: PodEffect;
}

export interface InjectorSources extends MaintenanceWorld, ChooserSources {
  readonly masters: Pick<Masters, 'add' | 'remove' | 'setVersion' | 'optionsOf'>;
  readonly nodes: () => readonly string[];
  /** Ends the actors of a master as on SIGTERM. */
  readonly stopGracefully: (name: string) => Promise<void>;
  /** Compacts the store up to its newest revision. */
  readonly compact: () => Promise<unknown>;
  /** Deletes some pods, and resolves with their names. */
  readonly deletePods: (choice: PodChoice, random: Random, isGraceful: boolean) => Promise<readonly string[]>;
}

const neutralReason = 'a shift by 0 or a rate of 1 leaves the clock as it is: choose another value';
const writeVerbs = ['create', 'update', 'patch', 'delete', 'deletecollection'];

export class FaultInjector {
  readonly #sources: InjectorSources;
  readonly #world: World;
  readonly #targets: TargetChooser;
  /**
   * The active faults that have had no effect so far, with the reason. They are injected anyway, because their target
   * can be restarted, become the leader or get a peer while they last.
   */
  readonly #futile = new Map<Injection, string>();
  /** The partitions that are not yet in force. */
  readonly #cutting = new Set<Promise<Injection>>();
  /** The pods that each fault has missed so far, with the reason. */
  readonly #missed = new WeakMap<Injection, Map<string, string>>();

  constructor(sources: InjectorSources) {
    this.#sources = sources;
    this.#targets = new TargetChooser(sources);
    const { faults, clients, masters, api, fabric, queue } = sources;
    this.#world = { faults, clients, api, fabric, queue, masters, held: new HeldMembers(faults) };
  }

  /** In a fork, copies the state of `former`, which belongs to the original cluster. */
  restoreFrom(former: FaultInjector): void {
    this.#world.held.restoreFrom(former.#world.held);
    for (const [injection, reason] of former.#futile) this.#futile.set(injection, reason);
  }

  /** Ends a fault that this injector, or that of the original of a fork, has injected. */
  heal(injection: Injection): Promise<void> {
    this.#futile.delete(injection);
    return injection.heal(this.#world);
  }

  /** Takes the next step of a fault. Resolves with what is still missing, or null. */
  async advance({ advance }: Injection, isDue: boolean): Promise<string | null> {
    return (await advance?.(this.#world, isDue).catch(({ message }: Error) => message)) ?? null;
  }

  /** Resolves with what the steps of a fault have left undone, as far as the API tells. */
  async resultOf({ review }: Injection): Promise<Pick<InjectedFault, 'prevented' | 'missed'>> {
    return (await review?.(this.#world).catch(() => null)) ?? { prevented: null };
  }

  /** Returns why an active fault has had no effect so far, or null. */
  futilityOf(injection: Injection): string | null {
    this.#recheckFutility();
    return this.#futile.get(injection) ?? null;
  }

  /**
   * Checks the pods that run now. Resolves with a sentence that lists all pods that the fault could not reach so far,
   * or with null.
   */
  async missedBy(fault: string, injection: Injection): Promise<string | null> {
    const { pods } = this.#world.faults;
    if (injection.onPods === undefined) return null;
    await pods.inspect();
    const missed = this.#missed.get(injection) ?? new Map<string, string>();
    const added = new Map([...pods.missesOf(injection.onPods)].filter(([name]) => !missed.has(name)));
    // For a pause, `Faults` has already shown this warning.
    if (fault !== 'pause') pods.warn(`${fault} of ${injection.targets.join(', ')}`, added);
    this.#missed.set(injection, new Map([...missed, ...added]));
    return missed.size + added.size === 0 ? null : missesText(new Map([...missed, ...added]));
  }

  /**
   * Forgets the futility of the faults that can now have an effect. Must be called before each change that can take the
   * target of a fault away again.
   */
  #recheckFutility(): void {
    for (const injection of this.#futile.keys())
      if (injection.futility?.(this.#world.faults.reach) === null) this.#futile.delete(injection);
  }

  /**
   * Injects a fault into targets that `random` chooses. If that fails, rejects and undoes the parts that were injected.
   */
  async inject(action: PlannedAction, random: Random, hasDuration: boolean): Promise<Injection> {
    this.#recheckFutility();
    const injecting = this.#inject(action, random, hasDuration);
    if (action.type === 'isolate' || action.type === 'partition') {
      this.#cutting.add(injecting);
      void Promise.allSettled([injecting]).then(() => this.#cutting.delete(injecting));
    }
    const injected = await injecting;
    const injection = isNeutral(action) ? { ...injected, futility: () => neutralReason } : injected;
    const reason = injection.futility?.(this.#world.faults.reach) ?? null;
    if (reason !== null) this.#futile.set(injection, reason);
    return injection;
  }

  async #inject(action: PlannedAction, random: Random, hasDuration: boolean): Promise<Injection> {
    const { faults } = this.#sources;
    const onActors = (targets: readonly string[], heal: Heal, type?: 'pause' | 'slow'): Injection => {
      return { targets, heal, futility: (reach) => reach.ofActors(targets), ...(type && this.#onNodes(type, targets)) };
    };
    switch (action.type) {
      case 'kill': {
        const targets = await this.#targets.choose(action.targets, random);
        // A node that loses power must be cut off before its sockets close.
        if (faults.pods.hasPrograms && faults.nodesIn(targets).length > 0) await Promise.allSettled(this.#cutting);
        const kill = (name: string): Promise<Heal> =>
          faults.pods.isPod(name) ? this.#killPods(name, hasDuration) : this.#kill(name);
        const heal = await this.#stopAll(targets, kill, random);
        return { targets, heal, futility: (reach) => reach.ofKill(targets) };
      }
      case 'pause': {
        const isWhole = action.targets.some((choice) => choice.type === 'name' && choice.name === wholeCluster);
        const targets = isWhole ? [wholeCluster] : await this.#targets.choose(action.targets, random, true);
        return onActors(targets, await this.#stopAll(targets, (name) => this.#pause(name), random), 'pause');
      }
      case 'slow': {
        const targets = await this.#targets.choose(action.targets, random);
        const members = targets.filter((name) => !areSiteClients(name));
        // A reply waits until its client runs again.
        const delayMaxMs = action.ofMs - action.runMs;
        const waits = targets.filter(areSiteClients).map((to) => ({ from: '*', to, delayMinMs: 0, delayMaxMs }));
        const slowDown = (): Promise<Heal> => this.#disturbHosts(faults.slowdownOf(members, action));
        if (waits.length === 0) return onActors(targets, await slowDown(), 'slow');
        const wait = async (): Promise<Heal> => this.#disturbSiteClients(waits, random);
        return onActors(targets, await this.#all([slowDown, wait]), 'slow');
      }
      case 'isolate':
        return this.#isolate(action, random);
      case 'partition':
        return this.#partition(action, random);
      case 'links':
        return this.#injectOnLinks(action, random);
      case 'request':
        // The request was disturbed while it was being sent.
        faults.noteDelays(action.delayMs);
        return { targets: [must(action.sender, 'the sender of a request')], heal: async () => {} };
      case 'disk': {
        const targets = await this.#targets.chooseMembers(action.targets, random);
        return onActors(targets, await this.#disturbDisks(targets, action));
      }
      case 'clock': {
        const targets = await this.#targets.chooseMembers(action.targets, random);
        const { offsetMs, rate } = action;
        const clocks = targets.flatMap((name) => this.#threadsOf(name)).map((thread) => ({ thread, offsetMs, rate }));
        const shifted = rate === 1 ? clocks.map(({ thread }) => thread) : [];
        const heal = await this.#disturbHosts({ clocks });
        const futility: Injection['futility'] = (reach) => reach.ofActors(targets) ?? reach.ofWallClocks(shifted);
        return { targets, heal, futility, ...this.#onNodes('clock', targets) };
      }
      case 'refuseWrites':
      case 'delayWatches': {
        const targets = await this.#targets.chooseMembers(action.targets, random);
        const heal = await this.#disturbHosts(apiServerFaults(action, targets));
        return { targets, heal, futility: (reach) => reach.ofApiServers(targets) };
      }
      default:
        return this.#change(action, random);
    }
  }

  async #isolate(action: Extract<PlannedAction, { type: 'isolate' }>, random: Random): Promise<Injection> {
    const targets = await this.#targets.choose(action.targets, random, true);
    const members = targets.filter((name) => !this.#world.clients.has(name));
    const clients = targets.filter((name) => this.#world.clients.has(name)).map((name) => () => this.#cutOff(name));
    const rules = members.length === 0 ? [] : partitionRules([members], action);
    const sites = this.#siteLinks(rules, random);
    const heal = await this.#all([() => this.#disturbLinks(rules, sites, 'isolate'), ...clients]);
    const futility: Injection['futility'] = (reach) =>
      clients.length > 0 || sites.haveHit ? null : reach.ofLinks(rules, targets);
    return { targets, heal, futility, ...this.#onLinks(rules) };
  }

  async #partition(action: Extract<PlannedAction, { type: 'partition' }>, random: Random): Promise<Injection> {
    const groups = await this.#targets.chooseGroups(action.groups, random);
    const targets = groups.flat();
    const rules = partitionRules(groups, action);
    const sites = this.#siteLinks(rules, random);
    const heal = await this.#disturbLinks(rules, sites, 'partition');
    const futility: Injection['futility'] = (reach) => (sites.haveHit ? null : reach.ofLinks(rules, targets));
    return { targets, sides: sidesText(groups, action.oneWay), heal, futility, ...this.#onLinks(rules) };
  }

  async #injectOnLinks(action: LinksAction, random: Random): Promise<Injection> {
    const { fault, oneWay } = action;
    const { clients } = this.#world;
    const targets = await this.#targets.choose(action.targets, random, (fault.drop ?? fault.delayMaxMs) !== undefined);
    const others = action.to === null ? null : await this.#targets.choose(action.to, random);
    const members = targets.filter((name) => !clients.has(name));
    const rules = linkRules(members, others, fault, oneWay);
    const sites = this.#siteLinks(rules, random);
    const ofMembers = members.length === 0 ? null : await this.#disturbLinks(rules, sites);
    const ofClients = clientLinkFault(action, others, random);
    for (const name of targets) clients.get(name)?.links.begin(ofClients);
    const heal: Heal = async (world) => {
      for (const { links } of targets.flatMap((name) => world.clients.get(name) ?? [])) {
        world.faults.noteDelays(links.transitMs());
        links.end(ofClients);
      }
      await ofMembers?.(world);
    };
    const futility: Injection['futility'] = (reach) => {
      if (members.length < targets.length) return reach.ofClients(others);
      return sites.haveHit ? null : reach.ofLinks(rules, [...targets, ...(others ?? [])]);
    };
    return { targets, heal, futility, ...this.#onLinks(rules) };
  }

  #onLinks(rules: readonly FaultRule[]): Pick<Injection, 'onPods'> {
    const { links, pods } = this.#world.faults;
    return pods.hasPrograms ? { onPods: { type: 'links', rules: links.forPods(rules) } } : {};
  }

  #onNodes(type: 'pause' | 'slow' | 'clock', targets: readonly string[]): Pick<Injection, 'onPods'> {
    const { faults } = this.#world;
    if (!faults.pods.hasPrograms) return {};
    const of = [...faults.nodesIn(targets), ...targets.flatMap((name) => faults.pods.uidsOf(name))];
    return of.length === 0 ? {} : { onPods: { type, of } };
  }

  /** Injects the faults that change the data or the members of the cluster. */
  async #change(action: PlannedAction, random: Random): Promise<Injection> {
    const { masters } = this.#sources;
    switch (action.type) {
      case 'compact':
        await this.#sources.compact();
        return { targets: [], heal: async () => {} };
      case 'deletePods': {
        const targets: string[] = [];
        for (const choice of action.pods)
          targets.push(...(await this.#sources.deletePods(choice, random, action.isGraceful === true)));
        return { targets, heal: async () => {} };
      }
      case 'rollout':
        return beginRollout(this.#world, action.controllers, random);
      case 'drain': {
        const targets = await this.#targets.chooseMembers(action.targets, random);
        const other = targets.find((name) => !this.#sources.nodes().includes(name));
        if (other !== undefined) throw new NotInjectedError(`${other} is not a node, so it cannot be drained`);
        return beginDrain(this.#world, targets);
      }
      case 'upgrade': {
        const targets = await this.#targets.chooseMembers(action.targets, random);
        for (const name of targets) this.#world.held.assertKillable(name);
        await masters.setVersion(targets, action.version);
        const stop = action.graceful && this.#sources.stopGracefully;
        return { targets, heal: await this.#all(targets.map((name) => () => this.#kill(name, stop))) };
      }
      case 'addMasters': {
        const targets: string[] = [];
        const join = async (): Promise<Heal> => {
          const name = await masters.add();
          targets.push(name);
          return (world) => world.masters.remove(name);
        };
        return { heal: await this.#all(Array.from({ length: action.count }, () => join)), targets };
      }
      case 'removeMasters': {
        const targets = await this.#targets.chooseMembers(action.targets, random);
        const leave = (name: string) => async (): Promise<Heal> => {
          const options = masters.optionsOf(name);
          await masters.remove(name);
          return async (world) => void (await world.masters.add(options));
        };
        return { targets, heal: await this.#all(targets.map(leave)) };
      }
      default:
        throw new InvariantError(`${action.type} changes neither data nor members`);
    }
  }

  async #holdChild(type: 'kill' | 'pause', path: string): Promise<Heal> {
    const holds = await this.#world.faults.children.begin(type, path);
    return ({ faults }) => faults.children.end(holds);
  }

  async #killPods(name: string, hasDuration: boolean): Promise<Heal> {
    const { pods } = this.#world.faults;
    if (!hasDuration) {
      await pods.kill(name);
      // The kubelet restarts the containers.
      return async () => {};
    }
    const hold = await pods.hold(name);
    return ({ faults }) => faults.pods.release(hold);
  }

  async #kill(name: string, stop?: InjectorSources['stopGracefully']): Promise<Heal> {
    if (this.#world.faults.children.isChild(name)) return this.#holdChild('kill', name);
    await this.#world.held.kill(name, stop);
    return ({ held }) => held.endKill(name);
  }

  /** A client may end before it is connected again. */
  async #cutOff(name: string): Promise<Heal> {
    this.#world.clients.get(name)?.cutOff();
    return async ({ clients }) => clients.get(name)?.reconnect();
  }

  /** Pauses a member or a client. A client may end before its pause does. */
  async #pause(name: string): Promise<Heal> {
    if (this.#world.faults.children.isChild(name)) return this.#holdChild('pause', name);
    if (this.#world.faults.pods.isPod(name)) {
      const pause = await this.#world.faults.pods.pause(name);
      return ({ faults }) => faults.pods.end(pause);
    }
    const isClient = this.#world.clients.has(name);
    await this.#world.held.pause(name);
    return async ({ clients, held }) => {
      if (!isClient || clients.has(name)) await held.endPause(name);
    };
  }

  /** Kills or pauses the targets. The clients of a site get nothing done meanwhile, as if no message reached them. */
  #stopAll(targets: readonly string[], stop: (name: string) => Promise<Heal>, random: Random): Promise<Heal> {
    const stopClients = async (name: string): Promise<Heal> =>
      this.#disturbSiteClients(partitionRules([[name]]), random);
    return this.#all(targets.map((name) => () => (areSiteClients(name) ? stopClients(name) : stop(name))));
  }

  #siteLinks(rules: readonly FaultRule[], random: Random): SiteLinks {
    return new SiteLinks(this.#world.clients, () => this.#world.faults.links.placed(rules), random);
  }

  #disturbSiteClients(rules: readonly FaultRule[], random: Random): Heal {
    const sites = this.#siteLinks(rules, random);
    sites.begin();
    return async () => sites.end();
  }

  async #disturbLinks(rules: readonly FaultRule[], sites: SiteLinks, fault?: 'partition' | 'isolate'): Promise<Heal> {
    await this.#world.faults.links.add(rules, fault);
    sites.begin();
    return ({ faults }) => {
      sites.end();
      return faults.links.end(rules);
    };
  }

  async #disturbHosts(disturbed: Partial<HostFaults>): Promise<Heal> {
    await this.#world.faults.addToHosts(disturbed);
    return ({ faults }) => faults.endOnHosts(disturbed);
  }

  /**
   * Disturbs disks. A store stops when its disk fails, because it cannot know what is durable. So it is restarted when
   * the disk works again.
   */
  async #disturbDisks(targets: readonly string[], fault: Omit<DiskFault, 'of'>): Promise<Heal> {
    const { faults } = this.#sources;
    const members = targets.filter((name) => !faults.pods.isPod(name));
    const stores = members.flatMap((name) => faults.partsOf(name).filter((path) => path === storePath(memberOf(path))));
    const disks = [...stores, ...faults.pods.volumesOf(faults.nodesIn(members), targets)];
    if (disks.length === 0)
      throw new NotInjectedError(
        `${targets[0]} has no disk: only the store replicas of masters have one, and worker pods in a simulation`,
      );
    const { slowerByMs, isFull, failure } = fault;
    const heal = await this.#disturbHosts({ disks: disks.map((of) => ({ of, slowerByMs, isFull, failure })) });
    return async (world) => {
      await heal(world);
      for (const path of stores) await world.faults.revive(path);
    };
  }

  /** Returns the threads of a member or part, because faults of clocks apply to whole threads. */
  #threadsOf(name: string): readonly string[] {
    const { faults } = this.#sources;
    const target = faults.target(name);
    if (target.type === 'threads')
      return [...target.threads.map((thread) => thread.name), ...faults.hostedThreadsOf(name)];
    const option = target.thread.entry === 'node' ? 'nodesPerThread' : 'mastersPerThread';
    const ofMember = name.includes('/')
      ? `choose that thread or ${memberOf(name)}`
      : `start the cluster with ${option}: 1`;
    const remedy = isSharedThread(target.thread) ? 'spawn it without the option thread' : ofMember;
    throw new NotInjectedError(`${name} shares the thread ${target.thread.name} with others: ${remedy}`);
  }

  /** Injects several faults as one. If one of them fails, the others are healed. */
  async #all(begins: readonly (() => Promise<Heal>)[]): Promise<Heal> {
    const results = await Promise.allSettled(begins.map((begin) => begin()));
    const heals = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
    const heal: Heal = async (world) => {
      const healed = await Promise.allSettled(heals.map((each) => each(world)));
      const stuck = healed.find((result) => result.status === 'rejected');
      if (stuck !== undefined) throw stuck.reason;
    };
    const failed = results.find((result) => result.status === 'rejected');
    if (failed === undefined) return heal;
    await heal(this.#world);
    throw failed.reason;
  }
}

function isNeutral(action: PlannedAction): boolean {
  return action.type === 'clock' && action.offsetMs === 0 && action.rate === 1;
}

function apiServerFaults(
  action: Extract<PlannedAction, { type: 'refuseWrites' | 'delayWatches' }>,
  targets: readonly string[],
): Partial<HostFaults> {
  const servers = targets.map((name) => apiServerPath(memberOf(name)));
  if (action.type === 'delayWatches')
    return { lags: servers.map((of) => ({ of, minMs: action.minMs, maxMs: action.maxMs })) };
  const reply = errorResponse(internalError('a fault plan has refused this write'));
  return { refusals: servers.map((of) => ({ of, chance: action.chance, verbs: writeVerbs, reply })) };
}
