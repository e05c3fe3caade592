/** The methods of `Cluster` that concern its masters and nodes: their states, faults, and changes of membership. */
import type { FaultRule } from '../runtime/host/faults.ts';
import type { ClusterStatus } from './core/cluster-status.ts';
import type { RecoveryReport } from './core/recovery-report.ts';
import type { Faults, SlownessOptions } from './fabric/faults.ts';
import type { RunningCluster } from './lifecycle/running-cluster.ts';
import { Member } from './member.ts';
import { recoverRunning } from './recovery/recover.ts';
import type { StoreMemberStatus } from './reports/status.ts';

export abstract class ClusterMembers {
  readonly #running: RunningCluster;
  readonly #faults: Faults;

  /** @internal */
  protected constructor(running: RunningCluster) {
    this.#running = running;
    this.#faults = running.faults;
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
   * Resolves with the master whose replica leads the store. If there is no leader, waits for an election.
   * @example await (await cluster.leader()).kill();
   */
  async leader(): Promise<Member> {
    return new Member(this.#faults, await this.#running.status.untilLeader());
  }

  /**
   * Resolves with the leader when a master other than `former` leads the store. Use it when `former` fails.
   * @example const { name } = await cluster.waitForNewLeader('master-0');
   */
  async waitForNewLeader(former: Member | string): Promise<Member> {
    const name = typeof former === 'string' ? former : former.name;
    this.#faults.target(name);
    return new Member(this.#faults, await this.#running.status.untilLeader(name));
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
   * Starts a member, or a part of one, again. Parts that are running are killed first.
   * @example await cluster.restart('node-1');
   */
  restart(name: string): Promise<void> {
    return this.#faults.restart(name);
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
  async addMaster({ learner = false }: { readonly learner?: boolean } = {}): Promise<Member> {
    return new Member(this.#faults, await this.#running.masters.add({ isLearner: learner }));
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
   * other running masters are not a majority. Does nothing if the master was removed before.
   * @example await cluster.removeMaster('master-0');
   */
  async removeMaster(name: string): Promise<void> {
    await this.#running.masters.remove(name);
  }

  /**
   * Replaces all masters by one with the newest data of those that still run, when the majority is lost for good.
   * Rejects with RecoveryError while a majority runs. Acknowledged writes can be lost; see docs/recovery.md.
   * @example console.log((await cluster.recover()).text);
   */
  recover(): Promise<RecoveryReport> {
    return recoverRunning(this.#running);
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
}
