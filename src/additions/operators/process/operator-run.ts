/**
 * One run of an operator test: installs and starts the operator in a new cluster, plays the steps of the user's
 * scenario, injects the faults of this run, and compares the objects after each step with the reference. The reference
 * is what the runs without faults have shown, so it is null in these runs. ../search/runner.ts starts each run.
 */

import { tap } from 'rxjs';
import type { Cluster } from '../../../cluster/cluster.ts';
import { ClusterOptionsError } from '../../../cluster/options/options.ts';
import { readJson } from '../../../kubernetes/api/json/json-text.ts';
import { type AnyObject, isBeingDeleted } from '../../../kubernetes/api/object-meta.ts';
import type { Service } from '../../../kubernetes/kinds/service/types.ts';
import { feedsCaughtUp, type KeyChange, keys$ } from '../../../lab/checks/invariants/feed.ts';
import { untilSteady } from '../../../lab/common/steady.ts';
import { errorText, secondsText } from '../../../lab/reports/core/format.ts';
import { locationOfLine } from '../../../lab/stress/core/source-line.ts';
import { sourceOf } from '../../../lab/user-code/user-lines.ts';
import { Deadline } from '../../../waiting/deadline.ts';
import { Activity } from '../core/activity.ts';
import { subjectOf } from '../core/difference.ts';
import { Election, type FailoverTimes } from '../core/election.ts';
import { type Changes, ObjectHistory, type ObjectState, type StepRecord } from '../core/object-history.ts';
import { counted, type Exemption } from '../core/omissions.ts';
import { type FailoverFault, faultNote, type OperatorFault, operatorGrammar } from '../core/operator-fault.ts';
import type { OperatorResult } from '../core/operator-report.ts';
import { operatorTrace } from '../core/operator-view.ts';
import { Trace } from '../core/trace.ts';
import { waitForBackends } from './companions.ts';
import { beginFailover, type FinishFailover } from './failover.ts';
import { type FaultAtRequest, OperatorGate } from './gate.ts';
import { install, type Member } from './install.ts';
import { Pace, silence } from './pace.ts';
import { ServiceRoutes } from './pod/service-routes.ts';
import { Replica } from './replica.ts';
import {
  type OperatorSetup,
  RunClock,
  type RunContext,
  startMs,
  throwIfEnded,
  until,
  untilReturned,
} from './run-context.ts';
import { isDeletion, type ReadStep } from './scenario.ts';
import { User } from './user.ts';

/** The result of a run, and the observations from which the reference is built if the run had no faults. */
export interface RunResult {
  readonly result: OperatorResult;
  readonly changes: Changes;
  readonly pausesMs: readonly number[];
  readonly warnings: readonly string[];
  readonly probes: RunContext['probes'];
  /** Lines about the writes that are not compared. */
  readonly omissions: readonly string[];
}

/** An error, and what it is about. */
type Problem = readonly [subject: string, text: string];
type StaleFault = Extract<OperatorFault, { readonly after: number }>;

const recheckMs = 250;
/** A companion gets this time to start before the operator. It may need something from the operator first. */
const headStartMs = 5_000;
const companionLinesMax = 3;

export class OperatorRun {
  readonly #context: RunContext;
  readonly #faults: readonly OperatorFault[];
  readonly #triggered = new Set<OperatorFault>();
  readonly #gate: OperatorGate;
  readonly #pace: Pace;
  readonly #user: User;
  readonly #routes: ServiceRoutes;
  /** The replicas and the companions. */
  readonly #members: Replica[] = [];
  readonly #exemptions = new Set<Exemption>();
  readonly #times: FailoverTimes[] = [];
  #failover: Promise<FinishFailover> | null = null;
  /** The line of the user's check or scenario that has thrown. */
  #failedLine: string | undefined;

