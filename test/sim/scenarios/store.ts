/**
 * The store with faults: real replicas on simulated threads and disks, all types of clients, and a nemesis.
 *
 * There are two phases. Safety: the faults of the seed are injected while clients work, and no acknowledged result can
 * change. Liveness: all faults end. Within a time limit, every replica accepts a write, all replicas agree, every watch
 * is up to date, and every lease has ended. All the time, the laboratory's model judges each message.
 */

import { ModelCheck } from '../../../actors/lab/checks/model-check.ts';
import { utf8Text } from '../../../src/base/bytes.ts';
import { Random } from '../../../src/base/random.ts';
import { type Flow, sleep } from '../../../src/runtime/actor/flow.ts';
import type { Event } from '../../../src/store/mvcc/event.ts';
import { everyKey } from '../../../src/store/mvcc/key-range.ts';
import type { Revision } from '../../../src/store/mvcc/key-value.ts';
import type { StoreReply, StoreRequest } from '../../../src/store/replica/store-request.ts';
import type { Scenario, ScenarioResult, Trace } from '../scenario.ts';
import { type ClientContext, Evidence, flowsRole, request } from '../store/client.ts';
import { holdKey, lead, leaderKey, withLeases, workKey } from '../store/holder.ts';
import { Nemesis } from '../store/nemesis.ts';
import { drawSwarm, type Swarm } from '../store/swarm.ts';
import { watcherRole } from '../store/watcher.ts';
import { work } from '../store/worker.ts';
import { electionMs, replicaPath, StoreWorld } from '../store/world.ts';

/** After healing, in virtual time: an election that may split a few times, and what was held up by deadlines. */
const healedWithinMs = 5_000 + 10 * electionMs;
/** Clients still grant a lease and write its key after the workload has ended: two requests of up to a second each. */
const requestsEndWithinMs = 2_100;
/** The longest lease, a change of leader, and the revocation. */
const leasesEndWithinMs = 4_000 + 10 * electionMs;
const foundedWithinMs = 5_000;

export const storeScenario: Scenario = {
  name: 'store',
  expectedMarks: [
    'leader killed',
    'leader paused',
    'snapshot installed',
    'log truncated',
    'torn tail cut',
    'sync failed',
    'answer compacted',
    'watch moved',
    'watch compacted',
    'watch ended: gap',
    'watch ended: peerFailed',
    'answer leaseKept',
    'lease expired',
    'leadership won',
    'fence refused',
    'answer proposalDropped',
    'answer outcomeUnknown',
    'answer noSpace',
    'damage refused',
  ],
  run: (seed, trace = () => {}) => new StoreRun(seed, trace).run(),
};

class StoreRun {
  readonly #seed: number;
  readonly #swarm: Swarm;
  readonly #evidence = new Evidence();
  readonly #world: StoreWorld;
  readonly #model: ModelCheck;
  readonly #nemesis: Nemesis;
  #isOver = false;

  constructor(seed: number, trace: Trace) {
    this.#seed = seed;
    this.#swarm = drawSwarm(new Random(seed, 'swarm'));
    this.#world = new StoreWorld(seed, this.#swarm, this.#evidence, trace);
    this.#model = new ModelCheck(this.#world.universe, { note: (violation) => this.#violate(violation) });
    this.#model.changesOf('').subscribe((change) => this.#take(change));
    this.#nemesis = new Nemesis(this.#world, this.#swarm, new Random(seed, 'nemesis'), this.#evidence);
    this.#world.say(JSON.stringify(this.#swarm));
  }

