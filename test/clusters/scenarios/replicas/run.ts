/**
 * The store with faults: real replicas on simulated threads and disks, all types of clients, and a nemesis.
 *
 * There are two phases. Safety: the faults of the seed are injected while clients work, and no acknowledged result can
 * change. Liveness: all faults end. Within a time limit, every replica accepts a write, all replicas agree, every watch
 * is up to date, and every lease has ended. Then the observations of the clients are compared with the journal of
 * committed changes. Some runs go on in a new cluster, from a backup or from a recovery.
 */
import { Random } from '../../../../src/base/random.ts';
import { singleKey } from '../../../../src/store/mvcc/key-range.ts';
import type { Revision } from '../../../../src/store/mvcc/key-value.ts';
import { type InheritedState, markerKey, revisionBump } from '../../../../src/store/replica/bootstrap-log.ts';
import type { StoreReply, StoreRequest } from '../../../../src/store/replica/store-request.ts';
import { forgetfulMajority, newestLog, type SurvivingLog } from '../../../../src/store/replica/surviving-log.ts';
import type { ScenarioResult, Trace } from '../scenario.ts';
import { Tally } from '../tally.ts';
import { checkFences } from './checks/fences.ts';
import { checkLeases } from './checks/leases.ts';
import { checkOperations } from './checks/operations.ts';
import { checkWatches } from './checks/watches.ts';
import { makeBackups } from './clients/backup.ts';
import { runForLeader } from './clients/candidate.ts';
import { type ClientContext, flowsRole } from './clients/client.ts';
import { holdLeases } from './clients/lease-holder.ts';
import { Probe } from './clients/probe.ts';
import { watcherRole } from './clients/watcher.ts';
import { work } from './clients/worker.ts';
import { Evidence } from './evidence.ts';
import { Journal } from './journal.ts';
import { Nemesis } from './nemesis.ts';
import { putOf, recover, restore } from './succession.ts';
import { drawSwarm, type Swarm } from './swarm.ts';
import { Tap } from './tap.ts';
import { electionMs, replicaPath, StoreWorld } from './world.ts';

/** After healing, in virtual time: an election that may split a few times, and what was held up by deadlines. */
const healedWithinMs = 5_000 + 10 * electionMs;
/** Clients still grant a lease and write its key after the workload has ended: two requests of up to a second each. */
const requestsEndWithinMs = 2_100;
/** The longest lease, a change of leader, and the revocation. */
const leasesEndWithinMs = 4_000 + 10 * electionMs;
const foundedWithinMs = 5_000;
/** Goes through the log, also if the store is full. */
const harmlessWrite: StoreRequest = {
  type: 'transaction',
  transaction: {
    compares: [],
    success: [{ type: 'deleteRange', range: singleKey('none'), previous: false }],
    failure: [],
  },
};

export const replicaMarks: readonly string[] = [
  'leader killed',
  'leader paused',
  'snapshot installed',
  'log truncated',
  'torn tail cut',
  'sync failed',
  'history compacted',
  'watch resumed',
  'watch compacted',
  'watch ended: gap',
  'watch ended: peerFailed',
  'lease kept',
  'lease expired',
  'leadership won',
  'fence refused',
  'answer proposalDropped',
  'answer outcomeUnknown',
  'answer noSpace',
  'damage refused',
  'quota reached',
  'restarted with another quota',
  'vote with a read lease',
  'older folder refused',
  'restored a key with a lease',
  'recovered with a named loss',
  'recovered without a loss',
  'recovered after a jump',
];

export function runReplicas(seed: number, trace: Trace = () => {}): ScenarioResult {
  const random = new Random(seed, 'succession');
  let run = new StoreRun(seed, trace, null);
  let total = run.run();
  for (
    let left = random.pick([0, 0, 0, 0, 1, 2]);
    left > 0 && total.violations.length === 0 && run.successor !== null;
    left -= 1
  ) {
    run = new StoreRun(random.uint32(), trace, run.successor);
    total = joined(total, run.run());
  }
  return total;
}

function joined(first: ScenarioResult, second: ScenarioResult): ScenarioResult {
  const sum = (field: 'injected' | 'marks' | 'operations') => {
    const tally = new Tally();
    for (const result of [first, second]) tally.addAll(result[field]);
    return tally.toRecord();
  };
  const lengths = { virtualMs: first.virtualMs + second.virtualMs, steps: first.steps + second.steps };
  return {
    ...second,
    ...lengths,
    seed: first.seed,
    injected: sum('injected'),
    marks: sum('marks'),
    operations: sum('operations'),
  };
}

