/**
 * The public class of a cluster. All its methods are for users; `RunningCluster` contains the implementation. Simulated
 * clusters and those on real threads have the same class.
 */

import type { Observable } from 'rxjs';
import { must } from '../base/assert.ts';
import type { Why } from '../control-plane/why/why.ts';
import type { KubernetesObject } from '../kubernetes/api/kubernetes-object.ts';
import { electionContest, lockContest } from '../kubernetes/election/contest.ts';
import type { ImageContent, PushedImage } from '../node/images/content.ts';
import type { FaultRule } from '../runtime/host/faults.ts';
import { type Access, type KubeConfigOptions, kubeConfigOptions } from './access.ts';
import { checkCalls } from './actor-api/checked-calls.ts';
import { type ActorBehaviour, type ActorDefinition } from './actor-api/define-actor.ts';
import type { ApiClient } from './api/api-client.ts';
import type { Applied, ApplyOptions } from './api/apply-manifest.ts';
import { acquire, type CoordinationOptions, type Held, leaderOf$, tryLockTimeoutMs } from './api/coordination.ts';
import type { SpawnOptions } from './api/custom-actors.ts';
import type { Dashboard, DashboardOptions } from './api/dashboard.ts';
import { MetricPublisher } from './api/metric-publisher.ts';
import type { ProgramClient } from './api/program-client.ts';
import type { Published, PublishOptions } from './api/published-ports.ts';
import type { StoreClient } from './api/store-client.ts';
import {
  type WaitCondition,
  type WaitOptions,
  waitForObject,
  waitUntilDeleted,
  waitUntilSettled,
} from './api/waits.ts';
import type { WhyOptions } from './api/why.ts';
import { clusterCalls } from './cluster-calls.ts';
import type { ClusterEvent, Leadership, LogEntry, ObservedMessage } from './events.ts';
import type { Fabric } from './fabric/fabric.ts';
import type { Faults, SlownessOptions } from './fabric/faults.ts';
import type { FaultPlans } from './faults/fault-plans.ts';
import type { Inspection } from './inspection.ts';
import { inspectCluster } from './inspection.ts';
import { type ForkOptions, forkCluster } from './lifecycle/fork-cluster.ts';
import type { Platform } from './lifecycle/platform.ts';
import type { MemberRestartOptions, RunningCluster } from './lifecycle/running-cluster.ts';
import type { StartVariant } from './lifecycle/start-cluster.ts';
import { startCluster } from './lifecycle/start-cluster.ts';
import { Member } from './member.ts';
import type { MasterOptions } from './options/core/control-plane.ts';
import { needed } from './options/environment.ts';
import type { JoinOptions } from './options/join-options.ts';
import type { Manifest } from './options/manifest.ts';
import { type ClusterOptions, ClusterOptionsError } from './options/options.ts';
import type { RecoveryOptions, RecoveryReport, SavedSnapshot } from './recovery/core/recovery-report.ts';
import { recoverRunning } from './recovery/recover.ts';
import type { ClusterStatus } from './reports/core/cluster-status.ts';
import { leadershipOf } from './reports/leadership.ts';
import type { StoreMemberStatus } from './reports/status.ts';
import { ClusterExtensions } from './servers/extensions.ts';
import { ClusterWebhooks } from './servers/webhooks.ts';
import { SpawnedActor, type TypedActor } from './spawned-actor.ts';

export class Cluster implements AsyncDisposable {
  static #defaultPlatform: Platform | undefined;

  readonly name: string;
  /** The replicated store: keys, transactions, watches, leases. */
  readonly store: StoreClient;
  /** The client of the Kubernetes API, without HTTP. */
  readonly api: ApiClient;
  /** Your own metrics, for autoscalers. */
  readonly metrics: MetricPublisher;
  /** Fault plans, which inject faults at given times. */
  readonly faults: FaultPlans;
  /** Admission and conversion webhooks in your own process. */
  readonly webhooks: ClusterWebhooks;
  /** Extension API servers in your own process. */
  readonly extensions: ClusterExtensions;
  readonly #running: RunningCluster;
  readonly #client: ProgramClient;
  readonly #faults: Faults;
  readonly #fabric: Fabric;
  #inspection: Inspection | undefined;

