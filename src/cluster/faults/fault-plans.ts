/**
 * Implements `cluster.faults`, which runs fault plans: lists of steps that say which faults to inject and when
 * (core/plan.ts). It validates each plan, starts a `FaultRun` for it, and supplies that run with the cluster's members
 * and events.
 */

import { filter, map, merge, NEVER, type Observable, Subject } from 'rxjs';
import { argumentProblem, oneOf, optional } from '../../base/argument-checks.ts';
import type { StringMap } from '../../kubernetes/api/object-meta.ts';
import { memberOf } from '../../runtime/actor/address.ts';
import { checkCalls } from '../../runtime/spawned/checked-calls.ts';
import { StoreClient } from '../../store/client/store-client.ts';
import type { Revision } from '../../store/mvcc/key-value.ts';
import { Deadline } from '../../waiting/deadline.ts';
import { waitUntil } from '../../waiting/wait-until.ts';
import type { ApiClient } from '../api/api-client.ts';
import { planCalls } from '../cluster-calls.ts';
import type { ClusterEvent, Leadership } from '../events.ts';
import type { ClusterFabric } from '../fabric/cluster-fabric.ts';
import type { Faults, HealableFault } from '../fabric/faults.ts';
import type { LifecycleQueue } from '../fabric/lifecycle-queue.ts';
import { type FaultyClients, wholeCluster, wholeProgram } from '../fabric/member-faults.ts';
import { hasPart, masterParts } from '../options/core/control-plane.ts';
import { ClusterOptionsError } from '../options/options.ts';
import type { StatusReader } from '../reports/status.ts';
import { faultNames } from './core/kinds.ts';
import { namedTargets } from './core/named-targets.ts';
import { type PlannedFaults, type PlannedStep, parseFaultPlan } from './core/parse-plan.ts';
import type { FaultPlan } from './core/plan.ts';
import { FaultPlanError, shown } from './core/plan-error.ts';
import type { FaultProgress, FaultReport, InjectedFault } from './core/report.ts';
import type { SeenRequests } from './core/seen-requests.ts';
import { clientsIn } from './core/site-clients.ts';
import type { Membership, Needs } from './core/targets.ts';
import { type Trigger } from './core/triggers.ts';
import { withTurns } from './core/turns.ts';
import { FaultInjector, type InjectorSources } from './fault-injector.ts';
import { FaultRun, type FaultRunSources } from './fault-run.ts';
import type { HistoryReaders } from './history-readers.ts';
import { deletePods, findPods, nodeLabels } from './labelled-targets.ts';
import {
  eventOccurrence,
  type Occurrence,
  requestOccurrences$,
  stateOccurrences$,
  type UserMessages,
} from './occurrences.ts';
import { readFaultPlan } from './plan-text.ts';

/** How many members an error message lists. */
const namesShown = 6;

export interface FaultPlanSources {
  readonly fabric: ClusterFabric;
  readonly faults: Faults;
  readonly clients: FaultyClients;
  /** Returns the names of the spawned actors. */
  readonly actors: () => readonly string[];
  /** Returns the paths of the running actors that other actors have spawned. */
  readonly children: () => readonly string[];
  /** Null on real threads. */
  readonly userMessages: UserMessages | null;
  readonly historyReaders: HistoryReaders;
  readonly sites: () => ReadonlyMap<string, readonly string[]>;
  readonly status: StatusReader;
  readonly masters: InjectorSources['masters'];
  readonly stopGracefully: InjectorSources['stopGracefully'];
  readonly members: () => readonly string[];
  readonly nodes: () => readonly string[];
  readonly events$: Observable<ClusterEvent>;
  readonly marks$: Observable<Occurrence>;
  readonly leadership$: Observable<Leadership>;
  readonly emit: (event: ClusterEvent) => void;
  readonly warn: (message: string) => void;
  readonly queue: LifecycleQueue;
  readonly api: Pick<ApiClient, 'get' | 'list' | 'patch' | 'evict' | 'delete' | 'watch'>;
  readonly store: Pick<StoreClient, 'revision' | 'request'>;
}

export interface FaultRunOptions {
  /**
   * When the signal is aborted, all faults of the plan are healed at once and the run ends. The call still resolves
   * with its report.
   */
  readonly signal?: AbortSignal;
  /** Called when a fault begins, and again when it has ended. */
  readonly onFault?: (fault: FaultProgress) => void;
}

