/**
 * Adds masters to a running cluster and removes them, one at a time. src/store/replica/member-plan.ts decides which
 * request the store gets next. Each phase is saved in the roster (the persistent list of masters,
 * ../topology/member-list.ts) before it begins, so that the next start can finish or undo it.
 *
 * To join, a replica starts without a log, becomes a learner, catches up by snapshot and log, and becomes a voter. Then
 * the API server, controllers and scheduler start, and the other actors get the new list of masters. A master leaves in
 * the reverse order. A failed join is undone. If that fails because there is no majority, it is retried until it
 * succeeds.
 */

import { backoffMs } from '../../base/backoff.ts';
import { timedOutText } from '../../base/wait-messages.ts';
import type { Fabric } from '../../runtime/fabric/fabric.ts';
import type { Launcher } from '../../runtime/fabric/launcher.ts';
import type { ThreadDesign } from '../../runtime/fabric/topology.ts';
import { type StoreClient } from '../../store/client/store-client.ts';
import { StoreRequestError } from '../../store/client/store-request-error.ts';
import { membersOf } from '../../store/raft/membership.ts';
import {
  forgetPlan,
  handOverStep,
  joinStep,
  leaderAmong,
  learnerStep,
  leaveStep,
  lossProblem,
  type MemberStep,
  strayStep,
} from '../../store/replica/member-plan.ts';
import type { StoreReply, StoreStatus } from '../../store/replica/store-request.ts';
import { Deadline } from '../../waiting/deadline.ts';
import { waitUntil } from '../../waiting/wait-until.ts';
import type { ClusterEvent } from '../events.ts';
import type { LifecycleQueue } from '../fabric/lifecycle-queue.ts';
import { hasPart, type MasterOptions, sizeProblem } from '../options/core/control-plane.ts';
import { masterProblem, neededParts } from '../options/master-options.ts';
import { type CheckedOptions, ClusterOptionsError } from '../options/options.ts';
import { electionAfterRemovalMs } from '../options/timing.ts';
import type { StatusReader } from '../reports/status.ts';
import { type MasterDesign } from '../topology/masters.ts';
import { type MemberList, type NewMaster } from '../topology/member-list.ts';
import { replicaIdOf, storePath } from '../topology/names.ts';
import { awaitsPromotion, workingMasters } from '../topology/working-masters.ts';
import { MembershipError, type MembershipErrorCode } from './membership-error.ts';
import { notePromotions } from './promotions.ts';
import type { Refusals } from './refusals.ts';

export interface MastersSources {
  readonly options: CheckedOptions;
  readonly roster: MemberList;
  readonly fabric: Fabric;
  readonly launcher: Launcher;
  readonly queue: LifecycleQueue;
  readonly store: StoreClient;
  readonly status: StatusReader;
  readonly refusals: Refusals;
  readonly design: (master: string) => MasterDesign;
  /** False if an etcd has the data. Then masters join and leave without a change of the store. */
  readonly hasReplicas: boolean;
  /** The port and the log of each master. */
  readonly resources: MasterResources;
  /** Stops the actors of these threads in the order in which a cluster stops. */
  readonly end: (threads: readonly ThreadDesign[]) => Promise<void>;
  readonly emit: (event: ClusterEvent) => void;
  readonly warn: (message: string, fields: Readonly<Record<string, unknown>>) => void;
}

/** The port and the log of each master. */
export interface MasterResources {
  /** Asks a master for its port and saves the port for the next start. Rejects if the master cannot listen. */
  open(master: string): Promise<void>;
  /** Removes the log and the saved port of a master. */
  clear(master: string): Promise<void>;
}

type StepChooser = (statuses: readonly StoreStatus[]) => MemberStep;
type MemberStepRequest = Extract<MemberStep, { readonly type: 'request' }>['request'];

interface StoreChangeOptions {
  /** Completes "waiting for". */
  readonly what: string;
  readonly deadline: Deadline;
  /** Called before each request to the store, which waits for the result. */
  readonly before?: (request: MemberStepRequest) => Promise<void>;
  readonly isLast?: (reply: StoreReply) => boolean;
}