  /**
   * Starts a cluster and resolves when it is ready. Rejects with ClusterOptionsError for invalid options. If the start
   * fails, everything that was started is stopped again.
   * @example await using cluster = await Cluster.start({ masters: 3, nodes: 2 });
   */
  static async start(options: ClusterOptions = {}): Promise<Cluster> {
    return Cluster.startOn(Cluster.#platform(), options);
  }

  /**
   * Joins a cluster that runs on other machines, with masters and nodes of this one. Resolves when they are ready. See
   * docs/guides/several-machines.md.
   * @example await Cluster.join({ server: 'https://10.0.0.1:6443', token: await cluster.joinToken() });
   */
  static async join(options: JoinOptions): Promise<Cluster> {
    return new Cluster(await needed(Cluster.#platform().services, 'join').join(options));
  }

  /** Does the same as `start`, on any platform. @internal */
  static async startOn(platform: Platform, options: ClusterOptions, variant?: StartVariant): Promise<Cluster> {
    return new Cluster(await startCluster(platform, options, variant));
  }

  /** Chooses the platform of `start` and `join`. @internal */
  static setDefaultPlatform(platform: Platform): void {
    Cluster.#defaultPlatform = platform;
  }

  static #platform(): Platform {
    return must(Cluster.#defaultPlatform, 'the entry of the package sets the platform: import Cluster from there');
  }

  private constructor(running: RunningCluster, client = running.program) {
    this.#client = client;
    this.#running = running;
    this.#faults = running.faults;
    this.#fabric = running.parts.fabric;
    this.name = running.parts.options.name;
    this.faults = running.faultPlans;
    this.store = client.store;
    this.api = client.api;
    this.webhooks = new ClusterWebhooks(running, (master) => this.apiOf(master));
    this.extensions = new ClusterExtensions(running, (master) => this.apiOf(master));
    this.metrics = new MetricPublisher(this.store, this.api, this.#fabric);
  }

  /**
   * Resolves with a token with which other machines can join this cluster for a day. It needs `etcd` and `bind`.
   * @example const token = await cluster.joinToken();
   */
  async joinToken(): Promise<string> {
    return this.#running.services('joinToken').joinToken(this.#running);
  }

  /** What experiments use besides the public calls. @internal */
  get inspection(): Inspection {
    this.#inspection ??= inspectCluster(this.#running, this.#client, (running, client) => new Cluster(running, client));
    return this.#inspection;
  }

  // --- The Kubernetes API --------------------------------------------------------------------------------------------

  /**
   * Creates or changes the objects of a manifest; see ApiClient.apply.
   * @example await cluster.apply('web.yaml');
   */
  apply(manifest: Manifest, options?: ApplyOptions): Promise<Applied[]> {
    return this.api.apply(manifest, options);
  }

  /**
   * Returns a client that uses only the API server of one master. Its data can be older than that of others.
   * @example await cluster.apiOf('master-1').get('deployment/web');
   */
  apiOf(master: string): ApiClient {
    return this.#running.apiOf(master, this.#client);
  }

  /**
   * Waits for an object, such as `deployment/web`. Resolves with the object when its condition, for example
   * `Available`, is True, or when a predicate returns true. Rejects with WaitTimeoutError.
   * @example await cluster.waitFor('deployment/web', 'Available');
   */
  waitFor(reference: string, condition: WaitCondition, options?: WaitOptions): Promise<KubernetesObject>;
  waitFor<T>(reference: string, condition: WaitCondition<T>, options?: WaitOptions): Promise<T>;
  waitFor(reference: string, condition: WaitCondition, options?: WaitOptions): Promise<KubernetesObject>;
  waitFor(reference: string, condition: WaitCondition, options?: WaitOptions): Promise<KubernetesObject> {
    return waitForObject(this.api, this.#fabric, reference, condition, options);
  }

  /**
   * Resolves when an object, such as `pod/web`, no longer exists. Rejects with WaitTimeoutError.
   * @example await cluster.waitForDeleted('pod/web');
   */
  waitForDeleted(reference: string, options?: WaitOptions): Promise<void> {
    return waitUntilDeleted(this.#client, reference, options);
  }

  /**
   * Resolves when the cluster has reached its desired state: all workloads have all their pods, each pod is ready or
   * has ended, and no deletion is in progress. Rejects with WaitTimeoutError. Its message names what is missing.
   * @example await cluster.settled({ timeoutMs: 10_000 });
   */
  settled(options?: Pick<WaitOptions, 'timeoutMs'>): Promise<void> {
    return waitUntilSettled(this.#client, options);
  }

  /**
   * Resolves with the cause of the current state of an object, and the steps that led to it; see docs/reference/why.md.
   * @example console.log((await cluster.why('deployment/web')).text);
   */
  async why(reference: string, options: WhyOptions = {}): Promise<Why> {
    return (await import('./api/why.ts')).explain(this.api, this.#fabric, reference, options);
  }

  /** The address and credentials for clients outside this process. Throws for a simulated cluster: it has no HTTP. */
  get access(): Access {
    return this.#running.mustHaveAccess();
  }

  /** The path of a file for `kubectl --kubeconfig`. Without a data directory, it is deleted when the cluster stops. */
  get kubeconfigPath(): string {
    return this.access.kubeconfigPath;
  }

  /**
   * Resolves with a kubeconfig (YAML) for a user other than the administrator. Roles decide what this user can do.
   * @example const yaml = await cluster.kubeconfigFor('jane', ['dev']);
   */
  async kubeconfigFor(user: string, groups: readonly string[] = []): Promise<string> {
    return this.access.kubeconfigFor(user, groups);
  }

  /**
   * Returns the options for `KubeConfig.loadFromOptions` of @kubernetes/client-node.
   * @deprecated Use `KubeConfig.loadFromFile(cluster.kubeconfigPath)`, or `clientNodeConfig` of `threemaster/lab`.
   */
  kubeConfig(): KubeConfigOptions {
    return kubeConfigOptions(this.name, this.access);
  }

  /**
   * Resolves when all members run and serve, except for those that you have stopped. Then the store has a leader and
   * its replicas have caught up, each API server is ready, controllers and scheduler have a leader, and each node is
   * Ready. Rejects after 30 s with a WaitTimeoutError that says what is missing. The time limit is longer for clusters
   * with many nodes or a large store.
   * `progress` is called with a description of what is missing, each time the description changes.
   * @example await cluster.ready(console.log);
   */
  ready(progress: (text: string) => void = () => {}): Promise<void> {
    return this.#running.status.untilReady(progress);
  }

  /**
   * Makes an image from files and pushes it. If `name` contains no registry, the image goes to the registry of this
   * cluster. Resolves with two names for pods: one with the tag and one with the digest. Rejects if the name is
   * invalid, or with the error of the registry.
   * @example await cluster.pushImage('web:v1', { directory: './web', entrypoint: ['node', '/main.mjs'] });
   */
  async pushImage(name: string, content: ImageContent): Promise<PushedImage> {
    return this.#running.services('pushImage').pushImage(this.#running, name, content);
  }

  /**
   * Publishes a Service at a port of this machine: `await cluster.publish('web', { port: 8080 })`. The port stays open
   * until you withdraw it or the cluster stops. Connections are refused while the Service has no endpoint. Rejects with
   * ClusterOptionsError if the port is taken.
   * @example await cluster.publish('web', { port: 8080 });
   */
  publish(service: string, options: PublishOptions = {}): Promise<Published> {
    return this.#running.publish(service, options);
  }

  /**
   * Saves all data as a file for `etcdctl snapshot restore`. A cluster that is started on that etcd continues with the
   * same objects. See docs/reference/external-etcd.md. Throws ClusterOptionsError if the data are in an etcd already.
   * @example await cluster.saveSnapshot('backup.db');
   */
  saveSnapshot(path: string): Promise<SavedSnapshot> {
    return this.#running.saveSnapshot(path);
  }

  // --- Members -------------------------------------------------------------------------------------------------------

  /**
   * Returns the masters that serve, without those that are joining or leaving.
   * @example for (const master of cluster.masters()) await cluster.restart(master);
   */
  masters(): string[] {
    return this.#running.parts.roster.members();
  }

  /** @example await cluster.partition(cluster.masters(), cluster.nodes()); */
  nodes(): string[] {
    return this.#running.nodes.names();
  }

  /**
   * Returns a member or a part of one. Throws ClusterOptionsError if the cluster has no member with that name.
   * @example await cluster.member('master-0/store').pause();
   */
  member(name: string): Member {
    this.#faults.target(name);
    return new Member(this.#faults, name);
  }

  /**
   * Resolves with the master whose replica leads the store. If there is no leader, waits for an election, and
   * rejects with WaitTimeoutError after 10 s.
   * @example await (await cluster.leader()).kill();
   */
  async leader(): Promise<Member> {
    return new Member(this.#faults, await this.#running.status.untilLeader());
  }

  /**
   * Resolves with the leader when a master other than `former` leads the store. Use it when `former` fails. `api` and
   * `store` then continue at the new leader.
   * @example const { name } = await cluster.waitForNewLeader('master-0');
   */
  async waitForNewLeader(former: Member | string): Promise<Member> {
    const name = typeof former === 'string' ? former : former.name;
    this.#faults.target(name);
    const leader = await this.#running.status.untilLeader(name);
    this.#client.prefer(leader);
    return new Member(this.#faults, leader);
  }

  /**
   * Resolves with the state of each store replica that answers.
   * @example const terms = (await cluster.storeStatuses()).map(({ term }) => term);
   */
  storeStatuses(): Promise<StoreMemberStatus[]> {
    return this.#running.status.storeStatuses();
  }

  /**
   * Resolves with the state of the cluster within about a second, even if most masters are down.
   * @example const { ready, missing } = await cluster.status();
   */
  async status(): Promise<ClusterStatus> {
    return this.#running.statusWithAdvice();
  }

  // --- Faults --------------------------------------------------------------------------------------------------------

  /**
   * Kills a member, or a part of one, at once. It stays down until `restart`.
   * @example await cluster.kill('master-0/apiserver');
   */
  kill(name: string): Promise<void> {
    return this.#faults.kill(name);
  }

  /**
   * Pauses a member, a part of one, or your `program`. With `forMs`, it resumes after that time.
   * @example await cluster.pause('master-0', { forMs: 3_000 });
   */
  pause(name: string, options?: { readonly forMs?: number }): Promise<void> {
    return this.#faults.pause(name, options);
  }

  /**
   * Makes a member slow, but not dead: it runs for `runMs` of every `ofMs` milliseconds, until `resume`.
   * @example await cluster.slow('master-0', { runMs: 10, ofMs: 200 });
   */
  slow(name: string, options: SlownessOptions): Promise<void> {
    return this.#faults.slow(name, options);
  }

  /**
   * Ends the pause or the slowness of a member, or of a part of one.
   * @example await cluster.resume('master-0');
   */
  resume(name: string): Promise<void> {
    return this.#faults.resume(name);
  }

  /**
   * Starts a member, or a part of one, again. Parts that are running are killed first, or stopped with `graceful`.
   * With `emulatedVersion`, a master returns with this release of Kubernetes.
   * @example await cluster.restart('master-1', { emulatedVersion: '1.35' });
   */
  restart(name: string, options: MemberRestartOptions = {}): Promise<void> {
    return this.#running.restart(name, options);
  }

  /**
   * Separates groups of members in both directions, until `heal`. Members that are in no group can reach all others. A
   * single group is separated from all other members. Replaces an earlier partition; without groups, only ends it.
   * Throws ClusterOptionsError if a member is in two groups.
   * @example await cluster.partition(['master-0'], ['master-1', 'master-2']);
   */
  partition(...groups: readonly (readonly string[])[]): Promise<void> {
    return this.#faults.partition(groups);
  }

  /**
   * Separates a member from all others, until `heal` or another partition.
   * @example await cluster.isolate('master-0');
   */
  isolate(name: string): Promise<void> {
    return this.#faults.partition([[name]]);
  }

  /**
   * Disturbs the links between members with delay, loss, duplication, reordering or one-way cuts. The rules replace
   * earlier ones; a call without rules removes them.
   * @example await cluster.disturb({ from: 'master-0', to: 'master-1', delayMinMs: 20, drop: 0.1 });
   */
  disturb(...rules: readonly FaultRule[]): Promise<void> {
    return this.#faults.disturb(rules);
  }

  /**
   * Ends partitions and disturbances, except for those of fault plans.
   * @example await cluster.heal();
   */
  heal(): Promise<void> {
    return this.#faults.heal();
  }

  // --- Add and remove masters and nodes ------------------------------------------------------------------------------

  /**
   * Adds a master and resolves with its handle when it serves. Then its replica has caught up and has a vote, its API
   * server is ready, and its controllers and scheduler take part in leader elections. Rejects with MembershipError if
   * no majority of the masters is running, or if the master does not serve within 30 s; the master is then removed
   * again. With `learner`, the new replica has no vote until `promoteMaster`, so it does not count for the majority.
   * @example const { name } = await cluster.addMaster({ learner: true });
   */
  async addMaster({
    learner = false,
    ...master
  }: MasterOptions & { readonly learner?: boolean } = {}): Promise<Member> {
    return new Member(this.#faults, await this.#running.masters.add({ isLearner: learner, ...master }));
  }

  /**
   * Gives the replica of a learner a vote, and resolves when it has one. Does nothing if the replica has a vote
   * already. Rejects with MembershipError if no majority of the masters is running, or if the replica does not catch up
   * within 30 s.
   * @example await cluster.promoteMaster('master-3');
   */
  async promoteMaster(name: string): Promise<void> {
    await this.#running.masters.promote(name);
  }

  /**
   * Removes a master permanently, even if it is down. Its leaderships are handed over first. Resolves when its vote and
   * all its actors are removed. Rejects with MembershipError, and changes nothing, if it is the last master, or if the
   * other running masters are not a majority. If the others have not confirmed the removal within 15 s, rejects with
   * the code `timeout`; its replica then keeps running until they have. Does nothing if the master was removed before.
   * @example await cluster.removeMaster('master-0');
   */
  async removeMaster(name: string): Promise<void> {
    await this.#running.masters.remove(name);
  }

  /**
   * Replaces all masters by one with the newest data of those that run or are paused, when the majority is lost for
   * good. Rejects with RecoveryError while a majority runs. Acknowledged writes can be lost; see
   * docs/reference/recovery.md.
   * @example console.log((await cluster.recover({ dryRun: true })).text);
   */
  recover(options: RecoveryOptions = {}): Promise<RecoveryReport> {
    return recoverRunning(this.#running, options);
  }

  /**
   * Adds a worker node, to `group` if it is given, and resolves with its handle. To wait until the node is Ready, use
   * `waitFor('node/NAME', 'Ready')`.
   * @example const { name } = await cluster.addNode();
   */
  async addNode({ group = '' }: { readonly group?: string } = {}): Promise<Member> {
    this.#running.assertNotStopped('addNode');
    return new Member(this.#faults, await this.#running.nodes.add(group));
  }

  /**
   * Removes a worker node and its Node object permanently. Controllers replace its pods on other nodes.
   * @example await cluster.removeNode('node-1');
   */
  async removeNode(name: string): Promise<void> {
    await this.#running.nodes.remove(name);
  }

  // --- Events -------------------------------------------------------------------------------------------------------

  /** Emits events about members, threads and actors. */
  get events$(): Observable<ClusterEvent> {
    return this.#fabric.observable(this.#running.reports.events$);
  }

  /** Emits the log entries of the actors, and the errors that they throw. */
  get logs$(): Observable<LogEntry> {
    return this.#fabric.observable(this.#running.reports.logs$);
  }

  /** Emits the current leader of the store, then each new one. */
  get storeLeader$(): Observable<Leadership> {
    return this.#fabric.observable(leadershipOf(this.#running.parts));
  }

  /** @deprecated Use `storeLeader$`. */
  get leadership$(): Observable<Leadership> {
    return this.storeLeader$;
  }
  /**
   * Emits every message between actors. This is expensive while there are subscribers, because each message is reported
   * to the main thread.
   */
  get messages$(): Observable<ObservedMessage> {
    return this.#fabric.observable(this.#running.reports.messages$);
  }

  /**
   * Serves a dashboard for this cluster on the loopback address. A second call returns the same dashboard. Rejects with
   * ClusterOptionsError.
   * @example console.log((await cluster.dashboard()).url);
   */
  async dashboard(options: DashboardOptions = {}): Promise<Dashboard> {
    return this.#running.services('dashboard').dashboard(this.#running, options);
  }

  // --- Custom actors, locks and elections ----------------------------------------------------------------------------

  /**
   * Starts an actor on its own thread and resolves with its handle. Pass the result of `defineActor`, or the path or
   * URL of a module whose default export is an actor. It runs until you stop it or the cluster stops. In a simulated
   * cluster it is simulated, too. Rejects with ClusterOptionsError if the name is taken or the module has no actor.
   * @example const counter = await cluster.spawn('counter', './counter.ts');
   */
  spawn<Args, Behaviour extends ActorBehaviour>(
    name: string,
    actor: ActorDefinition<Args, Behaviour>,
    ...options: undefined extends Args
      ? [SpawnOptions<NoInfer<Args>>?]
      : [SpawnOptions & { readonly args: NoInfer<Args> }]
  ): Promise<TypedActor<Behaviour>>;
  spawn<Args = unknown>(name: string, module: string | URL, options?: SpawnOptions<Args>): Promise<SpawnedActor>;
  async spawn(
    name: string,
    actor: string | URL | Pick<ActorDefinition, 'module'>,
    options: SpawnOptions = {},
  ): Promise<object> {
    this.#running.assertNotStopped('spawn');
    const module = typeof actor === 'object' && 'module' in actor ? actor.module : String(actor);
    await this.#running.customActors.spawn(name, module, options);
    return new SpawnedActor(this.#running, this.#client, name);
  }

  /**
   * Returns the handle of an actor that was spawned before, for example in the cluster from which this one was forked.
   * Throws ClusterOptionsError if there is no actor with that name. `actor<typeof counter>(name)` has typed messages.
   * @example cluster.actor('counter').tell('increment', 2);
   */
  actor<Actor = never>(name: string): [Actor] extends [never] ? SpawnedActor : TypedActor<Actor>;
  actor(name: string): SpawnedActor;
  actor(name: string): object {
    this.#running.customActors.mustKnow(name);
    return new SpawnedActor(this.#running, this.#client, name);
  }

  /**
   * Waits for a fair lock in the store. The lock is held until it is released or its lease is lost.
   * @example await using lock = await cluster.acquireLock('printer', { ttlSeconds: 5 });
   */
  async acquireLock(name: string, options?: CoordinationOptions): Promise<Held> {
    return must(await acquire(this.#client, lockContest(name, { waits: true }), options), 'a waiter gets the lock');
  }

  /**
   * Takes the lock if no client holds it or waits for it. Otherwise resolves with null.
   * @example const isFree = (await cluster.tryLock('printer')) !== null;
   */
  tryLock(name: string, options?: CoordinationOptions): Promise<Held | null> {
    const timeoutMs = options?.timeoutMs ?? tryLockTimeoutMs;
    return acquire(this.#client, lockContest(name, { waits: false }), { ...options, timeoutMs });
  }

  /**
   * Joins the leader election `name`, and resolves when this candidate leads. Others see the name `candidate`.
   * @example await using leadership = await cluster.winElection('report', 'ann');
   */
  async winElection(name: string, candidate: string, options?: CoordinationOptions): Promise<Held> {
    return must(await acquire(this.#client, electionContest(name, candidate), options), 'a candidate waits to lead');
  }

  /**
   * Emits the leader of the election `name`, or null if there is none: now, and after each change.
   * @example cluster.leaderOf$('report').subscribe(console.log);
   */
  leaderOf$(name: string): Observable<string | null> {
    return leaderOf$(this.store, this.#fabric, name);
  }

  // --- Forks, time and end -------------------------------------------------------------------------------------------

  /**
   * Resolves with a second cluster that begins in the current state of this one. After that, the two clusters are
   * independent. Only for simulated clusters. Rejects with ForkError. See docs/reference/lab.md.
   * @example await using future = await cluster.fork({ seed: 7 });
   */
  async fork(options: ForkOptions = {}): Promise<Cluster> {
    return new Cluster(await forkCluster(this.#running, options));
  }

  /**
   * Resolves after `durationMs` of the cluster's time. In a simulated cluster this is virtual time.
   * @example await cluster.sleep(60_000);
   */
  sleep(durationMs: number): Promise<void> {
    return this.#client.sleep(durationMs);
  }

  /**
   * Returns the milliseconds of the cluster's time since an arbitrary origin.
   * @example const startMs = cluster.nowMs();
   */
  nowMs(): number {
    return this.#fabric.trueMs();
  }

  /**
   * Returns a digest of all messages between threads so far. It is equal for equal seeds and equal calls. Returns null
   * if the cluster is not simulated.
   * @example const isEqual = cluster.traceHash() === (await cluster.fork()).traceHash();
   */
  traceHash(): string | null {
    return this.#fabric.traceHash();
  }

  /**
   * Stops everything that the cluster has started: the servers for clients first, the store last. If no actor ends for
   * a second, or if some are still running after three seconds, the remaining ones are killed. Observables complete. A
   * second call waits for the first one.
   * @example await cluster.stop();
   */
  stop(): Promise<void> {
    return this.#running.stop();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}

/** The methods of `Cluster` that concern its masters and nodes. */
export type ClusterMembers = Pick<
  Cluster,
  | 'addMaster'
  | 'addNode'
  | 'disturb'
  | 'heal'
  | 'isolate'
  | 'kill'
  | 'leader'
  | 'masters'
  | 'member'
  | 'nodes'
  | 'partition'
  | 'pause'
  | 'promoteMaster'
  | 'recover'
  | 'removeMaster'
  | 'removeNode'
  | 'restart'
  | 'resume'
  | 'slow'
  | 'status'
  | 'storeStatuses'
  | 'waitForNewLeader'
>;

checkCalls(Cluster, (message) => new ClusterOptionsError(message), clusterCalls);
