/**
 * A store with several replicas and its clients in one universe. Starts and restarts them, links all of them, and
 * receives the reports of their hosts. The replicas are the real actors; only their disks are simulated.
 */

import { must } from '../../../../src/base/assert.ts';
import { Random } from '../../../../src/base/random.ts';
import type { StoreArgs } from '../../../../src/cluster/actor-args/store.ts';
import { actorAt } from '../../../../src/runtime/actor/protocol.ts';
import { defineRole, type Role } from '../../../../src/runtime/actor/role.ts';
import type { FaultRule } from '../../../../src/runtime/host/faults/link-faults.ts';
import type { HostEvent } from '../../../../src/runtime/host/host-world.ts';
import { Universe } from '../../../../src/runtime/sim/universe.ts';
import { stopMessage } from '../../../../src/store/protocol/store.ts';
import { membershipOf } from '../../../../src/store/raft/membership.ts';
import type { ReplicaId } from '../../../../src/store/raft/message.ts';
import { type InheritedState, restoredLog } from '../../../../src/store/replica/bootstrap-log.ts';
import { readDirectory, segmentFile } from '../../../../src/store/replica/disk-plan.ts';
import type { LogOwner } from '../../../../src/store/replica/log-replay.ts';
import type { ReplicaSettings } from '../../../../src/store/replica/replica-options.ts';
import {
  decodeSegmentLengths,
  segmentLengthsFile,
  watermarkFile,
} from '../../../../src/store/replica/segment-lengths.ts';
import type { StoreStatus } from '../../../../src/store/replica/store-request.ts';
import { readSurvivingLog, type SurvivingLog } from '../../../../src/store/replica/surviving-log.ts';
import type { Trace } from '../scenario.ts';
import type { Evidence } from './evidence.ts';
import { drawSettings, type Swarm } from './swarm.ts';
import type { Tap } from './tap.ts';

const tickMs = 10;
const timing = { heartbeatTicks: 5, electionTicks: 30 };
export const electionMs = timing.electionTicks * tickMs;

export function replicaMember(id: number): string {
  return `master-${id - 1}`;
}

export function replicaPath(id: number): string {
  return `${replicaMember(id)}/store`;
}

function ownerOf(id: number): LogOwner {
  return { clusterId: 'simulated', replica: id as ReplicaId };
}

export class StoreWorld {
  readonly universe: Universe;
  readonly ids: readonly number[];
  readonly clients: string[] = [];
  readonly #swarm: Swarm;
  readonly #tap: Tap;
  readonly #evidence: Evidence;
  readonly #trace: Trace;
  readonly #incarnations = new Map<string, number>();
  /** Called when a replica ended by itself, because its disk failed. */
  onGivenUp: (id: number) => void = () => {};
  /** Replicas with a changed byte in their logs or with an older folder, and how that is undone. */
  readonly #damaged = new Map<number, { readonly mark: string; readonly undo: () => void }>();
  readonly #random: Random;
  #settings: Partial<ReplicaSettings>;
  #partition: readonly FaultRule[] = [];
  #disturbance: readonly FaultRule[] = [];

  constructor(seed: number, swarm: Swarm, makeTap: (nowMs: () => number) => Tap, evidence: Evidence, trace: Trace) {
    const { latencyMaxMs, turnDelayMaxMs } = swarm;
    this.universe = new Universe({ seed, latencyMaxMs, turnDelayMaxMs });
    this.ids = Array.from({ length: swarm.replicas }, (_, index) => index + 1);
    this.#swarm = swarm;
    this.#random = new Random(seed, 'settings');
    this.#settings = drawSettings(this.#random, swarm);
    this.#evidence = evidence;
    this.#trace = trace;
    this.#tap = makeTap(() => this.universe.nowMs);
    this.#tap.onRunning = (id) => this.noteRunning(id);
    this.universe.onReport = (thread, event) => this.#take(thread, event);
  }

  say(line: string): void {
    this.#trace(`${this.universe.nowMs.toFixed(1).padStart(9)} ${line}`);
  }

  isUp(id: number): boolean {
    return this.universe.thread(replicaPath(id)) !== undefined;
  }

  isPaused(id: number): boolean {
    return this.universe.pausedThreads.has(replicaPath(id));
  }

