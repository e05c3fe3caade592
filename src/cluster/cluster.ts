/**
 * The public class of a cluster. All its methods are for users; `RunningCluster` contains the implementation. Simulated
 * clusters and those on real threads have the same class.
 */

import type { Observable } from 'rxjs';
import { must } from '../base/assert.ts';
import { stoppedText } from '../base/wait-messages.ts';
import type { Why } from '../control-plane/why/why.ts';
import type { KubernetesObject } from '../kubernetes/api/kubernetes-object.ts';
import { serviceUnavailable } from '../kubernetes/api/status-errors.ts';
import type { ImageContent, PushedImage } from '../node/images/content.ts';
import type { Fabric } from '../runtime/fabric/fabric.ts';
import type { SlownessOptions } from '../runtime/fabric/slowdown.ts';
import type { FaultRule } from '../runtime/host/faults/link-faults.ts';
import { checkCalls } from '../runtime/spawned/checked-calls.ts';
import { type ActorBehaviour, type ActorDefinition } from '../runtime/spawned/define-actor.ts';
import type { StoreClient } from '../store/client/store-client.ts';
import { electionContest, lockContest } from '../store/coordination/contest.ts';
import type { Access } from './access.ts';
import type { ApiClient } from './api/api-client.ts';
import type { Applied, ApplyOptions } from './api/apply-manifest.ts';
import {
  acquire,
  type CoordinationOptions,
  type LockHandle,
  leaderOf$,
  roleLeader$,
  tryLockTimeoutMs,
} from './api/coordination.ts';
import type { Dashboard, DashboardOptions } from './api/dashboard.ts';
import type { ExecOptions } from './api/exec-error.ts';
import { MetricPublisher } from './api/metric-publisher.ts';
import { type PodLogOptions, readPodLog } from './api/pod-log.ts';
import type { ProgramClient } from './api/program-client.ts';
import type { Published, PublishOptions } from './api/published-ports.ts';
import type { SpawnOptions } from './api/spawned-actors.ts';
import {
  type WaitCondition,
  type WaitOptions,
  waitForObject,
  waitUntilDeleted,
  waitUntilSettled,
} from './api/waits.ts';
import { explain, type WhyOptions } from './api/why.ts';
import { clusterCalls } from './cluster-calls.ts';
import type { ClusterEvent, Leadership, LogEntry, ObservedMessage, RoleLeader } from './events.ts';
import type { Faults } from './fabric/faults.ts';
import type { FaultPlans } from './faults/fault-plans.ts';
import type { Inspection } from './inspection.ts';
import { inspectCluster } from './inspection.ts';
import { type ForkOptions, forkCluster } from './lifecycle/fork-cluster.ts';
import type { MemberRestartOptions } from './lifecycle/graceful-stop.ts';
import type { Platform } from './lifecycle/platform.ts';
import type { RunningCluster } from './lifecycle/running-cluster.ts';
import type { StartVariant } from './lifecycle/start-cluster.ts';
import { refuseInActorFile, startCluster } from './lifecycle/start-cluster.ts';
import { Member } from './member.ts';
import type { MasterOptions } from './options/core/control-plane.ts';
import { needed } from './options/environment.ts';
import type { JoinOptions } from './options/join-options.ts';
import type { Manifest } from './options/manifest.ts';
import { type ClusterOptions, ClusterOptionsError, type StartOptions } from './options/options.ts';
import { recoverRunning } from './recovery/recover.ts';
import { readActors } from './reports/actors.ts';
import type { ActorInfo } from './reports/core/actor-tree.ts';
import type { ClusterStatus } from './reports/core/cluster-status.ts';
import type { RecoveryOptions, RecoveryReport, SavedSnapshot } from './reports/core/recovery-report.ts';
import { leadershipOf } from './reports/leadership.ts';
import type { StoreMemberStatus } from './reports/status.ts';
import { ClusterExtensions } from './servers/extensions.ts';
import { ClusterWebhooks } from './servers/webhooks.ts';
import { messengerOf, SpawnedActor, type TypedActor } from './spawned-actor.ts';

