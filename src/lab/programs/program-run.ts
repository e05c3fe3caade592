/** Runs a program through one scenario in a new cluster, with the faults of one run. */

import type { Cluster } from '../../cluster/cluster.ts';
import { ClusterOptionsError } from '../../cluster/options/options.ts';
import { readJson } from '../../kubernetes/api/json/json-text.ts';
import { type AnyObject, isBeingDeleted } from '../../kubernetes/api/object-meta.ts';
import type { ResourceRequest } from '../../kubernetes/protocol/apiserver.ts';
import { poll } from '../attempt.ts';
import { Election, type FailoverTimes } from '../core/programs/election.ts';
import { type Difference, isCompared } from '../core/programs/end-state.ts';
import { describeRequest } from '../core/programs/injection-point.ts';
import { ObjectHistory, type ObjectState, objectsAfter, type StepRecord } from '../core/programs/object-history.ts';
import { type FailoverFault, type ProgramFault, programGrammar } from '../core/programs/program-fault.ts';
import type { ProgramResult } from '../core/programs/program-report.ts';
import { Trace } from '../core/programs/trace.ts';
import { errorText } from '../core/texts.ts';
import { feedsCaughtUp, type KeyChange, keys$ } from '../invariants/feed.ts';
import { beginFailover, type FinishFailover } from './failover.ts';
import { type FaultAtRequest, ProgramGate } from './program-gate.ts';
import { Replica } from './replica.ts';
import { type ProgramSetup, type RunContext, until } from './run-context.ts';
import { gateOfScenario, prepareCluster, type ReadStep } from './scenario.ts';

/** A step ends this long after the program should be done, even if the cluster is not at rest. */
const stepMs = 30_000;
const lookAgainMs = 250;
const silence = `the program has asked its cluster for nothing in ${stepMs / 1_000} s`;
const verbs: Readonly<Record<string, string>> = { create: 'created', delete: 'deleted', deletecollection: 'deleted' };

export class ProgramRun {
  readonly #context: RunContext;
  readonly #faults: readonly ProgramFault[];
  readonly #triggered = new Set<ProgramFault>();
  readonly #gate: ProgramGate;
  readonly #replicas: Replica[] = [];
  readonly #times: FailoverTimes[] = [];
  /** For each step: the time from its beginning to its last change of an object. */
  readonly #busyMs: number[] = [];
  /** The objects that the scenario has written, as `sites default/shop`. */
  readonly #written = new Set<string>();
  #failover: Promise<FinishFailover> | null = null;
  #stepBegunMs = 0;

  constructor(setup: ProgramSetup, cluster: Cluster, faults: readonly ProgramFault[]) {
    const records = { trace: new Trace(), history: new ObjectHistory(), election: new Election() };
    this.#context = { setup, cluster, activeMs: 0, error: null, ...records };
    this.#faults = faults;
    this.#gate = new ProgramGate(this.#context, faults, (fault, replica) => this.#inject(fault, replica));
  }

