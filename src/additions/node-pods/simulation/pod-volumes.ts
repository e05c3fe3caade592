/**
 * The volumes of all pods in a simulation. A volume on a disk survives a crash of its node, but keeps only the data
 * that was synced.
 */
import { Random } from '../../../base/random.ts';
import type { VolumeContent } from '../../../kubernetes/ports/programs-port.ts';
import { isWithin } from '../../../runtime/actor/address.ts';
import { volumesOf } from '../../../runtime/host/faults/faulty-disk.ts';
import { drawSurvivors, type Loss } from '../../../runtime/sim/disk/power-failure.ts';
import {
  type CallsInProgress,
  type DiskCondition,
  type MachineAccess,
  SystemCalls,
} from '../../../runtime/sim/disk/system-calls.ts';
import { Volume } from '../../../runtime/sim/disk/volume.ts';
import type { Universe } from '../../../runtime/sim/universe.ts';
import { ownDevices } from '../simulated-nodejs/files/container-files.ts';
import { projectFiles } from '../simulated-nodejs/files/projected-files.ts';

/** A node, and the time on its clock. */
export type Machine = Pick<MachineAccess, 'machine' | 'wallMs'>;

interface Mount {
  readonly volume: Volume;
  readonly node: string;
  readonly isClaim: boolean;
  readonly isReadOnly: boolean;
}

export class PodVolumes {
  readonly #universe: Universe;
  /** By the uid of the pod, and by name. */
  readonly #mounts = new Map<string, Map<string, Mount>>();
  /** Persistent volumes and host paths. */
  readonly #lasting = new Map<string, Volume>();
  readonly #inProgress: CallsInProgress = new WeakMap();
  readonly #onExt4 = new WeakSet<Volume>();
  #lastDevice = ownDevices;

  constructor(universe: Universe) {
    this.#universe = universe;
  }

  set({ machine: node, wallMs }: Machine, podUid: string, name: string, content: VolumeContent): void {
    const own = this.#mounts.get(podUid) ?? new Map<string, Mount>();
    const key = content.type === 'persistent' ? content.handle : content.type === 'host' && `${node} ${content.path}`;
    const known = key === false ? own.get(name)?.volume : this.#lasting.get(key);
    const volume = known ?? this.#create(content.type === 'empty' && content.isMemory, wallMs());
    if (key !== false) this.#lasting.set(key, volume);
    const isClaim = content.type === 'persistent';
    const isReadOnly = isClaim ? content.isReadOnly : content.type === 'files';
    this.#mounts.set(podUid, own.set(name, { volume, node, isClaim, isReadOnly }));
    if (content.type === 'files') projectFiles(volume.root, content.files, wallMs());
  }

  get(podUid: string, name: string): Pick<Mount, 'volume' | 'isReadOnly'> | undefined {
    return this.#mounts.get(podUid)?.get(name);
  }

  /** Makes the volumes of a pod keep to the rules of ext4. Real servers rely on those, and nobody can correct them. */
  useExt4(podUid: string): void {
    for (const { volume } of this.#mounts.get(podUid)?.values() ?? []) this.#onExt4.add(volume);
  }

  /** Returns the system calls for one container of a pod. */
  callsOf(access: Omit<MachineAccess, 'random' | 'inProgress' | 'condition' | 'schedule'>): SystemCalls {
    const universe = this.#universe;
    return new SystemCalls({
      random: new Random(universe.random.uint32(), 'disk'),
      inProgress: this.#inProgress,
      condition: () => this.#conditionOf(access.machine, access.owner),
      schedule: (delayMs, run) => universe.schedule(delayMs, run),
      ...access,
    });
  }

  /** A node unmounts a claim with its last pod, which syncs it. A host path stays mounted, and so stays unsynced. */
  remove(podUid: string): void {
    const removed = [...(this.#mounts.get(podUid)?.values() ?? [])];
    this.#mounts.delete(podUid);
    for (const { volume, node, isClaim } of removed)
      if (isClaim && !this.#mountsOn(node).includes(volume)) volume.flush(node);
  }

  /** Returns what the pods have lost. Their processes must have ended. */
  shutDown(node: string, isOrderly: boolean): readonly Loss[] {
    return [...new Set([...this.#mountsOn(node), ...this.#lasting.values()])].flatMap((volume) => {
      if (volume.medium === 'memory') volume.root.children.clear();
      if (volume.medium === 'memory' || isOrderly) volume.flush(node);
      return volume.losePower(node, (unsynced) =>
        drawSurvivors(unsynced, this.#universe.random, this.#onExt4.has(volume)),
      );
    });
  }

  #create(isMemory: boolean, createdAtMs: number): Volume {
    this.#lastDevice += 1;
    const nowMs = (): number => this.#universe.nowMs;
    return new Volume({ device: this.#lastDevice, medium: isMemory ? 'memory' : 'disk', nowMs, createdAtMs });
  }

  #mountsOn(node: string): readonly Volume[] {
    const all = [...this.#mounts.values()].flatMap((own) => [...own.values()]);
    return all.filter((mount) => mount.node === node).map(({ volume }) => volume);
  }

  /** Returns the faults of the volumes of a pod. */
  #conditionOf(node: string, podUid: string): DiskCondition {
    const path = volumesOf(node, podUid);
    const faults = this.#universe.hostFaults.disks.filter(({ of }) => isWithin(path, of));
    return {
      slowerByMs: faults.reduce((total, { slowerByMs }) => total + slowerByMs, 0),
      isFull: faults.some(({ isFull }) => isFull),
      failure: 1 - faults.reduce((success, { failure }) => success * (1 - failure), 1),
    };
  }
}
