/**
 * Injects the faults of a swarm into a store, and ends each after some time. Some are below what a fault plan can do:
 * a damaged log, and a kill that keeps the page cache.
 */

import { Random } from '../../../src/base/random.ts';
import type { FaultRule } from '../../../src/runtime/host/faults.ts';
import { Tally } from '../tally.ts';
import type { Evidence } from './client.ts';
import type { FaultName, Swarm } from './swarm.ts';
import { replicaMember, replicaPath, type StoreWorld } from './world.ts';

export class Nemesis {
  readonly injected = new Tally();
  readonly #world: StoreWorld;
  readonly #swarm: Swarm;
  readonly #random: Random;
  readonly #evidence: Evidence;
  /** A new partition replaces the former one, and so does a new disturbance. */
  readonly #rules = new Map<'partition' | 'disturbance', readonly FaultRule[]>();
  #isOver = false;

  /** Each fault gets any replica, and the leader if there is one. */
  readonly #faults: Readonly<Record<FaultName, (any: number, leader: number) => void>> = {
    kill: (any) => this.#kill(any),
    killLeader: (_any, leader) => this.#kill(leader),
    killMajority: () => {
      const { length } = this.#world.ids;
      for (const id of this.#some((length + 1) >> 1, length)) this.#kill(id);
    },
    restartSoon: (any) => this.#restartSoon(any),
    pause: (any, leader) => this.#pause(replicaPath(this.#random.pick([any, leader])), 1_500),
    pauseClient: () => this.#pause(`${this.#random.pick(this.#world.clients)}/actor`, 2_500),
    partition: () => this.#partition(this.#some(1, 2)),
    isolateLeader: (_any, leader) => this.#partition([leader]),
    oneWay: (any) => this.#oneWay(replicaMember(any)),
    disturb: () => this.#disturb(),
    slowDisk: (any) => this.#disk(any, { latencyMinMs: 5, latencyMaxMs: this.#random.pick([20, 60, 200]) }),
    syncFailure: (any) => this.#disk(any, { syncFailure: this.#random.pick([0.05, 0.5]) }),
    // Replicas of one machine share a disk.
    fullDisk: (any) => {
      for (const id of this.#random.pick([this.#world.ids, [any]])) this.#disk(id, { isFull: true });
    },
    // The replica must refuse to start, and the world then repairs its log.
    damage: (any) => this.#kill(any, true, 500) && this.#world.damageLog(any),
  };

  constructor(world: StoreWorld, swarm: Swarm, random: Random, evidence: Evidence) {
    this.#world = world;
    this.#swarm = swarm;
    this.#random = random;
    this.#evidence = evidence;
  }

  /** Injects one fault after another, until `heal`. */
  start(): void {
    this.#after(0, 2 * this.#swarm.faultEveryMs, () => {
      const [fault, any] = [this.#random.pick(this.#swarm.faults), this.#random.pick(this.#world.ids)];
      this.injected.add(fault);
      this.#faults[fault](any, this.#world.leader() ?? any);
      this.start();
    });
  }

  heal(): void {
    this.#isOver = true;
    const { universe, ids } = this.#world;
    this.#world.say('healed');
    universe.setFaults([]);
    for (const { name } of universe.threads()) universe.resumeThread(name);
    for (const id of ids) {
      this.#repairDisk(id);
      this.#world.startReplica(id);
    }
  }