  /** Resolves with what has happened. Rejects with ClusterOptionsError if the program cannot be run at all. */
  async run(): Promise<ProgramResult> {
    const { setup, cluster } = this.#context;
    await prepareCluster(cluster, setup.prepare);
    const feed = keys$(cluster, '/registry/').subscribe({
      next: (change) => this.#note(change),
      error: (error: unknown) => {
        this.#context.error ??= error;
      },
    });
    try {
      await this.#play();
      return this.#result(await this.#settle());
    } catch (error) {
      if (error instanceof ClusterOptionsError) throw error;
      return this.#result([errorText(error)]);
    } finally {
      await Promise.all(this.#replicas.map((replica) => replica.close()));
      feed.unsubscribe();
    }
  }

  #result(problems: readonly string[]): ProgramResult {
    const { setup, trace, history, election } = this.#context;
    const { writes, watched } = this.#gate;
    const errors = [...election.errors, ...problems];
    return {
      faults: programGrammar.text(this.#faults),
      isHit: this.#faults.every((fault) => this.#triggered.has(fault)),
      errors,
      failed: Math.min(errors.length, 1),
      runs: 1,
      steps: trace.lines,
      output: this.#replicas.flatMap(({ output }) => output),
      times: this.#times,
      writes: [...election.writes],
      exits: this.#replicas.flatMap(({ exits }) => exits),
      record: { writes, replicas: setup.replicas, watched: [...watched], steps: this.#steps() },
      changes: [...history.changes],
      busyMs: [...this.#busyMs],
    };
  }

  /** Plays the scenario. Rejects if a step is refused, or if the program does not stay up or never gets its Lease. */
  async #play(): Promise<void> {
    const { setup, cluster, history, election } = this.#context;
    const gate = this.#gate;
    await feedsCaughtUp(cluster);
    history.step = 0;
    for (let number = 1; number <= setup.replicas; number += 1)
      this.#replicas.push(await Replica.start(this.#context, number, (...call) => gate.take(...call)));
    const hasBegun = (): boolean => gate.hasWorked && (setup.replicas === 1 || election.leader !== null);
    if (!(await until(this.#context, hasBegun, stepMs))) {
      this.#requireLease();
      if (!gate.hasWorked) throw new Error(`${silence}; it finds the cluster through the variable KUBECONFIG`);
      const remedy = 'turn on their leader election, as with --leader-elect';
      throw new Error(`the replicas have not competed for a Lease in ${stepMs / 1_000} s; ${remedy}`);
    }
    await this.#rest();
    await this.#finishFailover();
    for (const [index, step] of setup.scenario.entries()) await this.#step(index + 1, step);
    if (gate.writes.length === 0) this.#requireLease();
    await this.#observeFormerLeader();
  }

  /** Looks until nothing is wrong that the program can still correct, or until its time is over. */
  async #settle(): Promise<readonly string[]> {
    const { setup, cluster, history } = this.#context;
    const { judge, settleMs, signal, isLenient = false } = setup;
    type Problems = readonly Omit<Difference, 'subject'>[];
    const look = (): Promise<Problems> =>
      judge(history.changes, cluster).catch((error: unknown) => [{ text: errorText(error), isLasting: false }]);
    const isFinal = (all: Problems): boolean => signal?.aborted || all.every(({ isLasting }) => isLasting);
    const problems = await poll(cluster, look, isFinal, settleMs, lookAgainMs);
    return isLenient ? [] : problems.map(({ text }) => text);
  }

  /** Throws if the program has asked for leases, but holds none. */
  #requireLease(): void {
    const leases = this.#replicas.flatMap((replica) => [...replica.leases]);
    if (leases.length === 0 || leases.some(([, isOwn]) => isOwn)) return;
    const awaited = `the Lease ${[...new Map(leases).keys()].join(' and ')}`;
    throw new Error(`the program waits for ${awaited}, and has not got it; give it a Lease that nobody else holds`);
  }

  /** Resolves when the cluster is at rest, or when the step has taken too long. */
  async #rest(): Promise<void> {
    const { setup, cluster, history } = this.#context;
    const leastMs = setup.busyMs[history.step] ?? 0;
    const doneMs = cluster.nowMs() + leastMs;
    const isUp = (): boolean => this.#replicas.every(({ state }) => state !== 'starting');
    const isQuiet = (): boolean => cluster.nowMs() - Math.max(this.#context.activeMs, doneMs) >= setup.quietMs;
    await until(this.#context, () => isUp() && this.#gate.missed.size === 0 && isQuiet(), leastMs + stepMs);
    if (!isUp()) throw new Error(`${silence} after a start`);
    for (const { repetitions } of this.#replicas) repetitions.clear();
    await feedsCaughtUp(cluster);
  }

  async #step(step: number, { objects, apply }: ReadStep): Promise<void> {
    const { cluster, trace, history, election } = this.#context;
    const gate = this.#gate;
    await this.#untilGone(objects);
    for (const fault of this.#faults) {
      if (!('before' in fault && fault.before === step)) continue;
      await this.#beginFailover(fault, this.#replicas[(election.leader ?? 0) - 1]);
      await this.#finishFailover();
    }
    history.step = step;
    this.#stepBegunMs = cluster.nowMs();
    for (const fault of this.#faults) {
      if (fault.type !== 'droppedEvents' || fault.from !== step) continue;
      trace.note(`from now on, the program hears nothing of ${fault.resource}`);
      gate.dropped.add(fault.resource);
    }
    // The writes of the leader wait for a former leader, which could otherwise find nothing left to do.
    if (this.#isFormerLeaderSuspect()) gate.delayed = election.leader;
    gate.update();
    await apply(cluster.api.behind(gateOfScenario((request) => this.#noteWrite(request))));
    await this.#observeFormerLeader();
    gate.delayed = null;
    gate.update();
    await this.#rest();
    if (this.#endFaults(step)) await this.#rest();
    await this.#finishFailover();
    for (const fault of this.#faults) if ('after' in fault && fault.after === step) await this.#restartStale(fault);
  }

  /**
   * Waits for objects that are being deleted and that the next step creates again, as `kubectl delete` does. The
   * program may be needed for the deletion, so its faults end.
   */
  async #untilGone(objects: readonly AnyObject[]): Promise<void> {
    const { trace, history } = this.#context;
    const idOf = ({ kind, metadata }: AnyObject): string =>
      [kind, metadata.namespace ?? 'default', metadata.name].join();
    const wanted = new Set(objects.map(idOf));
    const remaining = (): readonly ObjectState[] =>
      objectsAfter(history.changes).filter(({ object }) => isBeingDeleted(object) && wanted.has(idOf(object)));
    if (remaining().length === 0) return;
    trace.note(`you wait until ${remaining().map(({ name }) => name)} is gone`);
    this.#endFaults(Number.POSITIVE_INFINITY);
    await until(this.#context, () => remaining().length === 0, stepMs);
    await this.#rest();
  }

  async #inject(fault: FaultAtRequest, replica: Replica): Promise<void> {
    if (fault.type === 'failover') return this.#beginFailover(fault, replica);
    const { trace } = this.#context;
    this.#triggered.add(fault);
    const done = fault.type === 'crashBefore' ? 'the request was not sent' : 'the request was done';
    if (fault.type === 'lostAnswer') return trace.note(`the connection broke: ${done}, the program does not know`);
    trace.note(`the program crashed: ${done}`);
    replica.crash();
    if (fault.type !== 'crashAfter' || fault.downUntil === null) replica.restart();
  }

  /** Ends the faults that last until this step, and returns whether there were any. */
  #endFaults(step: number): boolean {
    const [replica] = this.#replicas;
    let hasEnded = false;
    for (const fault of this.#faults) {
      if (fault.type === 'droppedEvents' && fault.to <= step && this.#gate.dropped.has(fault.resource)) {
        this.#triggered.add(fault);
        this.#context.trace.note(`the program hears of ${fault.resource} again, but not what it has missed`);
        this.#gate.endDropping(fault.resource);
        hasEnded = true;
      } else if (fault.type === 'crashAfter' && (fault.downUntil ?? step + 1) <= step && replica?.state === 'down') {
        replica.restart();
        hasEnded = true;
      }
    }
    return hasEnded;
  }

  async #restartStale(fault: Extract<ProgramFault, { readonly after: number }>): Promise<void> {
    const { trace } = this.#context;
    const gate = this.#gate;
    const [replica] = this.#replicas;
    const change = this.#steps()[fault.step]?.changes[fault.change - 1];
    if (change === undefined) return;
    this.#triggered.add(fault);
    const resource = fault.type === 'staleCache' ? change.resource : null;
    trace.note(`the program crashed, and reaches an API server with an old cache${resource ? ` of ${resource}` : ''}`);
    gate.stale = { revision: change.revision, resource };
    replica?.crash();
    replica?.restart();
    await this.#rest();
    trace.note('the API server has caught up');
    gate.stale = null;
    gate.update();
    await this.#rest();
  }

  /** Begins a fault, if the replica leads and no other failover is under way. */
  async #beginFailover(fault: FailoverFault, replica: Replica | undefined): Promise<void> {
    if (replica?.number !== this.#context.election.leader || this.#failover !== null) return;
    this.#triggered.add(fault);
    this.#failover = beginFailover(this.#context, this.#gate, fault, replica);
    // `#finishFailover` throws the error.
    await this.#failover.catch(() => {});
  }

  async #finishFailover(): Promise<void> {
    while (this.#failover !== null) {
      const finish = await this.#failover;
      this.#times.push(await finish(() => this.#rest()));
      this.#failover = null;
      await this.#rest();
    }
  }

  /** Whether a process that has lost the Lease still runs, and has not been caught at a late write. */
  #isFormerLeaderSuspect(): boolean {
    const { election } = this.#context;
    return election.errors.length === 0 && this.#replicas.some(({ number }) => election.deadlineMs(number) !== null);
  }

  /** Gives a former leader the time to write, also from a timer. */
  async #observeFormerLeader(): Promise<void> {
    await until(this.#context, () => !this.#isFormerLeaderSuspect(), this.#context.setup.settleMs);
  }

  #note({ key, value, previous, revision }: KeyChange): void {
    const { cluster, history } = this.#context;
    const read = (text: string | null) => (text === null ? null : (readJson(text) as unknown as AnyObject));
    const change = history.take(key, revision, read(previous), read(value));
    if (change === null) return;
    this.#context.activeMs = cluster.nowMs();
    if (change.step > 0 && isCompared(change)) this.#busyMs[change.step] = cluster.nowMs() - this.#stepBegunMs;
  }

  #noteWrite(request: ResourceRequest): void {
    const { verb, resource, object: path } = describeRequest({ ...request, subresource: '' });
    this.#written.add(`${resource} ${path}`);
    this.#context.trace.note(`you ${verbs[verb] ?? 'changed'} ${resource} ${path}`);
  }

  #steps(): readonly StepRecord[] {
    return this.#context.history.steps(({ resource, path }) => this.#written.has(`${resource} ${path}`));
  }
}