  run(): ScenarioResult {
    const world = this.#world;
    for (const id of world.ids) world.startReplica(id);
    if (this.#askAll('founding', () => ({ type: 'readRevision' }), foundedWithinMs) === null) return this.#result();
    const start = (name: string, flows: (context: ClientContext) => Flow<void>[]): void =>
      world.startClient(
        name,
        flowsRole(() => flows(this.#context(name))),
      );
    for (let index = 1; index <= this.#swarm.clients; index += 1)
      start(`worker-${index}`, (context) => [work(context, `${index}a`), work(context, `${index}b`)]);
    for (const index of [1, 2]) {
      world.startClient(`watcher-${index}`, watcherRole(this.#context(`watcher-${index}`)));
      start(`holder-${index}`, (context) => [withLeases(context, holdKey), withLeases(context, lead)]);
    }
    this.#nemesis.start();
    world.universe.runFor(this.#swarm.faultPhaseMs);
    this.#nemesis.heal();
    if (this.#askAll('healing', () => ({ type: 'readRevision' }), healedWithinMs) !== null) this.#settle();
    return this.#result();
  }

  #context(name: string): ClientContext {
    return {
      name,
      random: new Random(this.#seed, 'client', name),
      swarm: this.#swarm,
      evidence: this.#evidence,
      replicas: this.#world.ids.map(replicaPath),
      isOver: () => this.#isOver,
    };
  }

  /** Each write of a leader has the fence of the present one, even if its client got no answer. */
  #take({ type, keyValue: { key, value, modRevision }, previous }: Event): void {
    if (type === 'delete' && previous?.lease) this.#evidence.marks.add('lease expired');
    if (key !== workKey) return;
    const leader = this.#model.log.at(leaderKey, modRevision - 1)?.createRevision;
    if (Number.parseInt(utf8Text(value), 10) !== leader) this.#violate(`a former leader wrote revision ${modRevision}`);
  }

  /** The clients end, and so do their leases. Then all watchers and replicas have the same. */
  #settle(): void {
    const { universe } = this.#world;
    const { log } = this.#model;
    this.#isOver = true;
    universe.runFor(requestsEndWithinMs);
    if (!universe.runUntil(() => !this.#world.hasLeases, leasesEndWithinMs)) this.#violate('leases do not end');
    const late = (): string => [...this.#evidence.watched].filter(([, through]) => through < log.revision).join('; ');
    if (!universe.runUntil(() => late() === '', healedWithinMs)) this.#violate(`watchers stay behind: ${late()}`);
    const hashes = this.#askAll(
      'comparison',
      () => ({ type: 'hash', revision: log.revision as Revision }),
      healedWithinMs,
    );
    if (new Set(hashes?.map((reply) => reply?.type === 'hash' && reply.digest)).size > 1)
      this.#violate('replicas differ');
    for (const { key, lease } of log.range(everyKey, log.revision))
      if (lease !== 0) this.#violate(`${key} outlives its lease`);
  }

  /** Sends a request to all replicas until all of them answer. If they do not in time, that is a violation. */
  #askAll(name: string, next: () => StoreRequest, withinMs: number): readonly (StoreReply | null)[] | null {
    const context = this.#context(name);
    let answers: readonly (StoreReply | null)[] | null = null;
    function* ask(): Flow<void> {
      while (answers === null) {
        const [body, replies] = [next(), [] as (StoreReply | null)[]];
        for (const replica of context.replicas) replies.push(yield* request(context, body, replica));
        if (replies.every((reply) => reply !== null && reply.type !== 'failed')) answers = replies;
        else yield* sleep(20);
      }
    }
    this.#world.startClient(
      name,
      flowsRole(() => [ask()]),
    );
    if (!this.#world.universe.runUntil(() => answers !== null, withinMs))
      this.#violate(`a replica does not answer at the ${name}`);
    return answers;
  }

  #violate(violation: string): void {
    this.#world.say(`VIOLATION ${violation}`);
    this.#evidence.violations.push(violation);
  }

  #result(): ScenarioResult {
    const { universe } = this.#world;
    if (this.#model.failure !== null) this.#violate(`the model has failed: ${this.#model.failure}`);
    return {
      scenario: storeScenario.name,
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