const quorumTimeoutMs = 5_000;
/** The time limit for a whole join. Copying a large state takes a few seconds. */
const joinTimeoutMs = 30_000;
const leaveTimeoutMs = 15_000;
/** The time limit for one attempt to finish an interrupted join or removal, and the pause before the next attempt. */
const finishTimeoutMs = 3_000;
const finishAgainMs = 1_000;
const requestTimeoutMs = 1_000;
/** The key under which the `LifecycleQueue` runs all changes of the masters one at a time. */
const subject = 'masters';

export class Masters {
  readonly #sources: MastersSources;
  #isFinishDue = false;
  /** The number of recoveries that wait for earlier changes. */
  #waitingRecoveries = 0;

  constructor(sources: MastersSources) {
    this.#sources = sources;
  }

  /** True while a master is joining or leaving. */
  get isChanging(): boolean {
    return this.#sources.queue.isChanging(subject);
  }

  /** In a fork, copies the state of `former`, which belongs to the original cluster. */
  restoreFrom(former: Masters): void {
    this.#isFinishDue = former.#isFinishDue;
  }

  /**
   * Adds a master and resolves with its name when it serves. With `isLearner`, its replica has no vote until `promote`.
   */
  add(given: NewMaster = {}): Promise<string> {
    return this.change(async () => {
      const { roster, emit, fabric } = this.#sources;
      const master: NewMaster = { ...given, ...roster.optionsOfNew(given) };
      this.#assertValid(master);
      if (master.isLearner) this.#assertReplica(master);
      const excess = sizeProblem([...roster.present().map((name) => roster.optionsOf(name)), master]);
      if (excess !== null) throw new MembershipError('tooMany', excess);
      await this.#assertQuorum();
      const name = await roster.add(master);
      await this.#join(name);
      emit({ type: 'masterAdded', wallMs: fabric.wallMs(), name });
      this.#finishLater();
      return name;
    });
  }

  /** Gives the replica of a learner a vote. Does nothing if the replica has one. */
  promote(name: string): Promise<void> {
    return this.change(async () => {
      const { roster } = this.#sources;
      this.#assertMember(name);
      this.#assertReplica(roster.optionsOf(name));
      await this.#assertQuorum();
      const nextRequest: StepChooser = (statuses) => joinStep(replicaIdOf(name), statuses);
      const options = { what: `${name} to become a voter`, deadline: this.#deadline(joinTimeoutMs) };
      await this.#changeStore(nextRequest, options).finally(() => this.#finishLater());
      await notePromotions(this.#sources);
    });
  }

  /**
   * Chooses the version that masters emulate from their next start on. If it throws, none has changed. It does not wait
   * for a change, because that can need the master that is about to restart.
   */
  setVersion(names: readonly string[], emulatedVersion: string): Promise<void> {
    return this.#sources.queue.run(stoppingError, async () => {
      for (const name of names) this.#assertMember(name);
      this.#assertValid({ emulatedVersion });
      for (const name of names) await this.#sources.roster.setVersion(name, emulatedVersion);
    });
  }

  /** Lets another replica lead in place of that of a master. As in etcd, nothing happens if none can do so in time. */
  async handOver(name: string): Promise<void> {
    const nextRequest: StepChooser = (statuses) => {
      const step = handOverStep(replicaIdOf(name), statuses);
      return step.type === 'wait' ? { type: 'done' } : step;
    };
    const deadline = this.#deadline(this.#sources.options.timing.writeTimeoutMs);
    await this.#changeStore(nextRequest, { what: `${name} to transfer leadership`, deadline }).catch(ignoreRefusal);
  }

  optionsOf(name: string): MasterOptions {
    return this.#sources.roster.optionsOf(name);
  }

  /** Removes a master permanently. Does nothing if it was removed before. */
  remove(name: string): Promise<void> {
    return this.change(async () => {
      const { roster } = this.#sources;
      if (roster.isFormer(name)) return;
      if (roster.phaseOf(name) === undefined) {
        throw new ClusterOptionsError(`no master ${name}; the masters are ${roster.members().join(', ')}`);
      }
      const isUnderWay = roster.in('leaving', 'abandoned').includes(name);
      if (!isUnderWay && roster.members().length === 1) {
        throw new MembershipError('lastMaster', `${name} is the last master: a cluster needs at least one`);
      }
      if (!isUnderWay) this.#assertPartsRemain(name);
      if (!isUnderWay && roster.has(name, 'store')) await this.#assertDispensable(name);
      try {
        if (roster.phaseOf(name) === 'abandoned') await this.#finishRemoval(name, leaveTimeoutMs);
        else {
          await roster.set(name, 'leaving');
          await this.#leave(name, leaveTimeoutMs + electionAfterRemovalMs(this.#sources.options.timing));
        }
      } finally {
        this.#finishLater();
      }
    });
  }

