/** Runs a program through one scenario in a new cluster, with the faults of one run. */

import type { Subscription } from 'rxjs';
import type { JsonObject } from '../../../src/kubernetes/api/json/json.ts';
import { readJson } from '../../../src/kubernetes/api/json/json-text.ts';
import type { AnyObject } from '../../../src/kubernetes/api/object-meta.ts';
import type { ResourceRequest } from '../../../src/kubernetes/protocol/apiserver.ts';
import { stepRecords } from '../../../src/tools/lab/programs/choose-faults.ts';
import { Election, type FailoverTimes } from '../../../src/tools/lab/programs/election.ts';
import { isCompared } from '../../../src/tools/lab/programs/end-state.ts';
import { describeRequest, type ProgramRequest, requestText } from '../../../src/tools/lab/programs/injection-point.ts';
import { metadataOf, ObjectHistory, type ObjectState } from '../../../src/tools/lab/programs/object-history.ts';
import {
  type FailoverFault,
  type ProgramFault,
  programGrammar,
} from '../../../src/tools/lab/programs/program-fault.ts';
import type { ProgramResult } from '../../../src/tools/lab/programs/program-report.ts';
import { Trace } from '../../../src/tools/lab/programs/trace.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { ClusterCertificates } from '../../cluster/folder/certificates.ts';
import { poll } from '../attempt.ts';
import { feedsCaughtUp, type KeyChange, keys$ } from '../invariants/feed.ts';
import { Failover } from './failover.ts';
import { ProgramGate, type RequestFault } from './program-gate.ts';
import { Replica } from './replica.ts';
import { gateOfScenario, type ReadStep } from './scenario.ts';

export interface RunOptions {
  readonly program: readonly string[];
  readonly replicas: number;
  readonly scenario: readonly ReadStep[];
  readonly certificates: ClusterCertificates;
  /** The cluster is at rest when nobody has changed anything for this time. */
  readonly quietMs: number;
  readonly settleMs: number;
  /** Ends the run. Its result then says nothing. */
  readonly signal: AbortSignal | undefined;
  /** How long the program is busy with each step, from step 0. A step does not end earlier, so requeues take path. */
  readonly busyMs: readonly number[];
}

const pollMs = 20;
/** A step ends this long after the program should be done, even if the cluster is not at rest. */
const stepMs = 30_000;
/** A program that repeats a request more often is polling. That does not keep the cluster from its rest. */
const repetitionsMax = 3;
const verbs: Readonly<Record<string, string>> = { create: 'created', delete: 'deleted', deletecollection: 'deleted' };

export class ProgramRun {
  readonly #trace = new Trace();
  readonly history = new ObjectHistory();
  readonly #election = new Election();
  readonly #times: FailoverTimes[] = [];
  /** How the program has ended by itself, unless it had lost its Lease. */
  readonly #exits: string[] = [];
  /** For each step: the time from its beginning to its last change of an object. */
  readonly #busyMs: number[] = [];
  readonly #options: RunOptions;
  readonly #cluster: Cluster;
  readonly #faults: readonly ProgramFault[];
  readonly #triggered = new Set<ProgramFault>();
  readonly #gate: ProgramGate;
  readonly #replicas: Replica[] = [];
  /** The objects that the scenario has written, as `sites default/shop`. */
  readonly #written = new Set<string>();
  /** How often each request was made since the last rest or start. */
  readonly #repetitions = new Map<string, number>();
  #failover: Failover | null = null;
  #feed: Subscription | null = null;
  #error: unknown = null;
  #hasWorked = false;
  /** When something has last changed, and when the step has begun. */
  #activeMs = 0;
  #stepBegunMs = 0;