  /** Runs later, unless all is healed by then. */
  #after(minMs: number, maxMs: number, run: () => void): void {
    this.#world.universe.schedule(minMs + (maxMs - minMs) * this.#random.fraction(), () => this.#isOver || run());
  }

  #some(min: number, max: number): readonly number[] {
    return this.#random.shuffle(this.#world.ids).slice(0, this.#random.integer(min, max));
  }

  /** Returns false if the replica is down already. */
  #kill(id: number, keepsPageCache = this.#random.chance(0.4), downMs = this.#random.pick([100, 500, 2_000])): boolean {
    if (!this.#world.isUp(id)) return false;
    if (this.#world.leader() === id) this.#evidence.marks.add('leader killed');
    this.#world.say(`kill ${replicaPath(id)}${keepsPageCache ? '' : ' with its machine'}`);
    this.#world.universe.killThread(replicaPath(id), { keepsPageCache });
    this.#after(downMs / 20, downMs, () => this.#world.startReplica(id));
    return true;
  }

  /** Restarts a replica several times, each sooner than it hears from the others: answers to one life reach the next. */
  #restartSoon(id: number): void {
    const delayMaxMs = this.#random.pick([50, 100, 200]);
    const others = this.#world.ids.filter((other) => other !== id).map(replicaMember);
    const late = others.map((from) => ({ from, to: replicaMember(id), delayMinMs: delayMaxMs / 2, delayMaxMs }));
    this.#setRules('disturbance', late);
    const restart = (times: number): void => {
      this.#kill(id, true, 5);
      if (times > 1) this.#after(10, 2 * delayMaxMs, () => restart(times - 1));
    };
    restart(this.#random.integer(1, 6));
  }

  #pause(path: string, maxMs: number): void {
    const { universe } = this.#world;
    if (universe.thread(path)?.isPaused !== false) return;
    if (path === replicaPath(this.#world.leader() ?? 0)) this.#evidence.marks.add('leader paused');
    this.#world.say(`pause ${path}`);
    universe.pauseThread(path);
    this.#after(50, maxMs, () => {
      this.#world.say(`resume ${path}`);
      universe.resumeThread(path);
    });
  }

  #partition(group: readonly number[]): void {
    const inside = group.map(replicaMember);
    const others = this.#world.ids.filter((id) => !group.includes(id)).map(replicaMember);
    // Clients are on one side, on the other, or reach both.
    for (const client of this.#world.clients) this.#random.pick([inside, others, []]).push(client);
    this.#setRules(
      'partition',
      inside.flatMap((from) => others.flatMap((to) => [cut(from, to), cut(to, from)])),
    );
  }

  #oneWay(victim: string): void {
    const all = [...this.#world.ids.map(replicaMember), ...this.#world.clients];
    const ends = all.filter((name) => name !== victim && this.#random.chance(0.6));
    const isInward = this.#random.chance(0.5);
    this.#setRules(
      'partition',
      ends.map((end) => (isInward ? cut(end, victim) : cut(victim, end))),
    );
  }

  #disturb(): void {
    const random = this.#random;
    const losses = { drop: random.pick([0, 0.01, 0.1, 0.3]), delayMaxMs: random.pick([0, 5, 40, 150]) };
    const disorder = { duplicate: random.pick([0, 0.05, 0.3]), reorder: random.pick([0, 0.1, 0.5]) };
    this.#setRules('disturbance', [{ from: '*', to: '*', ...losses, ...disorder }]);
  }

  #setRules(type: 'partition' | 'disturbance', rules: readonly FaultRule[]): void {
    this.#world.say(`${type} ${JSON.stringify(rules)}`);
    this.#world.universe.setFaults([...this.#rules.set(type, rules).values()].flat());
    if (rules.length > 0) this.#after(100, 2_500, () => this.#rules.get(type) === rules && this.#setRules(type, []));
  }

  #disk(id: number, faults: object): void {
    this.#world.say(`disk of ${replicaPath(id)} ${JSON.stringify(faults)}`);
    const disk = this.#world.universe.disk(replicaPath(id));
    disk.faults = { ...disk.faults, ...faults };
    this.#after(100, 2_000, () => this.#repairDisk(id));
  }

  #repairDisk(id: number): void {
    const disk = this.#world.universe.disk(replicaPath(id));
    const latencyMaxMs = this.#swarm.diskLatencyMaxMs;
    disk.faults = { ...disk.faults, latencyMinMs: 0.05, latencyMaxMs, syncFailure: 0, isFull: false };
  }
}

function cut(from: string, to: string): FaultRule {
  return { from, to, drop: 1 };
}
