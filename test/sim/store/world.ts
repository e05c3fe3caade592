/**
 * A store with several replicas and its clients in one universe. Starts and restarts them, links all of them, and
 * receives the reports of their hosts. The replicas are the real actors; only their disks are simulated.
 */

import type { StoreArgs } from '../../../actors/store/store-args.ts';
import { Random } from '../../../src/base/random.ts';
import { actorAt } from '../../../src/runtime/actor/protocol.ts';
import { defineRole, type Role } from '../../../src/runtime/actor/role.ts';
import type { HostEvent } from '../../../src/runtime/host/host-world.ts';
import { Universe } from '../../../src/runtime/sim/universe.ts';
import { membershipOf } from '../../../src/store/raft/membership.ts';
import type { ReplicaId } from '../../../src/store/raft/message.ts';
import { segmentFile } from '../../../src/store/replica/disk-plan.ts';
import { decodeSegmentLengths, segmentLengthsFile } from '../../../src/store/replica/segment-lengths.ts';
import type { Trace } from '../scenario.ts';
import type { Evidence } from './client.ts';
import type { Swarm } from './swarm.ts';
import { Tap } from './tap.ts';

const tickMs = 10;
const timing = { heartbeatTicks: 5, idleHeartbeatTicks: 20, electionTicks: 30 };
export const electionMs = timing.electionTicks * tickMs;

export function replicaMember(id: number): string {
  return `master-${id - 1}`;
}

export function replicaPath(id: number): string {
  return `${replicaMember(id)}/store`;
}

export class StoreWorld {
  readonly universe: Universe;
  readonly ids: readonly number[];
  readonly clients: string[] = [];
  readonly #swarm: Swarm;
  readonly #tap: Tap;
  readonly #evidence: Evidence;
  readonly #trace: Trace;
  readonly #random: Random;
  readonly #lives = new Map<string, number>();
  /** Replicas with a changed byte in their logs, and how that is undone. */
  readonly #damaged = new Map<number, () => void>();