/** How long a fault that needs a leader waits for an election. */
const electionMs = 2_000;
const noLeaders: Membership['leaders'] = { store: null, controllers: null, scheduler: null };

/** A leader of the store. */
interface Leader {
  readonly name: string;
  readonly term: number;
}

/** The last known leader of the store. Only a later one is a new one. */
interface Follow {
  leader: Leader;
}

interface RunningPlan {
  readonly run: FaultRun;
  readonly report: Promise<FaultReport>;
  readonly follow: Follow;
}

const noLeader: Leader = { name: '', term: 0 };

export class FaultPlans {
  readonly #sources: FaultPlanSources;
  readonly #injector: FaultInjector;
  readonly #running = new Map<number, RunningPlan>();
  #lastNumber = 0;
  /** The number of plans that are about to begin. */
  #beginning = 0;
  /** The number of calls of `run` that have not returned. */
  #calls = 0;
  /** The plans up to this number have been stopped, including those that had not begun yet. */
  #stoppedThrough = 0;

  constructor(sources: FaultPlanSources) {
    this.#sources = sources;
    this.#injector = new FaultInjector({
      ...sources,
      membership: (needs) => this.#membership(needs),
      compact: () => this.#compact(),
      findPods: (choice) => findPods(sources.api, choice),
      deletePods: (choice, random, isGraceful) => deletePods(sources.api, choice, random, isGraceful),
    });
  }

  /**
   * Runs a plan, given as an object or as YAML. Resolves with a report when the last fault has healed. Several plans
   * can run at once. Rejects with FaultPlanError, and injects nothing, if the plan is invalid.
   * @example await cluster.faults.run({ steps: [{ at: '1s', kill: 'leader', for: '3s' }] });
   */
  async run(plan: FaultPlan | string, options: FaultRunOptions = {}): Promise<FaultReport> {
    this.#sources.queue.assertOpen('faults.run');
    const planned = parseFaultPlan(typeof plan === 'string' ? readFaultPlan(plan) : plan);
    this.#checkNames(planned);
    this.#checkMessages(planned);
    for (const warning of planned.warnings) {
      this.#sources.warn(warning);
      this.#sources.fabric.environment.warn(warning, 'FaultPlanWarning');
    }
    this.#calls += 1;
    try {
      return await this.#sources.queue.run('faults.run', () => this.#run(planned, options));
    } finally {
      this.#calls -= 1;
    }
  }

  /**
   * Resolves with the reports of the plans that are running now, when they have ended. In a fork of a cluster, these
   * are the plans that were running in the original.
   */
  async ended(): Promise<readonly FaultReport[]> {
    const reports = [...this.#running.values()].map(({ report }) => report);
    return this.#sources.fabric.drive(Promise.all(reports));
  }

  /**
   * Heals the faults of running plans before their time is up, and resolves with their reports. Without options, it
   * heals all faults that have a duration. `fault` selects one kind, and `targets` the faults with exactly these
   * targets. The plans go on with their later steps.
   * @example await cluster.faults.heal({ fault: 'slowDisk', targets: ['master-0'] });
   */
  async heal(options: Partial<Pick<InjectedFault, 'fault' | 'targets'>> = {}): Promise<readonly InjectedFault[]> {
    const problem = argumentProblem('options.fault', optional(oneOf(...faultNames)), options.fault);
    if (problem !== null) throw new ClusterOptionsError(problem);
    const keyOf = (names: readonly string[]): string => JSON.stringify(names.toSorted());
    const chosen = this.lasting().filter(
      ({ fault, targets }) =>
        fault === (options.fault ?? fault) && keyOf(targets) === keyOf(options.targets ?? targets),
    );
    return this.#sources.fabric.drive(Promise.all(chosen.map(({ heal }) => heal())));
  }

  /** Returns the lasting faults, without the kills of members that a call has restarted since. @internal */
  inEffect(): readonly HealableFault[] {
    const { faults, members, nodes } = this.#sources;
    const isOfMember = (name: string): boolean =>
      [...members(), ...nodes()].includes(memberOf(name)) && !faults.children.isChild(name);
    const isBack = (name: string): boolean => isOfMember(name) && faults.downParts(name).length === 0;
    return this.lasting().filter(({ fault, targets }) => fault !== 'kill' || !targets.every(isBack));
  }

  /** Returns the faults of all plans that have a duration and have not ended. @internal */
  lasting(): readonly HealableFault[] {
    return [...this.#running.values()].flatMap(({ run }) => run.lasting());
  }

  /**
   * Checks the names in a plan. Otherwise a wrong name would cause an error only when its step begins, in the middle of
   * the run.
   */
  #checkNames(planned: PlannedFaults): void {
    const { faults, clients, sites, members, nodes } = this.#sources;
    for (const { path, name, isSite } of namedTargets(planned)) {
      if (isSite && sites().size > 0) continue;
      if (isSite)
        throw new FaultPlanError(path, 'a member, because only designs with regions have sites', `site ${name}`);
      if (name === wholeCluster || (/\.(pause|isolate|delay|drop)$/.test(path) && clients.has(name))) continue;
      try {
        faults.assertEnd(name);
      } catch {
        const known = [...members(), ...nodes()].slice(0, namesShown).join(', ');
        throw new FaultPlanError(path, `a member of the cluster, such as ${known}`, shown(name));
      }
    }
  }

  #checkMessages({ steps }: PlannedFaults): void {
    const step = steps.find((each) => waitsForMessage(each) || each.until?.type === 'request');
    if (step === undefined || this.#sources.fabric.traceHash() !== null) return;
    const field = step.anchor.type === 'message' ? 'message' : waitsForMessage(step) ? 'when' : 'until';
    throw new FaultPlanError(`steps[${step.index}].${field}`, 'a simulated cluster', 'one on real threads');
  }

  async #run(planned: PlannedFaults, { signal, onFault = () => {} }: FaultRunOptions): Promise<FaultReport> {
    this.#lastNumber += 1;
    const number = this.#lastNumber;
    const leader = await this.#leaderBefore(planned);
    const plan = withTurns(planned, this.#sources.members(), this.#sites());
    const running = this.#begin(number, { plan, onFault, leader });
    const abort = (): void => running.run.abort();
    signal?.addEventListener('abort', abort);
    if (signal?.aborted === true) abort();
    if (number <= this.#stoppedThrough) running.run.abort({ heals: false });
    try {
      return await this.#sources.fabric.drive(running.report);
    } finally {
      signal?.removeEventListener('abort', abort);
    }
  }

  /**
   * Resolves with the leader at the begin of a plan. A plan that only waits for messages must not send any, because
   * that would change their numbers.
   */
  async #leaderBefore({ steps }: PlannedFaults): Promise<Leader> {
    if (steps.every(waitsForMessage)) return noLeader;
    this.#beginning += 1;
    const leading = await this.#sources.status.leading().finally(() => {
      this.#beginning -= 1;
    });
    return leading ?? noLeader;
  }

  /** Runs a plan, or continues it if `former` is its run in the original of a fork. */
  #begin(
    number: number,
    { plan, onFault, leader }: Pick<FaultRunSources, 'plan' | 'onFault'> & { readonly leader: Leader },
    former: FaultRun | null = null,
  ): RunningPlan {
    const { fabric, emit, api, marks$, userMessages } = this.#sources;
    const moments$ = new Subject<Occurrence>();
    const occurrences$ = (trigger: Trigger, seen?: SeenRequests): Observable<Occurrence> => {
      if (trigger.type === 'state') return stateOccurrences$(api, trigger);
      if (trigger.type === 'request')
        return userMessages === null ? NEVER : requestOccurrences$(userMessages, trigger, seen);
      return merge(moments$, marks$).pipe(filter(({ name }) => name === trigger.text));
    };
    const follow: Follow = { leader };
    const run = new FaultRun({ plan, number, fabric, injector: this.#injector, occurrences$, emit, onFault }, former);
    // The events are only followed if a step needs them, because following the leader sends messages, which would make
    // a fork differ from its original.
    const listening = run.needsMoments ? this.#moments(follow).subscribe(moments$) : null;
    const report = run.run().finally(() => {
      this.#running.delete(number);
      listening?.unsubscribe();
    });
    const running = { run, report, follow };
    this.#running.set(number, running);
    return running;
  }

  /** True while a plan runs. */
  get isRunning(): boolean {
    return this.#calls > 0 || this.#running.size > 0;
  }

  /** True while a plan is about to begin, or a fault of a plan is being injected or healed. @internal */
  get isChanging(): boolean {
    return this.#beginning > 0 || [...this.#running.values()].some(({ run }) => run.isChanging);
  }

  /** Continues the plans of `former`, when this cluster is a fork of its cluster. @internal */
  restoreFrom(former: FaultPlans): void {
    this.#injector.restoreFrom(former.#injector);
    this.#lastNumber = former.#lastNumber;
    for (const [number, { run, follow }] of former.#running) {
      const { report } = this.#begin(number, { plan: run.plan, onFault: () => {}, leader: follow.leader }, run);
      // The program may never ask for the report.
      void report.catch(() => {});
    }
  }

  /** In a fork, ends a wait that a plan had begun in the original cluster, because its timer has fired. @internal */
  endWait(plan: number, wait: string): void {
    this.#running.get(plan)?.run.endWait(wait);
  }

  /** Ends all plans without healing their faults, because the cluster stops. @internal */
  async stop(): Promise<void> {
    this.#stoppedThrough = this.#lastNumber;
    const running = [...this.#running.values()];
    for (const { run } of running) run.abort({ heals: false });
    await this.#sources.fabric.drive(Promise.allSettled(running.map(({ report }) => report)));
  }

  /** Emits the events for which steps can wait. */
  #moments(follow: Follow): Observable<Occurrence> {
    const { events$, leadership$ } = this.#sources;
    const elected$ = leadership$.pipe(
      filter(({ leader, term }) => {
        const { name, term: knownTerm } = follow.leader;
        // If an etcd has the data, several leaders can have the same term.
        if (term < knownTerm || (term === knownTerm && leader === name)) return false;
        follow.leader = { name: leader, term };
        return true;
      }),
      map(({ leader }) => ({ name: 'leaderElected', member: leader })),
    );
    return merge(elected$, events$.pipe(map(eventOccurrence)));
  }

  async #membership(needs: Needs): Promise<Membership> {
    const { masters, members, nodes } = this.#sources;
    const leaders = needs.leaders ? await this.#leaders() : noLeaders;
    const labels = needs.labels ? await nodeLabels(this.#sources.api) : new Map<string, StringMap>();
    this.#sources.queue.assertOpen('the fault');
    const clients = [...this.#sources.clients.keys()].filter((name) => name !== wholeProgram);
    const lacking = members().flatMap((name) =>
      masterParts.filter((part) => !hasPart(masters.optionsOf(name), part)).map((part) => `${name}/${part}`),
    );
    const actors = this.#sources.actors();
    const spawned = new Set(actors);
    const children = this.#sources.children().filter((path) => spawned.has(memberOf(path)));
    const own = { clients, actors, children: children.sort() };
    return { masters: members(), lacking, nodes: nodes(), labels, leaders, sites: this.#sites(), ...own };
  }

  /** Returns all that is at each site. */
  #sites(): ReadonlyMap<string, readonly string[]> {
    const { sites, clients, members, nodes } = this.#sources;
    const present = new Set([...members(), ...nodes()]);
    const withClients = new Set(Array.from(clients.values(), ({ site }) => site));
    return new Map(
      Array.from(sites(), ([site, placed]) => [
        site,
        [...placed.filter((name) => present.has(name)), ...(withClients.has(site) ? [clientsIn(site)] : [])],
      ]),
    );
  }

  async #compact(): Promise<unknown> {
    const { store, historyReaders } = this.#sources;
    const newest = await store.revision();
    const revision = Math.min(newest, historyReaders.through) as Revision;
    return store.request({ type: 'compact', revision }, 'compacted');
  }

  async #leaders(): Promise<Membership['leaders']> {
    const { queue, status } = this.#sources;
    const store = await waitUntil(new Deadline(queue, electionMs), () => status.leader());
    return { ...noLeaders, store, ...(store === null ? {} : await status.holders()) };
  }
}

function waitsForMessage({ anchor }: PlannedStep): boolean {
  return anchor.type === 'message' || (anchor.type === 'moment' && anchor.moment.type === 'request');
}

checkCalls(FaultPlans, (message) => new ClusterOptionsError(message), planCalls);