  constructor(options: RunOptions, cluster: Cluster, faults: readonly ProgramFault[]) {
    this.#options = options;
    this.#cluster = cluster;
    this.#faults = faults;
    this.#gate = new ProgramGate({
      history: this.history,
      trace: this.#trace,
      election: options.replicas > 1 ? this.#election : null,
      faults: faults.flatMap((fault) => ('point' in fault ? [fault] : [])),
      nowMs: () => cluster.nowMs(),
      onRequest: (replica, request) => this.#noteRequest(replica, request),
      onWritten: (replica) => this.#failover?.written(replica),
      onFault: (fault, replica) => this.#inject(fault, replica),
    });
  }

  /** Returns what has happened. `problems` are those of the end state. */
  result(problems: readonly string[]): ProgramResult {
    const { writes, watched } = this.#gate;
    const errors = [...this.#election.errors, ...problems];
    const changes = [...this.history.changes];
    const steps = stepRecords(changes, this.#scenarioChanges());
    return {
      faults: programGrammar.text(this.#faults),
      isTriggered: this.#faults.every((fault) => this.#triggered.has(fault)),
      errors,
      failed: Math.min(errors.length, 1),
      runs: 1,
      steps: this.#trace.lines,
      output: this.#replicas.flatMap(({ output }) => output),
      times: this.#times,
      writes: [...this.#election.writes],
      exits: this.#exits,
      record: { writes, replicas: this.#options.replicas, watched: [...watched], steps },
      changes,
      busyMs: [...this.#busyMs],
    };
  }

  /** Plays the scenario. Rejects if a step is refused, or if the program does not stay up or never gets its Lease. */
  async play(): Promise<void> {
    const { replicas, scenario } = this.#options;
    this.#feed = keys$(this.#cluster, '/registry/').subscribe({
      next: (change) => this.#note(change),
      error: (error: unknown) => {
        this.#error = error;
      },
    });
    await feedsCaughtUp(this.#cluster);
    this.history.step = 0;
    for (let number = 1; number <= replicas; number += 1) this.#replicas.push(await this.#start(number));
    const hasBegun = (): boolean => this.#hasWorked && (replicas === 1 || this.#election.leader !== null);
    if (!(await this.#until(hasBegun, stepMs))) throw new Error(this.#awaitedLease() ?? this.#silence());
    await this.#rest();
    await this.#finishFailover();
    for (const [index, step] of scenario.entries()) await this.#step(index + 1, step);
    const awaited = this.#gate.writes.length === 0 ? this.#awaitedLease() : null;
    if (awaited !== null) throw new Error(awaited);
    await this.#observeFormerLeader();
  }

  async close(): Promise<void> {
    await Promise.all(this.#replicas.map((replica) => replica.close()));
    this.#feed?.unsubscribe();
  }

  #start(number: number): Promise<Replica> {
    const { program, replicas, certificates } = this.#options;
    const isAlone = replicas === 1;
    const name = isAlone ? 'the program' : `replica ${number}`;
    return Replica.start({
      program: isAlone ? program : program.map((word) => word.replaceAll('{replica}', String(number))),
      variables: isAlone ? {} : { POD_NAME: `replica-${number}`, HOSTNAME: `replica-${number}` },
      access: this.#cluster.access,
      certificates,
      take: (exchange) => this.#gate.take(exchange, number),
      onEnd: (reason) => {
        const hasLost = this.#gate.disruptions.cutOff === number || this.#election.deadlineMs(number) !== null;
        if (reason !== null) this.#trace.note(`${name} ended ${reason}`);
        if (reason !== null && !hasLost) this.#exits.push(reason);
        this.#election.ended(number);
      },
      onRestart: async () => {
        if (isAlone) await this.#deleteLeases();
        this.#repetitions.clear();
        // A last renewal of the former process can have arrived after its end.
        this.#election.ended(number);
        this.#trace.note(isAlone ? 'started again' : `${name} started again`);
      },
    });
  }

  /** Deletes the leases of a single replica. The next process would wait until they expire, and change nothing else. */
  async #deleteLeases(): Promise<void> {
    for (const [lease, isOwn] of this.#gate.leases) {
      const [namespace = '', name = ''] = lease.split('/');
      if (isOwn) await this.#cluster.api.delete(`lease/${name}`, { namespace }).catch(() => {});
    }
  }

  /** Says which Lease the program waits for. Returns null if it holds one, or has asked for none. */
  #awaitedLease(): string | null {
    const leases = [...this.#gate.leases];
    if (leases.length === 0 || leases.some(([, isOwn]) => isOwn)) return null;
    const names = leases.map(([lease]) => lease).join(' and ');
    return `the program waits for the Lease ${names}, and has not got it; give it a Lease that nobody else holds`;
  }

  #silence(): string {
    const time = `in ${stepMs / 1_000} s`;
    return this.#hasWorked
      ? `the replicas have not competed for a Lease ${time}; turn on their leader election, as with --leader-elect`
      : `the program has asked its cluster for nothing ${time}; it finds the cluster through the variable KUBECONFIG`;
  }

  /** Resolves with true as soon as the condition holds, or with false after the time. Rejects if the run has failed. */
  #until(condition: () => boolean, timeoutMs: number): Promise<boolean> {
    const look = (): boolean => {
      const error = this.#error ?? this.#replicas.find((replica) => replica.error !== null)?.error ?? null;
      if (error !== null) throw error;
      this.#options.signal?.throwIfAborted();
      return condition();
    };
    return poll(this.#cluster, look, Boolean, timeoutMs, pollMs);
  }

  /** Resolves when the cluster is at rest, or when the step has taken too long. */
  async #rest(): Promise<void> {
    const { quietMs, busyMs } = this.#options;
    const leastMs = busyMs[this.history.step] ?? 0;
    const doneMs = this.#cluster.nowMs() + leastMs;
    const isUp = (): boolean => this.#replicas.every(({ isStarting }) => !isStarting);
    const isQuiet = (): boolean => this.#cluster.nowMs() - Math.max(this.#activeMs, doneMs) >= quietMs;
    await this.#until(() => isUp() && !this.#gate.isBehind && isQuiet(), leastMs + stepMs);
    if (!isUp()) throw new Error(`the program has asked its cluster for nothing in ${stepMs / 1_000} s after a start`);
    this.#repetitions.clear();
    await feedsCaughtUp(this.#cluster);
  }

  async #step(step: number, { objects, apply }: ReadStep): Promise<void> {
    await this.#untilGone(objects);
    for (const fault of this.#faults) {
      if (!('before' in fault && fault.before === step)) continue;
      await this.#beginFailover(fault, this.#election.leader);
      await this.#finishFailover();
    }
    this.history.step = step;
    this.#stepBegunMs = this.#cluster.nowMs();
    for (const fault of this.#faults) {
      if (fault.type !== 'droppedEvents' || fault.from !== step) continue;
      this.#trace.note(`from now on, the program hears nothing of ${fault.resource}`);
      this.#gate.disrupt({ dropped: [...this.#gate.disruptions.dropped, fault.resource] });
    }
    // The writes of the leader wait for a former leader, which could otherwise find nothing left to do.
    if (this.#isFormerLeaderSuspect()) this.#gate.disrupt({ delayed: this.#election.leader });
    await apply(this.#cluster.api.behind(gateOfScenario((request) => this.#noteWrite(request))));
    await this.#observeFormerLeader();
    this.#gate.disrupt({ delayed: null });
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
    const isWanted = ({ object }: ObjectState): boolean =>
      objects.some(({ kind, metadata }) => {
        const { name, namespace = 'default' } = metadataOf(object);
        return object['kind'] === kind && metadata.name === name && (metadata.namespace ?? 'default') === namespace;
      });
    const remaining = () => [...this.history.objects.values()].filter((each) => each.isDeleting && isWanted(each));
    if (remaining().length === 0) return;
    this.#trace.note(`you wait until ${remaining().map(({ name }) => name)} is gone`);
    this.#endFaults(Number.POSITIVE_INFINITY);
    await this.#until(() => remaining().length === 0, stepMs);
    await this.#rest();
  }

  async #inject(fault: RequestFault, number: number): Promise<void> {
    if (fault.type === 'failover') return this.#beginFailover(fault, number);
    this.#triggered.add(fault);
    const done = fault.type === 'crashBefore' ? 'the request was not sent' : 'the request was done';
    if (fault.type === 'lostAnswer')
      return this.#trace.note(`the connection broke: ${done}, the program does not know`);
    this.#trace.note(`the program crashed: ${done}`);
    this.#replicas[0]?.crash();
    if (fault.type !== 'crashAfter' || fault.downUntil === null) this.#replicas[0]?.restart();
  }

  /** Ends the faults that last until this step, and returns whether there were any. */
  #endFaults(step: number): boolean {
    const [replica] = this.#replicas;
    const ending = this.#faults.filter(
      (fault) =>
        (fault.type === 'droppedEvents' &&
          fault.to <= step &&
          this.#gate.disruptions.dropped.includes(fault.resource)) ||
        (fault.type === 'crashAfter' && (fault.downUntil ?? step + 1) <= step && replica?.isDown),
    );
    for (const fault of ending) {
      if (fault.type === 'droppedEvents') {
        this.#triggered.add(fault);
        this.#trace.note(`the program hears of ${fault.resource} again, but not what it has missed`);
        this.#gate.disrupt({ dropped: this.#gate.disruptions.dropped.filter((each) => each !== fault.resource) });
      } else replica?.restart();
    }
    return ending.length > 0;
  }

  async #restartStale(fault: Extract<ProgramFault, { readonly after: number }>): Promise<void> {
    const change = this.#scenarioChanges()[fault.step]?.[fault.change - 1];
    if (change === undefined) return;
    this.#triggered.add(fault);
    const { revision, before, after } = change;
    const resource = fault.type === 'staleCache' ? ((after ?? before)?.resource ?? null) : null;
    const cache = `an old cache${resource === null ? '' : ` of ${resource}`}`;
    this.#trace.note(`the program crashed, and reaches an API server with ${cache}`);
    this.#gate.disrupt({ stale: { revision, resource } });
    this.#replicas[0]?.crash();
    this.#replicas[0]?.restart();
    await this.#rest();
    this.#trace.note('the API server has caught up');
    this.#gate.disrupt({ stale: null });
    await this.#rest();
  }

  /** Begins a fault, if the replica leads and no other failover is under way. */
  async #beginFailover(fault: FailoverFault, number: number | null): Promise<void> {
    const election = this.#election;
    const replica = this.#replicas[(number ?? 0) - 1];
    if (number === null || number !== election.leader || replica === undefined || this.#failover !== null) return;
    this.#triggered.add(fault);
    this.#failover = new Failover({
      election,
      trace: this.#trace,
      fault,
      replica,
      number,
      cluster: this.#cluster,
      gate: this.#gate,
      settleMs: this.#options.settleMs,
      until: (condition, timeoutMs) => this.#until(condition, timeoutMs),
      rest: () => this.#rest(),
    });
    // `finish` throws the error.
    await this.#failover.begun.catch(() => {});
  }

  async #finishFailover(): Promise<void> {
    while (this.#failover !== null) {
      this.#times.push(await this.#failover.finish());
      this.#failover = null;
      await this.#rest();
    }
  }

  /** Whether a process that has lost the Lease still runs, and has not been caught at a late write. */
  #isFormerLeaderSuspect(): boolean {
    const election = this.#election;
    return election.errors.length === 0 && this.#replicas.some((_, index) => election.deadlineMs(index + 1) !== null);
  }

  /** Gives a former leader the time to write, also from a timer. */
  async #observeFormerLeader(): Promise<void> {
    await this.#until(() => !this.#isFormerLeaderSuspect(), this.#options.settleMs);
  }

  #note({ key, value, previous, revision }: KeyChange): void {
    const read = (text: string | null) => (text === null ? null : (readJson(text) as JsonObject));
    const change = this.history.take({ key, object: read(value), former: read(previous), revision });
    if (change === null) return;
    this.#activeMs = this.#cluster.nowMs();
    if (change.step > 0 && isCompared(change)) this.#busyMs[change.step] = this.#activeMs - this.#stepBegunMs;
  }

  #noteRequest(number: number, request: ProgramRequest): void {
    const isWork = request.resource !== 'leases';
    // Waiting for the Lease is all that a second replica has to do.
    if (isWork || this.#options.replicas > 1) this.#replicas[number - 1]?.worked();
    if (!isWork) return;
    this.#hasWorked = true;
    const key = `${number} ${requestText(request)}`;
    const count = (this.#repetitions.get(key) ?? 0) + 1;
    this.#repetitions.set(key, count);
    if (count <= repetitionsMax) this.#activeMs = this.#cluster.nowMs();
  }

  #noteWrite(request: ResourceRequest): void {
    const { verb, resource, object: path } = describeRequest({ ...request, subresource: '' }, request.body);
    this.#written.add(`${resource} ${path}`);
    this.#trace.note(`you ${verbs[verb] ?? 'changed'} ${resource} ${path}`);
  }

  /** Returns the changes of the objects that the scenario has written, by step. */
  #scenarioChanges(): ReturnType<ObjectHistory['steps']> {
    return this.history.steps(({ resource, path }) => this.#written.has(`${resource} ${path}`));
  }
}