  constructor(seed: number, swarm: Swarm, evidence: Evidence, trace: Trace) {
    const { latencyMaxMs, turnDelayMaxMs } = swarm;
    this.universe = new Universe({ seed, latencyMaxMs, turnDelayMaxMs });
    this.ids = Array.from({ length: swarm.replicas }, (_, index) => index + 1);
    this.#swarm = swarm;
    this.#evidence = evidence;
    this.#trace = trace;
    this.#random = new Random(seed, 'world');
    this.#tap = new Tap(
      evidence,
      () => this.universe.nowMs,
      (id) => this.#noteRunning(id),
    );
    this.universe.onReport = (thread, event) => this.#take(thread, event);
  }

  say(line: string): void {
    this.#trace(`${this.universe.nowMs.toFixed(1).padStart(9)} ${line}`);
  }

  isUp(id: number): boolean {
    return this.universe.thread(replicaPath(id)) !== undefined;
  }

  /** The replica that leads in the newest term, as far as anybody can tell from outside. */
  leader(): number | undefined {
    const leaders = [...this.#tap.statuses.values()].filter(({ role, id }) => role === 'leader' && this.isUp(id));
    return leaders.toSorted((left, right) => right.term - left.term)[0]?.id;
  }

  get hasLeases(): boolean {
    return [...this.#tap.statuses.values()].some(({ leases }) => leases > 0);
  }

  /** Does nothing if the replica runs. */
  startReplica(id: number): void {
    if (this.isUp(id)) return;
    this.say(`start ${replicaPath(id)}`);
    const path = replicaPath(id);
    const { diskLatencyMaxMs, settings, retentionMs } = this.#swarm;
    const disk = this.universe.disk(path);
    disk.faults = { ...disk.faults, latencyMaxMs: diskLatencyMaxMs, syncFailure: 0 };
    this.universe.startThread(path, [this.#storeRole()]);
    this.#linkAll(path);
    const found = { type: 'found', membership: membershipOf(this.ids as ReplicaId[]) } as const;
    const args: StoreArgs = {
      clusterId: 'simulated',
      id: id as ReplicaId,
      peers: this.ids.map((peer) => ({ id: peer as ReplicaId, path: actorAt(replicaPath(peer)) })),
      intent: this.#lives.has(path) ? { type: 'resume' } : found,
      timing,
      tickMs,
      folder: path,
      isDurable: true,
      retentionMs,
      settings,
    };
    this.#startActor(path, 'store', args);
  }

  /** Changes a byte of the log that the replica knows to be durable. */
  damageLog(id: number): void {
    const random = this.#random;
    const disk = this.universe.disk(replicaPath(id));
    const known = [...decodeSegmentLengths(disk.read(segmentLengthsFile))];
    const held = known.filter(([sequence, bytes]) => (disk.read(segmentFile(sequence))?.length ?? 0) >= bytes);
    if (held.length === 0 || this.#damaged.has(id)) return;
    const [sequence, bytes] = random.pick(held);
    const at = random.integer(0, bytes - 1);
    this.say(`byte ${at} of segment ${sequence} of ${replicaPath(id)} is changed`);
    disk.damage(segmentFile(sequence), at);
    this.#damaged.set(id, () => disk.damage(segmentFile(sequence), at));
  }

  /** A replica has started: its log must be whole. */
  #noteRunning(id: number): void {
    if (this.#damaged.has(id)) this.#evidence.violations.push(`${replicaPath(id)} started from a damaged log`);
  }

  /**
   * A replica has refused to start. Returns whether that was right; then its log is whole again, as after a restore
   * from a copy.
   */
  #isRightRefusal(path: string): boolean {
    const id = this.ids.find((one) => replicaPath(one) === path) ?? 0;
    const undo = this.#damaged.get(id);
    if (undo === undefined) return false;
    undo();
    this.#damaged.delete(id);
    this.#evidence.marks.add('damage refused');
    return true;
  }

  /** Starts a client on a thread of its own. */
  startClient(name: string, role: Role): void {
    const path = `${name}/actor`;
    this.clients.push(name);
    this.universe.startThread(path, [role]);
    this.#linkAll(path);
    this.#startActor(path, role.name, null);
  }

  #startActor(path: string, role: string, args: unknown): void {
    const incarnation = (this.#lives.get(path) ?? 0) + 1;
    this.#lives.set(path, incarnation);
    this.universe.thread(path)?.host.start({ path, role, args, incarnation });
  }

  #storeRole(): Role {
    const disk = (emit: (event: unknown) => void, self: { path: string }) => this.universe.disk(self.path).open(emit);
    return defineRole({ name: 'store', machine: this.#tap.behaviour(), ports: { disk } });
  }

  #linkAll(path: string): void {
    for (const { name } of this.universe.threads())
      if (name !== path) this.universe.connect(path, [path], name, [name]);
  }

  #take(thread: string, event: HostEvent): void {
    if (event.type === 'fault') {
      const { error, phase, inputType } = event.fault;
      this.#evidence.violations.push(`${event.fault.path} failed in ${phase} of ${inputType}: ${error.stack}`);
    } else if (event.type === 'log') {
      const { message, fields, level, actor } = event.entry;
      this.say(`${actor} ${message} ${JSON.stringify(fields)}`);
      // A disk that cannot be read for a while is a fault of ours; a log that is damaged or lost is one of theirs.
      if (level !== 'error' || !/"the (log (is|of)|snapshot)/.test(JSON.stringify(fields))) return;
      if (!this.#isRightRefusal(actor)) {
        this.#evidence.violations.push(`${actor} refused to start: ${JSON.stringify(fields)}`);
      }
    } else if (event.type === 'ended' && event.reason === 'stopped') {
      const id = this.ids.find((one) => replicaPath(one) === thread);
      if (id === undefined) return;
      // Its disk has failed. It is started again on the same machine.
      this.#evidence.marks.add('sync failed');
      this.universe.schedule(0, () => this.universe.killThread(thread));
      this.universe.schedule(this.#random.integer(50, 500), () => this.startReplica(id));
    }
  }
}