/**
 * A Kubernetes-compatible cluster that runs in this process, on worker threads or in a deterministic simulation. Create
 * one with `Cluster.start`. A member is a master or a node, such as `master-0`; a component (or part) is one of its
 * actors, such as `master-0/store`.
 */
export class Cluster implements AsyncDisposable {
  static #defaultPlatform: Platform | undefined;

  readonly name: string;
  /** The replicated store: keys, transactions, watches, leases. */
  readonly store: StoreClient;
  /** An in-process client for the Kubernetes API, which bypasses HTTP. */
  readonly api: ApiClient;
  /** Publishes custom and external metrics for autoscalers. */
  readonly metrics: MetricPublisher;
  /** Runs fault plans, which inject faults on a schedule. */
  readonly faults: FaultPlans;
  /** Admission and conversion webhooks in your own process. */
  readonly webhooks: ClusterWebhooks;
  /** Extension API servers in your own process. */
  readonly extensions: ClusterExtensions;
  readonly #running: RunningCluster;
  readonly #client: ProgramClient;
  readonly #faults: Faults;
  readonly #fabric: Fabric;
  #inspection: Inspection<Cluster> | undefined;

  /**
   * Starts a cluster and resolves when it is ready. Rejects with ClusterOptionsError for invalid options. If startup
   * fails, everything that was already started is stopped.
   * @example await using cluster = await Cluster.start({ masters: 3, nodes: 2 });
   */
  static async start(options: StartOptions = {}): Promise<Cluster> {
    return Cluster.startOn(Cluster.#platform(), options);
  }

  /**
   * Adds masters and nodes on this machine to a cluster that runs on other machines. Resolves when they are ready. See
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
   * Resolves with a join token for other machines, which is valid for 24 hours. Requires the options `etcd` and `bind`.
   * @example const token = await cluster.joinToken();
   */
  async joinToken(): Promise<string> {
    return this.#running.services('joinToken').joinToken(this.#running);
  }

  /** The internal interface that the lab and the CLI use in addition to the public methods. @internal */
  get inspection(): Inspection<Cluster> {
    this.#inspection ??= inspectCluster(this.#running, this.#client, (running, client) => new Cluster(running, client));
    return this.#inspection;
  }

  // --- The Kubernetes API --------------------------------------------------------------------------------------------

  /**
   * Creates or updates the objects in a manifest; see {@link ApiClient.apply}.
   * @example await cluster.apply('web.yaml');
   */
  apply(manifest: Manifest, options?: ApplyOptions): Promise<Applied[]> {
    return this.api.apply(manifest, options);
  }

  /**
   * Returns a client that is pinned to the API server of one master, which may lag behind the others.
   * @example await cluster.apiOf('master-1').get('deployment/web');
   */
  apiOf(master: string): ApiClient {
    return this.#running.apiOf(master, this.#client);
  }

  /**
   * Waits for an object, such as `deployment/web`. Resolves with the object when its condition, for example
   * `Available`, is True, or when a predicate returns true. Rejects with a WaitTimeoutError that has the cause, and
   * the state and last log lines of the object's pods.
   * @example await cluster.waitFor('deployment/web', 'Available');
   */
  waitFor(reference: string, condition: WaitCondition, options?: WaitOptions): Promise<KubernetesObject>;
  waitFor<T>(reference: string, condition: WaitCondition<T>, options?: WaitOptions): Promise<T>;
  waitFor(reference: string, condition: WaitCondition, options?: WaitOptions): Promise<KubernetesObject>;
  waitFor(reference: string, condition: WaitCondition, options?: WaitOptions): Promise<KubernetesObject> {
    return waitForObject(this.api, this.#fabric, reference, condition, options);
  }

  /**
   * Resolves when an object, such as `pod/web`, no longer exists, or has been replaced by another one with the same
   * name since this call. Rejects with WaitTimeoutError.
   * @example await cluster.waitForDeleted('pod/web');
   */
  waitForDeleted(reference: string, options?: WaitOptions): Promise<void> {
    return waitUntilDeleted(this.#client, reference, options);
  }

  /**
   * Resolves when the cluster has converged in all namespaces: every workload has all its pods, every pod is ready or
   * has terminated, and no deletion is in progress. Rejects with a WaitTimeoutError that names an object that has not
   * converged.
   * @example await cluster.settled({ timeoutMs: 10_000 });
   */
  settled(options?: Pick<WaitOptions, 'timeoutMs'>): Promise<void> {
    return waitUntilSettled(this.#client, options);
  }

  /**
   * Explains the current state of an object: resolves with its cause and the changes that led to it. See
   * docs/reference/why.md.
   * @example console.log((await cluster.why('deployment/web')).text);
   */
  async why(reference: string, options: WhyOptions = {}): Promise<Why> {
    return explain(this.api, this.#fabric, reference, options);
  }

  /**
   * Resolves with the log of a container, as `kubectl logs` prints it. Rejects with StatusError if the pod does not
   * exist, if the container has not started yet or has no previous instance, or if its kubelet does not respond for
   * 5 s. `timeoutMs` replaces that limit.
   * @example console.log(await cluster.podLog('pod/shop', { tailLines: 20 }));
   */
  async podLog(pod: string, options: PodLogOptions = {}): Promise<string> {
    const log = await readPodLog(this.api, this.#fabric, pod, options);
    // A kubelet that shuts down completes its streams, however much of a log it has sent.
    if (this.#running.queue.isClosed) throw serviceUnavailable(stoppedText(`the log of ${pod}`));
    return log;
  }

  /**
   * Runs a command in a container, as `kubectl exec` does, and resolves with its output. For a workload or a Service,
   * such as `deployment/shop`, it chooses one running pod. Rejects with ExecError if the exit code is not 0, with
   * ClusterOptionsError for a fake container, which runs no code, and with StatusError if the container is not running.
   * After `timeoutMs`, by default 60 s, or a broken connection, the StatusError has the code 504, and the command may
   * have run. It is never retried.
   * @example const { stdout } = await cluster.exec('pod/tools', ['sh', '-c', 'echo $HOSTNAME']);
   */
  async exec(
    pod: string,
    command: readonly string[],
    options: ExecOptions = {},
  ): Promise<{ readonly stdout: string; readonly stderr: string }> {
    const { execInPod } = await this.#fabric.whileStill(() => import('./api/exec.ts'));
    const { parts, queue } = this.#running;
    const notRun = parts.options.notSimulated.containers ?? [];
    return execInPod({ client: this.#client, notRun, queue }, pod, command, options);
  }

  /**
   * The address and credentials for clients outside this process. In a simulation and without Kubernetes it needs
   * `serveEtcd`, and the members for the Kubernetes API throw.
   */
  get access(): Access {
    return this.#running.mustHaveAccess();
  }

  /**
   * The path of the kubeconfig file, for `kubectl --kubeconfig`. Without a data directory, it is deleted when the
   * cluster stops.
   */
  get kubeconfigPath(): string {
    return this.access.kubeconfigPath;
  }

  /**
   * Resolves with a kubeconfig (YAML) for a user other than the administrator. RBAC determines what this user may do.
   * @example const yaml = await cluster.kubeconfigFor('jane', ['dev']);
   */
  async kubeconfigFor(user: string, groups: readonly string[] = []): Promise<string> {
    return this.access.kubeconfigFor(user, groups);
  }

  /**
   * Resolves when all members are running and serving, except those that you have stopped: the store has a leader and
   * its replicas have caught up, every API server is ready, the controllers and the scheduler have a leader, and every
   * node is Ready. Rejects after 30 s with a WaitTimeoutError that says what is missing; the timeout is longer for
   * clusters with many nodes or a large store. `progress` is called with a description of what is missing whenever that
   * changes.
   * @example await cluster.ready(console.log);
   */
  ready(progress: (text: string) => void = () => {}): Promise<void> {
    return this.#running.status.untilReady(progress);
  }

  /**
   * Builds an image from files and pushes it. If `name` contains no registry, the image goes to the registry of this
   * cluster. Resolves with two image references for pod specs: one with the tag and one with the digest. Rejects if the
   * name is invalid, or with the error of the registry.
   * @example await cluster.pushImage('web:v1', { directory: './web', entrypoint: ['node', '/main.mjs'] });
   */
  async pushImage(name: string, content: ImageContent): Promise<PushedImage> {
    return this.#running.services('pushImage').pushImage(this.#running, name, content);
  }

  /**
   * Publishes a Service on a local port: `await cluster.publish('web', { port: 8080 })`. The port stays open until you
   * withdraw it or the cluster stops. Connections are refused while the Service has no endpoint. Rejects with
   * ClusterOptionsError if the port is in use.
   * @example await cluster.publish('web', { port: 8080 });
   */
  publish(service: string, options: PublishOptions = {}): Promise<Published> {
    return this.#running.publish(service, options);
  }

  /**
   * Saves all data as an etcd snapshot, for `etcdctl snapshot restore`. A cluster that is started on the restored etcd
   * continues with the same objects; see docs/reference/external-etcd.md. Throws ClusterOptionsError if the cluster
   * already uses an external etcd.
   * @example await cluster.saveSnapshot('backup.db');
   */
  saveSnapshot(path: string): Promise<SavedSnapshot> {
    return this.#running.saveSnapshot(path);
  }

  // --- Members -------------------------------------------------------------------------------------------------------

  /**
   * Returns the names of the masters, excluding those that are joining or leaving.
   * @example for (const master of cluster.masters()) await cluster.restart(master);
   */
  masters(): string[] {
    return this.#running.parts.roster.members();
  }

  /**
   * Returns the names of the worker nodes.
   * @example await cluster.partition(cluster.masters(), cluster.nodes());
   */
  nodes(): string[] {
    return this.#running.nodes.names();
  }

  /**
   * Returns the handle of a master, a node or any actor. Throws ClusterOptionsError if the cluster has no member with
   * that name.
   * @example await cluster.member('master-0/store').pause();
   */
  member(name: string): Member {
    this.#faults.assertKnown(name);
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
   * Resolves with the leader when a master other than `former` leads the store. Use it after a fault on `former`; `api`
   * and `store` then fail over to the new leader.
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
   * Resolves with the status of each store replica that responds.
   * @example const terms = (await cluster.storeStatuses()).map(({ term }) => term);
   */
  storeStatuses(): Promise<StoreMemberStatus[]> {
    return this.#running.status.storeStatuses();
  }

  /**
   * Resolves with the status of the cluster within about a second, even if most masters are down.
   * @example const { ready, missing } = await cluster.status();
   */
  async status(): Promise<ClusterStatus> {
    return this.#running.statusWithAdvice();
  }

  /**
   * Resolves with the tree of all actors, built-in and spawned, sorted by path. The path of each is a valid name for
   * `kill`, `pause`, `slow` and `isolate`. Takes about half a second if a thread is blocked.
   * @example for (const { path, state, children } of await cluster.actors()) console.log(path, state, children.length);
   */
  actors(): Promise<ActorInfo[]> {
    return readActors({ ...this.#running.parts, faults: this.#faults, deadLetters: this.#running.deadLetters });
  }

  // --- Faults --------------------------------------------------------------------------------------------------------

  /**
   * Kills a member or any actor, such as a single controller, immediately, like `kill -9`. It stays down until
   * `restart`.
   * @example await cluster.kill('master-0/apiserver');
   */
  kill(name: string): Promise<void> {
    return this.#faults.kill(name);
  }

  /**
   * Pauses a member, any actor, or your own `program`, like SIGSTOP. With `forMs`, it resumes after that
   * time.
   * @example await cluster.pause('master-0', { forMs: 3_000 });
   */
  pause(name: string, options?: { readonly forMs?: number }): Promise<void> {
    return this.#faults.pause(name, options);
  }

  /**
   * Throttles a member or any actor, so that it runs for only `runMs` out of every `ofMs` milliseconds, until `resume`.
   * @example await cluster.slow('master-0', { runMs: 10, ofMs: 200 });
   */
  slow(name: string, options: SlownessOptions): Promise<void> {
    return this.#faults.slow(name, options);
  }

  /**
   * Resumes a paused or throttled member or actor, also if a fault plan has done that to it.
   * @example await cluster.resume('master-0');
   */
  resume(name: string): Promise<void> {
    return this.#faults.resume(name);
  }

  /**
   * Restarts a member or any actor. Running components are killed first, or shut down cleanly with
   * `graceful`. With `emulatedVersion`, a master comes back emulating that Kubernetes version. Resolves when the
   * components have started, which is before they accept connections.
   * @example await cluster.restart('master-1', { emulatedVersion: '1.35' });
   */
  restart(name: string, options: MemberRestartOptions = {}): Promise<void> {
    return this.#running.restart(name, options);
  }

  /**
   * Partitions groups of members from each other in both directions, until `heal`. Members that are in no group can
   * reach all others, and a single group is isolated from all other members. Replaces any earlier partition; a call
   * without groups only removes it. Throws ClusterOptionsError if a member is in two groups.
   * @example await cluster.partition(['master-0'], ['master-1', 'master-2']);
   */
  partition(...groups: readonly (readonly string[])[]): Promise<void> {
    return this.#faults.links.partition(groups);
  }

  /**
   * Isolates a member, any actor, or your own `program` from all others, until `heal` or another partition.
   * @example await cluster.isolate('master-0');
   */
  isolate(name: string): Promise<void> {
    return this.#faults.links.partition([[name]]);
  }

  /**
   * Injects network faults between members: latency, message loss, duplication, reordering or one-way partitions. The
   * rules replace earlier ones; a call without rules removes them.
   * @example await cluster.disturb({ from: 'master-0', to: 'master-1', delayMinMs: 20, drop: 0.1 });
   */
  disturb(...rules: readonly FaultRule[]): Promise<void> {
    return this.#faults.links.disturb(rules);
  }

  /**
   * Ends all network faults: partitions, the faults of `disturb`, and those of running fault plans, which go on with
   * their later steps.
   * @example await cluster.heal();
   */
  heal(): Promise<void> {
    return this.#faults.heal();
  }

  // --- Add and remove masters and nodes ------------------------------------------------------------------------------

  /**
   * Adds a master and resolves with its handle once it is serving: its replica has caught up and is a voter, its API
   * server is ready, and its controllers and scheduler take part in leader elections. Rejects with MembershipError if
   * no majority of the masters is running, or if the master is not serving within 30 s after its start-up time, in
   * which case the join is rolled back. With `learner`, the new replica is non-voting until `promoteMaster`, so it does
   * not count towards the quorum. With the profile `kubernetes`, its API server does not serve until then.
   * @example const { name } = await cluster.addMaster({ learner: true });
   */
  async addMaster({
    learner = false,
    ...master
  }: MasterOptions & { readonly learner?: boolean } = {}): Promise<Member> {
    return new Member(this.#faults, await this.#running.masters.add({ isLearner: learner, ...master }));
  }

  /**
   * Promotes a learner, and resolves when it is a voting member. Does nothing if it already is one. Rejects with
   * MembershipError if no majority of the masters is running, or if the replica does not catch up within 30 s.
   * @example await cluster.promoteMaster('master-3');
   */
  async promoteMaster(name: string): Promise<void> {
    await this.#running.masters.promote(name);
  }

  /**
   * Removes a master permanently, even if it is down. With the profile `fast`, any leadership that it holds is
   * transferred first. With `kubernetes`, the others wait for their timeouts, as after `kubeadm reset`. Resolves when
   * it has left the Raft group and all its actors are removed. Rejects with MembershipError, and changes nothing, if it
   * is the last master, or if the other running masters are not a majority. If the others have not confirmed the
   * removal within 15 s, rejects with the code `timeout`; its replica then keeps running until they have. Does nothing
   * if the master was removed before.
   * @example await cluster.removeMaster('master-0');
   */
  async removeMaster(name: string): Promise<void> {
    await this.#running.masters.remove(name);
  }

  /**
   * Recovers from a permanent loss of quorum by replacing all masters with a single one, which gets the newest data
   * among the running or paused masters. Rejects with RecoveryError while a majority is running. Acknowledged writes
   * can be lost; see docs/guides/backup-and-recovery.md.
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

  // --- Spawned actors, locks and elections ---------------------------------------------------------------------------

  /**
   * Starts an actor and resolves with its handle. Pass the result of `defineActor`, or the path or URL of a module
   * whose default export is an actor. The actor runs until you stop it or the cluster stops. In a simulated cluster it
   * runs inside the simulation. Rejects with ClusterOptionsError if the name is taken or the module does not export an
   * actor, and with the actor's own error if its function throws.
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
    refuseInActorFile();
    const module = typeof actor === 'object' && 'module' in actor ? actor : String(actor);
    const { queue, spawnedActors } = this.#running;
    await queue.run('spawn', () =>
      spawnedActors.spawn(name, module, options, messengerOf(this.#running, this.#client)),
    );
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
    this.#running.spawnedActors.mustKnow(name);
    return new SpawnedActor(this.#running, this.#client, name);
  }

  /**
   * Acquires a fair distributed lock, waiting for it if necessary. The lock is held until it is released or its lease
   * is lost.
   * @example await using lock = await cluster.acquireLock('printer', { ttlSeconds: 5 });
   */
  async acquireLock(name: string, options?: CoordinationOptions): Promise<LockHandle> {
    return must(await acquire(this.#client, lockContest(name, { waits: true }), options), 'a waiter gets the lock');
  }

  /**
   * Acquires the lock if no client holds it or is waiting for it. Otherwise resolves with null.
   * @example const isFree = (await cluster.tryLock('printer')) !== null;
   */
  tryLock(name: string, options?: CoordinationOptions): Promise<LockHandle | null> {
    const timeoutMs = options?.timeoutMs ?? tryLockTimeoutMs;
    return acquire(this.#client, lockContest(name, { waits: false }), { ...options, timeoutMs });
  }

  /**
   * Campaigns in the leader election `name`, and resolves when this candidate becomes the leader. Observers see it
   * under the name `candidate`.
   * @example await using leadership = await cluster.winElection('report', 'ann');
   */
  async winElection(name: string, candidate: string, options?: CoordinationOptions): Promise<LockHandle> {
    return must(await acquire(this.#client, electionContest(name, candidate), options), 'a candidate waits to lead');
  }

  /**
   * Emits the current leader of the election `name`, or null if there is none, and then each change.
   * @example cluster.leaderOf$('report').subscribe(console.log);
   */
  leaderOf$(name: string): Observable<string | null> {
    return leaderOf$(this.#client, name);
  }

  /**
   * Emits the master that leads the controllers or the scheduler, with its fencing token, or null if there is none, and
   * then each change.
   * @example cluster.roleLeader$('scheduler').subscribe(console.log);
   */
  roleLeader$(role: 'controllers' | 'scheduler'): Observable<RoleLeader | null> {
    return roleLeader$(this.#client, role);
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
   * Resolves after `durationMs` on the cluster's clock. In a simulated cluster this is virtual time.
   * @example await cluster.sleep(60_000);
   */
  sleep(durationMs: number): Promise<void> {
    return this.#client.sleep(durationMs);
  }

  /**
   * Returns the time on the cluster's clock, in milliseconds since an arbitrary origin.
   * @example const startMs = cluster.nowMs();
   */
  nowMs(): number {
    return this.#fabric.trueMs();
  }

  /**
   * Returns a digest of all messages between threads so far. The same seed and the same calls give the same digest.
   * Returns null if the cluster is not simulated.
   * @example const isEqual = cluster.traceHash() === (await cluster.fork()).traceHash();
   */
  traceHash(): string | null {
    return this.#fabric.traceHash();
  }

  /**
   * Stops everything that the cluster has started: client-facing servers first, the store last. If no actor terminates
   * for a second, or if some are still running after three seconds, the remaining ones are killed. A thread that is
   * stuck in native code is abandoned after three more, with an error on stderr. Pending life-cycle calls end,
   * and Observables complete. A second call waits for the first one.
   * @example await cluster.stop();
   */
  stop(): Promise<void> {
    return this.#running.stop();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}

checkCalls(Cluster, (message) => new ClusterOptionsError(message), clusterCalls);