  /** Finishes joins and removals that an earlier process has not completed. If that fails, retries later. */
  resume(): Promise<void> {
    return this.change(async () => {
      const { roster, warn } = this.#sources;
      for (const name of roster.in('joining', 'promoting')) {
        await this.#join(name).catch((error: Error) => {
          warn('rolling back the join of a master', { master: name, reason: error.message });
        });
      }
      await this.#finishPending();
    });
  }

  /** Runs a change of the masters after the earlier ones. If the cluster stops, its next start finishes the change. */
  change<Result>(work: () => Promise<Result>): Promise<Result> {
    return this.#sources.queue.change(stoppingError, subject, work);
  }

  /** Like `change`, but for a recovery. Earlier changes then stop waiting for a majority that is not running. */
  recover<Result>(work: () => Promise<Result>): Promise<Result> {
    this.#waitingRecoveries += 1;
    return this.change(() => {
      this.#waitingRecoveries -= 1;
      return work();
    });
  }

  /** Starts threads of a master. */
  #start(name: string, threads: readonly ThreadDesign[]): Promise<void> {
    const { queue, launcher } = this.#sources;
    return queue.step(stoppingError, [name], async () => {
      for (const thread of threads) await launcher.add(thread);
    });
  }

  /** Kills threads of a master, and removes them from the topology. */
  removeThreads(name: string, threads: readonly ThreadDesign[]): Promise<void> {
    const { queue, launcher } = this.#sources;
    return queue.step(stoppingError, [name], () => launcher.removeDesigns(threads));
  }

  #assertMember(name: string): void {
    const members = this.#sources.roster.members();
    if (!members.includes(name))
      throw new ClusterOptionsError(`no master ${name}; the masters are ${members.join(', ')}`);
  }

  #assertValid(master: MasterOptions): void {
    const problem = masterProblem(master, this.#sources.options);
    if (problem !== null) throw new ClusterOptionsError(problem);
  }

  #assertPartsRemain(name: string): void {
    const last = neededParts(this.#sources.options).find((part) => workingMasters(this.#sources, part).join() === name);
    if (last === undefined) return;
    throw new MembershipError('lastMaster', `${name} is the last master with the part ${last}: add another one first`);
  }

  #assertReplica(master: MasterOptions): void {
    if (!hasPart(master, 'store'))
      throw new ClusterOptionsError('a master without a store cannot be a learner or a voter');
    if (this.#sources.hasReplicas) return;
    throw new ClusterOptionsError(
      'there are no learners: the cluster uses an external etcd, so its masters are not Raft members',
    );
  }

  async #assertQuorum(): Promise<void> {
    const deadline = this.#deadline(quorumTimeoutMs);
    await this.#until('noQuorum', 'a majority that can accept the change', deadline, async (remainingMs) => {
      const timeoutMs = Math.min(remainingMs, requestTimeoutMs);
      const outcome = await this.#sources.store.revision({ timeoutMs }).catch(storeFailure);
      return outcome instanceof StoreRequestError ? `no majority of the masters is responding (${outcome.code})` : null;
    });
  }

  /** Rejects unless the other masters are a majority. It waits a little, because there may be an election. */
  async #assertDispensable(name: string): Promise<void> {
    const { status, hasReplicas } = this.#sources;
    if (!hasReplicas) return;
    await this.#until('noQuorum', `a majority without ${name}`, this.#deadline(quorumTimeoutMs), async () =>
      lossProblem(replicaIdOf(name), await status.storeStatuses()),
    );
  }

  async #join(name: string): Promise<void> {
    const { options, roster, launcher, status, design, resources } = this.#sources;
    const deadline = this.#deadline(joinTimeoutMs + (options.timing.startupMs ?? 0));
    const what = `${name} to join`;
    const { store, api, control, others } = design(name);
    const nextStep = roster.beganAsLearner(name) ? learnerStep : joinStep;
    const nextRequest: StepChooser = (statuses) => {
      const [failure] = this.#sources.refusals.diskFailures([name]);
      if (failure !== undefined) throw new Error(failure);
      return nextStep(replicaIdOf(name), statuses);
    };
    try {
      if (!launcher.holds(...pathsOf(store))) await this.#start(name, [store]);
      await launcher.reconfigure('replicas');
      if (roster.has(name, 'store'))
        await this.#changeStore(nextRequest, {
          what,
          deadline,
          // The phase is saved first, because the replica may get a vote even if the request seems to fail.
          before: ({ type }) => (type === 'memberPromote' ? roster.set(name, 'promoting') : Promise.resolve()),
        });
      await this.#start(name, [api, control, ...others]);
      await resources.open(name);
      if (roster.has(name, 'apiserver') && !awaitsPromotion(this.#sources, name, 'apiserver'))
        await this.#until('timeout', what, deadline, async () =>
          (await status.isServing(name)) ? null : 'its API server is not ready',
        );
      await roster.set(name, 'member');
      await launcher.reconfigure('replicas', 'masters');
    } catch (error) {
      if (this.#sources.queue.isClosed) throw error;
      await this.#undoJoin(name);
      if (error instanceof MembershipError) throw error;
      throw new MembershipError('failed', `${name} could not join: ${(error as Error).message}`);
    }
  }

  /**
   * Removes a master that could not join. If its replica never had a vote, its threads are ended at once. Otherwise the
   * master is removed like any other.
   */
  async #undoJoin(name: string): Promise<void> {
    const { roster } = this.#sources;
    await roster.set(name, roster.phaseOf(name) === 'joining' ? 'abandoned' : 'leaving');
    await this.#finishPending();
  }

  async #leave(name: string, timeoutMs: number): Promise<void> {
    const { roster, launcher, fabric, end, emit } = this.#sources;
    const deadline = this.#deadline(timeoutMs);
    await launcher.reconfigure('masters');
    const { api, control, others } = this.#sources.design(name);
    const serving = [api, control, ...others].filter((design) => launcher.holds(...pathsOf(design)));
    await end(serving);
    await this.removeThreads(name, serving);
    await this.#removeReplica(name, deadline);
    await this.#untilForgotten(name, deadline);
    await this.#removeParts(name);
    await roster.remove(name);
    emit({ type: 'masterRemoved', wallMs: fabric.wallMs(), name });
  }

  /** Ends the threads of a master without a vote, and removes its log. */
  async #removeParts(name: string): Promise<void> {
    const { roster, launcher, resources } = this.#sources;
    await roster.set(name, 'abandoned');
    const { store, api, control, others } = this.#sources.design(name);
    await this.removeThreads(name, [...others, control, api, store]);
    await launcher.reconfigure('replicas');
    await resources.clear(name);
  }

  /** Finishes the removal of a master in the phase `abandoned`. */
  async #finishRemoval(name: string, timeoutMs: number): Promise<void> {
    await this.#removeParts(name);
    await this.#removeReplica(name, this.#deadline(timeoutMs));
    await this.#sources.roster.remove(name);
  }

  /** Tries once to finish all interrupted joins and removals. */
  async #finishPending(): Promise<void> {
    const { roster, warn } = this.#sources;
    const attempt = async (name: string, run: () => Promise<void>): Promise<void> => {
      await run().catch((error: Error) => {
        if (!this.#sources.queue.isClosed)
          warn('the removal of a master is not complete yet', { master: name, reason: error.message });
        this.#finishLater();
      });
    };
    for (const name of roster.in('leaving')) await attempt(name, () => this.#leave(name, finishTimeoutMs));
    for (const name of roster.in('abandoned')) await attempt(name, () => this.#finishRemoval(name, finishTimeoutMs));
    const known = roster.replicas().map(replicaIdOf);
    const nextRequest: StepChooser = (statuses) => strayStep(known, statuses);
    const what = 'the removal of unknown replicas';
    if (!this.#isFinishDue)
      await attempt('', () => this.#changeStore(nextRequest, { what, deadline: this.#deadline(finishTimeoutMs) }));
    // This comes last, because by now a leader has replied, or another attempt is due.
    await notePromotions(this.#sources);
  }

  /** Removes the replica of a master, a voter or a learner, from the members of the store. */
  async #removeReplica(name: string, deadline: Deadline): Promise<void> {
    if (!this.#sources.roster.has(name, 'store')) return;
    const replica = replicaIdOf(name);
    await this.#changeStore((statuses) => leaveStep(replica, statuses, this.#sources.options.timing), {
      what: `${name} to leave`,
      deadline,
      isLast: (reply) => reply.type === 'members' && !membersOf(reply.membership).includes(replica),
    });
  }

  /** Rejects at the deadline. The replica then keeps running, and its removal is finished later. */
  async #untilForgotten(name: string, deadline: Deadline): Promise<void> {
    if (!this.#sources.roster.has(name, 'store')) return;
    await this.#changeStore(forgetPlan(replicaIdOf(name)), { what: `${name} to leave`, deadline });
  }

  #finishLater(): void {
    if (this.#isFinishDue) return;
    this.#isFinishDue = true;
    this.#sources.queue.after(finishAgainMs, () => this.finish(), { type: 'finishMasters' });
  }

  /** Finishes interrupted joins and removals. If that fails, retries later. */
  finish(): void {
    this.#isFinishDue = false;
    void this.change(() => this.#finishPending()).catch(({ message }: Error) => {
      if (!this.#sources.queue.isClosed)
        this.#sources.warn('cleanup after removed masters failed', { reason: message });
    });
  }

  /**
   * Sends the requests that `nextRequest` returns, until it returns none, or until `isLast` returns true for a reply.
   * Rejects at the deadline.
   */
  async #changeStore(nextRequest: StepChooser, { what, deadline, before, isLast }: StoreChangeOptions): Promise<void> {
    const { status, store, hasReplicas } = this.#sources;
    if (!hasReplicas) return;
    let silences = 0;
    await this.#until('timeout', what, deadline, async (remainingMs) => {
      const statuses = await status.storeStatuses();
      const step = nextRequest(statuses);
      if (step.type !== 'request') return step.type === 'done' ? null : step.reason;
      await before?.(step.request);
      // A transfer is sent to the leader, because any replica accepts one, even if it cannot pass it on.
      const leader = step.request.type === 'transferLeadership' ? leaderAmong(statuses) : undefined;
      // The timeout grows with each missing reply, because the replica may be dead, or its disk may only be slow.
      const timeoutMs = backoffMs(silences, requestTimeoutMs, remainingMs, 4);
      const options = { timeoutMs, ...(leader && { replica: storePath(leader.name) }) };
      const outcome = await store
        .request(step.request, leader ? 'transferRequested' : 'members', options)
        .catch(storeFailure);
      if (!(outcome instanceof StoreRequestError)) return isLast?.(outcome) === true ? null : 'it is in progress';
      if (!outcome.definite) silences += 1;
      return `the store has not confirmed the change (${outcome.code})`;
    });
  }

  /** Waits until `blocker` resolves with null. At the deadline, rejects with `code` and the last blocker. */
  async #until(
    code: MembershipErrorCode,
    what: string,
    deadline: Deadline,
    blocker: (remainingMs: number) => Promise<string | null>,
  ): Promise<void> {
    let last: string | null = null;
    const check = async (remainingMs: number): Promise<boolean> => {
      this.#sources.queue.assertOpen(stoppingError);
      last = await blocker(remainingMs);
      if (last === null || !(await this.#yieldsToRecovery())) return last === null;
      const why = 'no majority of the masters is running, and a recovery is about to begin. Retry when it has ended';
      throw new MembershipError('noQuorum', `Stopped waiting for ${what}: ${why}`);
    };
    if (await waitUntil(deadline, check)) return;
    const reasons = [last ?? '', ...this.#sources.refusals.diskFailures()];
    throw new MembershipError(code, timedOutText(deadline.timeoutMs, what, reasons.join('; ')));
  }

  #deadline(timeoutMs: number): Deadline {
    return new Deadline(this.#sources.queue, timeoutMs);
  }

  async #yieldsToRecovery(): Promise<boolean> {
    const { status } = this.#sources;
    return this.#waitingRecoveries > 0 && !(await status.survivors(await status.storeStatuses())).areMajority;
  }
}

function pathsOf({ actors }: ThreadDesign): readonly string[] {
  return actors.map(({ path }) => path);
}

function stoppingError(): MembershipError {
  return new MembershipError('failed', 'the cluster is stopping');
}

function ignoreRefusal(error: unknown): void {
  if (!(error instanceof MembershipError)) throw error;
}

/** Returns a StoreRequestError as a value. Throws any other error, because it is a bug. */
function storeFailure(error: unknown): StoreRequestError {
  if (error instanceof StoreRequestError) return error;
  throw error;
}