class StoreRun {
  readonly #seed: number;
  readonly #swarm: Swarm;
  readonly #evidence = new Evidence();
  readonly #journal = new Journal();
  readonly #world: StoreWorld;
  readonly #nemesis: Nemesis;
  readonly #probe = new Probe();
  #isOver = false;
  /** The data for the next cluster, when the run has ended well. */
  successor: InheritedState | null = null;

  constructor(seed: number, trace: Trace, inherited: InheritedState | null) {
    this.#seed = seed;
    const swarm = drawSwarm(new Random(seed, 'swarm'));
    this.#swarm = inherited === null ? swarm : { ...swarm, faultPhaseMs: swarm.faultPhaseMs / 4 };
    const makeTap = (nowMs: () => number): Tap => new Tap(this.#journal, this.#evidence, nowMs);
    this.#world = new StoreWorld(seed, this.#swarm, makeTap, this.#evidence, trace);
    this.#nemesis = new Nemesis(this.#world, this.#swarm, new Random(seed, 'nemesis'), this.#evidence);
    this.#world.say(JSON.stringify(this.#swarm));
    if (inherited !== null) this.#inherit(inherited);
  }

  #inherit(state: InheritedState): void {
    const revision = state.revision + revisionBump;
    const marker = {
      type: 'put' as const,
      revision,
      key: markerKey,
      value: '',
      createRevision: revision,
      version: 1,
      lease: 0,
    };
    this.#world.inherit(state);
    this.#journal.inherit(revision - 1, state.keyValues.filter(({ key }) => key !== markerKey).map(putOf));
    this.#journal.add(revision, [marker], 0);
    this.#evidence.learnRevision(revision);
  }