  constructor(setup: OperatorSetup, cluster: Cluster, faults: readonly OperatorFault[]) {
    const beganMs = cluster.nowMs();
    const records = {
      trace: new Trace(() => cluster.nowMs() - beganMs),
      history: new ObjectHistory(),
      election: new Election(),
      activity: new Activity(),
    };
    this.#context = {
      setup,
      cluster,
      clock: new RunClock(),
      warnings: new Set(),
      probes: new Map(),
      error: null,
      ...records,
    };
    this.#faults = faults;
    this.#gate = new OperatorGate(this.#context, faults, (...call) => this.#inject(...call));
    this.#pace = new Pace(this.#context, this.#gate, this.#members, faults);
    this.#user = new User(this.#context, () => this.#endFaults(Infinity));
    this.#routes = new ServiceRoutes(cluster.api, setup.installation, (socket, target, workload) => {
      const reachable = this.#members.filter(
        ({ member, isCutOff, state }) => member.workload === workload && !isCutOff && state !== 'down',
      );
      const replica = reachable.find(({ number }) => number === records.election.leader) ?? reachable[0];
      return replica === undefined ? socket.destroy() : replica.pod.pass(socket, target);
    });
  }

  /**
   * Resolves with what has happened. Rejects with ClusterOptionsError if the operator cannot be run at all. `onStarted`
   * is called when the operator has begun to work. The operator stays up until the result of that call has settled.
   */
  async run(onStarted: () => unknown): Promise<RunResult> {
    const { cluster, clock, history, warnings, probes } = this.#context;
    const feed = keys$(cluster, '/registry/')
      .pipe(tap((change) => this.#note(change)))
      .subscribe({ error: (error: unknown) => this.#fail(error) });
    let awaited: unknown;
    const started = (): void => {
      awaited = onStarted();
    };
    try {
      const problems = await this.#play(await install(this.#context), started).catch((error: unknown): Problem[] => {
        if (error instanceof ClusterOptionsError) throw error;
        this.#failedLine = locationOfLine(sourceOf(error));
        return [['the scenario', errorText(error)]];
      });
      const { pausesMs } = this.#pace;
      const { events, locks } = this.#gate.exemptWrites;
      const omissions = [
        ...counted(events, 'write', 'of Events'),
        ...counted(locks, 'write', 'of Leases that are locks'),
      ];
      const baselineRuns = { changes: [...history.changes], pausesMs, warnings: [...warnings], probes, omissions };
      return { result: this.#result(problems), ...baselineRuns };
    } finally {
      await Promise.allSettled([awaited]);
      this.#fail(new Error('the run is over'));
      feed.unsubscribe();
      clock.stop();
      await Promise.all([this.#user, this.#routes, ...this.#members].map(async (each) => each.close()));
    }
  }

  #fail(error: unknown): void {
    this.#context.error ??= error;
  }

  get #replicas(): readonly Replica[] {
    return this.#members.filter(({ number }) => number > 0);
  }

  get #companions(): readonly Replica[] {
    return this.#members.filter(({ number }) => number === 0);
  }

  get #isHit(): boolean {
    return this.#faults.every((fault) => this.#triggered.has(fault));
  }

  #result(found: readonly Problem[]): OperatorResult {
    const { setup, clock, trace, election } = this.#context;
    const { writes, conditionalWrites, reads, watched, forbidden } = this.#gate;
    // A standby replica that writes fails every failover. It does not fail the runs without faults, which still have to
    // provide the reference.
    const unleased = [...election.errors, ...(this.#faults.length > 0 ? election.standbyErrors : [])];
    const problems = [...unleased.map((text): Problem => ['the election', text]), ...found];
    return {
      faults: operatorGrammar.text(this.#faults),
      isHit: this.#isHit,
      errors: problems.map(([, text]) => text),
      subjects: problems.map(([subject]) => subject),
      failed: Math.min(problems.length, 1),
      runs: 1,
      durationMs: clock.nowMs,
      steps: trace.lines,
      ...(problems.length > 0 && { trace: { ...operatorTrace(trace), line: this.#failedLine } }),
      output: [
        ...this.#replicas.flatMap(({ output }) => output),
        ...this.#companions.flatMap(({ output, member }) =>
          output.slice(-companionLinesMax).map((line) => `${member.title}: ${line}`),
        ),
      ],
      excuses: [...this.#exemptions],
      times: this.#times,
      writes: [...election.writes],
      exits: this.#members.flatMap(({ exits }) => exits),
      forbidden: [...forbidden.keys()],
      record: {
        writes,
        conditionalWrites,
        reads,
        replicas: setup.replicas,
        watched: [...watched],
        steps: this.#steps(),
      },
    };
  }

  /**
   * Plays the scenario until a step ends wrong, because the next one could hide the damage. Rejects if a step is
   * refused, or if the operator does not stay up or never gets its Lease.
   */
  async #play(members: readonly Member[], onStarted: () => void): Promise<readonly Problem[]> {
    const { setup, election } = this.#context;
    await this.#start(members);
    for (const { caller, targetPort } of await waitForBackends(this.#context, this.#companions, startMs))
      this.#context.warnings.add(`${caller} could not be reached at port ${targetPort} of its program`);
    onStarted();
    await this.#pace.settle();
    await this.#finishFailover();
    election.started();
    for (const [index, step] of setup.scenario.entries()) {
      await this.#step(index + 1, step);
      if (setup.reference === null) this.#requirePermissions();
      const problems = this.#isHit && !this.#pace.isHindered ? this.#differences() : [];
      if (problems.length > 0) return problems;
    }
    if (this.#endFaults(Infinity)) await this.#pace.settle();
    if (this.#gate.writes.length === 0) this.#requireLease();
    await this.#observeFormerLeader();
    await this.#check();
    return this.#differences();
  }

  async #start(members: readonly Member[]): Promise<void> {
    const { setup, cluster, history, election } = this.#context;
    const gate = this.#gate;
    await feedsCaughtUp(cluster);
    history.step = 0;
    const start = async (isWanted: (member: Member) => boolean): Promise<void> => {
      for (const member of members.filter(isWanted))
        this.#members.push(await Replica.start(this.#context, member, (...call) => gate.take(...call)));
    };
    await start(({ number }) => number === 0);
    await waitForBackends(this.#context, this.#companions, headStartMs);
    await start(({ number }) => number > 0);
    const hasBegun = (): boolean => gate.hasWorked && (setup.replicas === 1 || election.leader !== null);
    if (await until(this.#context, hasBegun, startMs + (setup.reference === null ? 0 : setup.probeMs))) return;
    if (this.#replicas.some((replica) => replica.isComputing) && (await until(this.#context, hasBegun, 4 * startMs)))
      return;
    this.#requireLease();
    if (!gate.hasWorked)
      throw new Error(`${silence}; it finds the cluster through KUBECONFIG, or {kubeconfig} in an argument`);
    const remedy = 'enable leader election, for example with --leader-elect';
    throw new Error(`the replicas have not competed for a Lease in ${startMs / 1_000} s; ${remedy}`);
  }

  /** Records the differences that appear before the first fault as noise, because no fault can have caused them. */
  #noteNoise(): void {
    const { reference, check } = this.#context.setup;
    if (check === undefined && this.#triggered.size === 0 && !this.#pace.isHindered)
      reference?.noise.add(this.#pace.differences);
  }

  #differences(): readonly Problem[] {
    if (this.#context.setup.check !== undefined) return [];
    for (const exemption of this.#pace.exemptions) this.#exemptions.add(exemption);
    return this.#pace.differences.map((difference) => [subjectOf(difference), difference.text]);
  }

  /** Repeats the user's check until it keeps passing. Rejects with its error when the time of the operator is over. */
  async #check(): Promise<void> {
    const { setup, cluster, clock } = this.#context;
    let failure: unknown;
    const passes = async (): Promise<boolean> => {
      throwIfEnded(this.#context);
      try {
        await untilReturned(this.#context, () => setup.check?.(cluster));
        return true;
      } catch (error) {
        failure = error;
        return false;
      }
    };
    if (!(await untilSteady(clock, passes, Boolean, { withinMs: setup.settleMs, pauseMs: recheckMs }))) throw failure;
  }

  /** Throws if RBAC has refused a request during the scenario. Programs may try optional things when they start. */
  #requirePermissions(): void {
    const missing = [...this.#gate.forbidden].flatMap(([rule, isNeeded]) => (isNeeded ? [rule] : []));
    if (missing.length > 0)
      throw new Error(['an RBAC rule is missing, so requests are forbidden:', ...missing].join('\n  '));
  }

  /** Throws if the operator has asked for leases, but holds none. */
  #requireLease(): void {
    const leases = this.#replicas.flatMap((replica) => [...replica.leases]);
    if (leases.length === 0 || leases.some(([, isOwn]) => isOwn)) return;
    const awaited = `the Lease ${[...new Map(leases).keys()].join(' and ')}`;
    throw new Error(`the operator could not acquire ${awaited}; give it a Lease that nobody else holds`);
  }

  async #step(step: number, content: ReadStep): Promise<void> {
    const { clock, activity, trace, history, election } = this.#context;
    const gate = this.#gate;
    if (Array.isArray(content.action)) await this.#untilGone(content.action.filter((object) => !isDeletion(object)));
    for (const fault of this.#faults) {
      if (!('before' in fault && fault.before === step)) continue;
      await this.#beginFailover(fault, this.#replicas[(election.leader ?? 0) - 1]);
      await this.#finishFailover();
    }
    history.step = step;
    activity.begin(clock.nowMs);
    for (const fault of this.#faults) {
      if (fault.type !== 'droppedEvents' || fault.from !== step) continue;
      trace.note(`from now on, the operator's watch events for ${fault.resource} are dropped`);
      gate.dropped.add(fault.resource);
    }
    // The new leader's writes are delayed, because the former leader could otherwise find nothing left to do, and its
    // late writes would go unnoticed.
    if (this.#isFormerLeaderSuspect()) gate.delayed = election.leader;
    gate.update();
    await this.#awaitScenarioWork(this.#user.act(content), !Array.isArray(content.action));
    await this.#observeFormerLeader();
    gate.delayed = null;
    gate.update();
    await this.#awaitScenarioWork(this.#user.waitFor(content), true);
    await this.#pace.settle();
    if (this.#endFaults(step)) await this.#pace.settle();
    await this.#finishFailover();
    this.#noteNoise();
    for (const fault of this.#faults) if ('after' in fault && fault.after === step) await this.#restartStale(fault);
  }

  /**
   * Waits for an action or a condition of the scenario. If that may be waiting for the operator (`canWait`), the faults
   * end once nothing else happens any more.
   */
  async #awaitScenarioWork(work: Promise<void>, canWait: boolean): Promise<void> {
    const { setup, clock, activity } = this.#context;
    const timeoutMs = 3 * (setup.reference?.durationMs ?? Infinity) + 4 * startMs + setup.probeMs;
    const deadline = new Deadline(clock, timeoutMs);
    let isDone = false;
    const done = (): void => {
      isDone = true;
    };
    work.then(done, done);
    while (!(await until(this.#context, () => isDone, recheckMs))) {
      if (deadline.hasPassed) throw new Error(`the step did not finish within ${secondsText(timeoutMs, 0)}`);
      if (!canWait || !this.#pace.isQuiet) continue;
      this.#gate.delayed = null;
      this.#gate.update();
      this.#endFaults(Infinity);
    }
    await work;
    activity.activeMs = clock.nowMs;
  }

  /**
   * Waits for objects that are being deleted and that the next step creates again, as `kubectl delete` does. The
   * operator may be needed for the deletion, so its faults end.
   */
  async #untilGone(objects: readonly AnyObject[]): Promise<void> {
    const { setup, trace, history } = this.#context;
    const idOf = ({ kind, metadata }: AnyObject): string =>
      [kind, metadata.namespace ?? setup.namespace, metadata.name].join();
    const wanted = new Set(objects.map(idOf));
    const remaining = (): readonly ObjectState[] =>
      history.objects.filter(({ object }) => isBeingDeleted(object) && wanted.has(idOf(object)));
    if (remaining().length === 0) return;
    trace.note(`the scenario waits until ${remaining().map(({ name }) => name)} is gone`);
    this.#endFaults(Number.POSITIVE_INFINITY);
    await until(this.#context, () => remaining().length === 0, startMs + setup.settleMs);
    await this.#pace.settle();
  }

  async #inject(fault: FaultAtRequest, replica: Replica, hasEffect = false): Promise<void> {
    if (fault.type === 'failover') return this.#beginFailover(fault, replica);
    this.#triggered.add(fault);
    this.#context.trace.note(faultNote(fault.type, hasEffect));
    if (fault.type !== 'crashAfter' || fault.downUntil === null) this.#pace.disturb();
    if (fault.type !== 'crashBefore' && fault.type !== 'crashAfter') return;
    replica.crash();
    if (fault.type !== 'crashAfter' || fault.downUntil === null) replica.restart();
  }

  /** Ends the faults that last until this step, and returns whether there were any. */
  #endFaults(step: number): boolean {
    const [replica] = this.#replicas;
    let hasEnded = false;
    for (const fault of this.#faults) {
      if (fault.type === 'droppedEvents' && fault.to <= step && this.#gate.dropped.has(fault.resource)) {
        if (this.#gate.watched.has(fault.resource)) this.#triggered.add(fault);
        this.#context.trace.note(`watch events for ${fault.resource} resume, without the dropped ones`);
        this.#gate.endDropping(fault.resource);
        hasEnded = true;
      } else if (fault.type === 'crashAfter' && (fault.downUntil ?? step + 1) <= step && replica?.state === 'down') {
        replica.restart();
        hasEnded = true;
      }
    }
    if (hasEnded) this.#pace.disturb();
    return hasEnded;
  }

  async #restartStale(fault: StaleFault): Promise<void> {
    const { trace } = this.#context;
    const gate = this.#gate;
    const [replica] = this.#replicas;
    gate.stale = this.#staleCacheOf(fault);
    if (gate.stale === null) return;
    this.#triggered.add(fault);
    const { staleListCount } = gate;
    const { resource } = gate.stale;
    trace.note(
      `the operator crashed, and reconnects to an API server with a stale cache${resource ? ` of ${resource}` : ''}`,
    );
    this.#pace.disturb();
    replica?.crash();
    replica?.restart();
    await this.#pace.settle();
    if (gate.staleListCount === staleListCount) this.#exemptions.add('noStaleList');
    trace.note('the API server has caught up');
    gate.stale = null;
    gate.update();
    this.#pace.disturb();
    await this.#pace.settle();
  }

  /** Returns null if this run has not had the change that the fault names. */
  #staleCacheOf(fault: StaleFault): OperatorGate['stale'] {
    if (fault.type === 'staleResource') {
      const { resource, after, deletion } = fault;
      const { history } = this.#context;
      const first =
        deletion === undefined
          ? history.changes.find((each) => each.step === after && each.resource === resource)
          : history.deletionBy(deletion);
      return first === undefined ? null : { revision: first.revision - 1, resource };
    }
    const change = this.#steps()[fault.step]?.changes[fault.change - 1];
    if (change === undefined) return null;
    return { revision: change.revision, resource: fault.type === 'staleCache' ? change.resource : null };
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
      this.#times.push(await finish(() => this.#pace.settle()));
      this.#failover = null;
      this.#pace.disturb();
      await this.#pace.settle();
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
    const { clock, activity, history, trace } = this.#context;
    const read = (text: string | null) => (text === null ? null : (readJson(text) as unknown as AnyObject));
    const change = history.take(key, revision, read(previous), read(value));
    if (change === null) return;
    activity.changed(change, clock.nowMs);
    trace.changed(change);
    const { resource, former, object } = change;
    if (resource === 'secrets' || resource === 'configmaps') for (const { pod } of this.#members) pod.updateVolumes();
    if (resource === 'services' && object.apiVersion === 'v1' && former === null)
      this.#routes.add(object as Service).catch((error: unknown) => this.#fail(error));
  }

  #steps(): readonly StepRecord[] {
    return this.#context.history.steps((state) => this.#user.hasWritten(state));
  }
}