  /** The replica that leads in the newest term, as far as anybody can tell from outside. */
  leader(): number | undefined {
    const leaders = [...this.#tap.statuses.values()].filter(({ role, id }) => role === 'leader' && this.isUp(id));
    return leaders.toSorted((left, right) => right.term - left.term)[0]?.id;
  }

  /** The last known status of a replica. */
  statusOf(id: number): StoreStatus | undefined {
    return this.#tap.statuses.get(id);
  }

  startReplica(id: number, start: 'first' | 'again'): void {
    const path = replicaPath(id);
    const { diskLatencyMaxMs, retentionMs, raft, idleHeartbeatTicks, otherSettingsChance } = this.#swarm;
    if (start === 'again' && this.#random.chance(otherSettingsChance)) this.#changeSettings();
    const disk = this.universe.disk(path);
    disk.faults = { ...disk.faults, latencyMaxMs: diskLatencyMaxMs, syncFailure: 0 };
    this.universe.startThread(path, [this.#storeRole()]);
    this.#linkAll(path);
    const found = { type: 'found', membership: membershipOf(this.ids as ReplicaId[]) } as const;
    const args: StoreArgs = {
      clusterId: 'simulated',
      id: id as ReplicaId,
      peers: this.ids.map((peer) => ({ id: peer as ReplicaId, path: actorAt(replicaPath(peer)) })),
      intent: start === 'first' ? found : { type: 'resume' },
      timing: { ...timing, idleHeartbeatTicks, settings: raft, withoutShortcuts: this.#swarm.withoutShortcuts },
      tickMs,
      folder: path,
      isDurable: true,
      retentionMs,
      settings: this.#settings,
    };
    this.#startActor(path, 'store', args);
  }

  #changeSettings(): void {
    const { quotaBytes } = this.#settings;
    this.#settings = drawSettings(this.#random, this.#swarm);
    this.say(`settings ${JSON.stringify(this.#settings)}`);
    if (this.#settings.quotaBytes !== quotaBytes) this.#evidence.marks.add('restarted with another quota');
  }

  /** Writes the first logs of a cluster that begins with data from elsewhere. */
  inherit(state: InheritedState): void {
    for (const id of this.ids) {
      for (const write of restoredLog(ownerOf(id), membershipOf(this.ids as ReplicaId[]), state)) {
        this.universe.disk(replicaPath(id)).put(write.file, write.type === 'replace' ? write.chunks : [write.bytes]);
      }
    }
  }

  /** Returns the logs that are not damaged, as the disks have them now. */
  logs(): SurvivingLog[] {
    const read = this.ids.map((id) => readSurvivingLog(ownerOf(id), this.universe.disk(replicaPath(id)).contents()));
    return read.filter((log) => typeof log !== 'string');
  }

  /** Replaces the folder of a replica by an earlier copy of it. Does nothing if its watermark has not moved since. */
  rollBack(id: number, copy: ReadonlyMap<string, Uint8Array>): void {
    const disk = this.universe.disk(replicaPath(id));
    const present = disk.contents();
    const name = watermarkFile(id as ReplicaId);
    const watermark = present.get(name) ?? new Uint8Array();
    const [sequence, bytes] = [...decodeSegmentLengths(watermark)].at(-1) ?? [0, 0];
    const newest = readDirectory([...copy.keys()]).segments.at(-1)?.sequence ?? 0;
    if (newest > sequence || (copy.get(segmentFile(sequence))?.length ?? 0) >= bytes) return;
    const fill = (files: ReadonlyMap<string, Uint8Array>): void => {
      disk.wipe();
      for (const [file, content] of files) disk.put(file, [content]);
    };
    fill(new Map([...copy, [name, watermark]]));
    this.#damaged.set(id, { mark: 'older folder refused', undo: () => fill(present) });
  }

  isDamaged(id: number): boolean {
    return this.#damaged.has(id);
  }

  /** Changes a byte of the log that the replica knows to be durable. */
  damageLog(id: number, random: Random): void {
    const disk = this.universe.disk(replicaPath(id));
    const files = disk.contents();
    const known = [...decodeSegmentLengths(files.get(segmentLengthsFile) ?? null)];
    const held = known.filter(([sequence, bytes]) => (files.get(segmentFile(sequence))?.length ?? 0) >= bytes);
    if (held.length === 0) return;
    const [sequence, bytes] = random.pick(held);
    const at = random.integer(0, bytes - 1);
    this.say(`byte ${at} of segment ${sequence} of ${replicaPath(id)} is changed`);
    const whole = must(files.get(segmentFile(sequence)), 'a held segment');
    disk.put(segmentFile(sequence), [whole.map((byte, index) => (index === at ? byte ^ 0x55 : byte))]);
    this.#damaged.set(id, { mark: 'damage refused', undo: () => disk.put(segmentFile(sequence), [whole]) });
  }

  /** A replica has started: its log must be whole. */
  noteRunning(id: number): void {
    if (this.#damaged.has(id)) this.#evidence.violations.push(`${replicaPath(id)} started from a damaged log`);
  }

  /**
   * A replica has refused to start. Returns whether that was right; then its log is whole again, as after a restore
   * from a copy.
   */
  #isRightRefusal(path: string): boolean {
    const id = this.ids.find((one) => replicaPath(one) === path) ?? 0;
    const damage = this.#damaged.get(id);
    if (damage === undefined) return false;
    damage.undo();
    this.#damaged.delete(id);
    this.#evidence.marks.add(damage.mark);
    return true;
  }

  killReplica(id: number, options?: { readonly keepsPageCache: boolean }): void {
    const path = replicaPath(id);
    if (options?.keepsPageCache) this.universe.killActor(path, path);
    this.universe.killThread(path);
  }

  /** Starts a client on a thread of its own. */
  startClient(name: string, role: Role): void {
    const path = `${name}/actor`;
    this.clients.push(name);
    this.universe.startThread(path, [role]);
    this.#linkAll(path);
    this.#startActor(path, role.name, null);
  }

  setPartition(rules: readonly FaultRule[]): void {
    this.#partition = rules;
    this.#applyFaults();
  }

  setDisturbance(rules: readonly FaultRule[]): void {
    this.#disturbance = rules;
    this.#applyFaults();
  }

  #applyFaults(): void {
    this.universe.setFaults([...this.#partition, ...this.#disturbance]);
  }

  #startActor(path: string, role: string, args: unknown): void {
    const incarnation = (this.#incarnations.get(path) ?? 0) + 1;
    this.#incarnations.set(path, incarnation);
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
      if (message === stopMessage) this.#evidence.marks.add('sync failed');
      // A disk that cannot be read for a while is a fault of ours; a log that is damaged or lost is one of theirs.
      if (level !== 'error' || !/"the (log (is|of)|snapshot|folder)/.test(JSON.stringify(fields))) return;
      if (!this.#isRightRefusal(actor)) {
        this.#evidence.violations.push(`${actor} refused to start: ${JSON.stringify(fields)}`);
      }
    } else if (event.type === 'ended' && event.reason === 'stopped') {
      const id = this.ids.find((one) => replicaPath(one) === thread);
      if (id !== undefined) this.universe.schedule(0, () => this.onGivenUp(id));
    }
  }
}