  /** `early` are the logs at the end of the faults. */
  #handOn(early: readonly SurvivingLog[]): void {
    const random = new Random(this.#seed, 'administrator');
    const journal = this.#journal;
    const evidence = this.#evidence;
    if (forgetfulMajority(early).length > 0) this.#violate('logs that Raft has left are taken for older copies');
    if (evidence.backups.length > 0 && random.chance(0.5)) {
      this.successor = restore(random.pick(evidence.backups), journal, evidence);
    } else if (early.length > 0) {
      this.successor = recover(
        { early: random.pick(early), last: newestLog(this.#world.logs()) },
        random,
        journal,
        evidence,
      );
      if (journal.last > revisionBump) evidence.marks.add('recovered after a jump');
    }
  }

  run(): ScenarioResult {
    const { universe } = this.#world;
    for (const id of this.#world.ids) this.#world.startReplica(id, 'first');
    this.#world.startClient('probe', this.#probe.role());
    if (this.#world.ids.every((id) => this.#ask(harmlessWrite, foundedWithinMs, id))) {
      this.#startClients();
      this.#nemesis.start();
      universe.runFor(this.#swarm.faultPhaseMs);
      const early = this.#world.logs().filter(({ replica }) => !this.#world.isDamaged(replica));
      this.#nemesis.heal();
      this.#settle();
      if (this.#evidence.violations.length === 0) this.#handOn(early);
    } else this.#violate('the store was not founded in time');
    return this.#result();
  }

  #startClients(): void {
    for (let index = 1; index <= this.#swarm.clients; index += 1) {
      const name = `worker-${index}`;
      const context = this.#context(name);
      this.#world.startClient(
        name,
        flowsRole(() => [work(context, `${name}a${this.#seed}`), work(context, `${name}b${this.#seed}`)]),
      );
    }
    this.#world.startClient(
      'backup',
      flowsRole(() => [makeBackups(this.#context('backup'))]),
    );
    for (const name of ['watcher-1', 'watcher-2']) this.#world.startClient(name, watcherRole(this.#context(name)));
    for (const name of ['holder-1', 'holder-2']) {
      const context = this.#context(name);
      this.#world.startClient(
        name,
        flowsRole(() => [holdLeases(context, name), runForLeader(context, name)]),
      );
    }
  }

  #context(name: string): ClientContext {
    return {
      name,
      random: new Random(this.#seed, 'client', name),
      swarm: this.#swarm,
      evidence: this.#evidence,
      replicas: this.#world.ids.map(replicaPath),
      nowMs: () => this.#world.universe.nowMs,
      isOver: () => this.#isOver,
    };
  }

  /** Every replica takes a write; then the workload ends, and all come to agree. */
  #settle(): void {
    const { universe } = this.#world;
    const deadlineMs = universe.nowMs + healedWithinMs;
    for (const id of this.#world.ids) {
      if (!this.#ask(harmlessWrite, deadlineMs - universe.nowMs, id))
        return this.#violate(`${replicaPath(id)} takes no request`);
    }
    this.#isOver = true;
    universe.runFor(requestsEndWithinMs);
    if (!universe.runUntil(() => this.#leasesAreGone(), leasesEndWithinMs)) this.#violate('leases do not end');
    if (!universe.runUntil(() => this.#isSettled(), healedWithinMs)) return this.#violate(this.#unsettled());
    this.#compareStates(universe.nowMs + healedWithinMs);
    const { operations, fencedWrites } = this.#evidence;
    for (const violation of [
      ...checkOperations(this.#evidence, this.#journal, this.#swarm.raft.readMode === 'local'),
      ...checkWatches(this.#evidence, this.#journal),
      ...checkLeases(this.#evidence, this.#journal),
      ...checkFences(this.#evidence, this.#journal),
    ]) {
      this.#violate(violation);
    }
    this.#evidence.counts.add('operations', operations.length);
    this.#evidence.counts.add('fenced writes', fencedWrites.length);
    this.#evidence.counts.add('unknown', operations.filter(({ outcome }) => outcome.type === 'unknown').length);
    this.#evidence.counts.add('revisions', this.#journal.last);
  }

  /**
   * All replicas have the same state at the same revision. They are asked one after the other, and a write that was
   * still on its way, forwarded by a slow link, may be applied between two of them: then they are asked again.
   */
  #compareStates(deadlineMs: number): void {
    const { universe, ids } = this.#world;
    for (;;) {
      const replies = ids.map((id) => this.#askReplica(id, { type: 'hash', revision: 0 as Revision }));
      const digests = new Set(replies.map((reply) => JSON.stringify(reply)));
      if (digests.size === 1 && replies[0]?.type === 'hash') return;
      const revisions = new Set(replies.map((reply) => (reply?.type === 'hash' ? reply.revision : null)));
      if (revisions.size === 1 || universe.nowMs >= deadlineMs) {
        return this.#violate(`replicas differ: ${[...digests].join(' ')}`);
      }
      if (!universe.runUntil(() => this.#isSettled(), healedWithinMs)) return this.#violate(this.#unsettled());
    }
  }

  #leasesAreGone(): boolean {
    return [...this.#statuses()].every(({ leases }) => leases === 0);
  }

  /** All replicas have applied the same, the workload is done, and every watch has everything. */
  #isSettled(): boolean {
    const statuses = this.#statuses();
    const [first] = statuses;
    const isEqual = statuses.every(
      ({ applied, revision }) => applied === first?.applied && revision === first.revision,
    );
    return isEqual && this.#evidence.watches.every((watch) => !watch.isCurrent || reached(watch) >= this.#journal.last);
  }

  #unsettled(): string {
    const places = this.#statuses().map(({ id, role, term, applied, revision }) => ({
      id,
      role,
      term,
      applied,
      revision,
    }));
    const late = this.#evidence.watches.filter((watch) => watch.isCurrent && reached(watch) < this.#journal.last);
    const watches = late.map((watch) => `${watch.name} at ${reached(watch)}`);
    return `nothing settles at revision ${this.#journal.last}: ${JSON.stringify(places)} ${watches.join(', ')}`;
  }

  #statuses() {
    return this.#world.ids.flatMap((id) => this.#world.statusOf(id) ?? []);
  }

  /** Asks a replica until it answers. Returns false when the time is up. */
  #ask(request: StoreRequest, withinMs: number, id: number): boolean {
    const { universe } = this.#world;
    const endMs = universe.nowMs + withinMs;
    while (universe.nowMs < endMs) {
      const reply = this.#askReplica(id, request);
      if (reply !== null && reply.type !== 'failed') return true;
      universe.runFor(20);
    }
    return false;
  }

  #askReplica(id: number, request: StoreRequest): StoreReply | null {
    const pending = this.#probe.ask(replicaPath(id), request, 1_000);
    this.#world.universe.runUntil(() => pending.isDone, 3_000);
    return pending.reply;
  }

  #violate(violation: string): void {
    this.#world.say(`VIOLATION ${violation}`);
    this.#evidence.violations.push(violation);
  }

  #result(): ScenarioResult {
    const { universe } = this.#world;
    return {
      scenario: 'replicas',
      seed: this.#seed,
      options: { ...this.#swarm },
      injected: this.#nemesis.injected.toRecord(),
      marks: this.#evidence.marks.toRecord(),
      operations: this.#evidence.counts.toRecord(),
      virtualMs: universe.nowMs,
      steps: universe.steps,
      traceHash: universe.trace.digest(),
      violations: this.#evidence.violations,
    };
  }
}

function reached(watch: {
  readonly from: number;
  readonly deliveries: readonly { readonly through: number }[];
}): number {
  return watch.deliveries.at(-1)?.through ?? watch.from;
}
