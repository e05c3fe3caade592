/** The volumes of all simulated pods. Those on a disk outlive the crash of their node, as far as they were synced. */
import type { Random } from '../../base/random.ts';
import type { VolumeContent } from '../../kubernetes/ports/programs-port.ts';
import { projectFiles } from '../nodejs/simulated-process/files/projected-files.ts';
import { Volume } from '../nodejs/simulated-process/files/volume.ts';

export class PodVolumes {
  readonly #wallMs: () => number;
  /** By the uid of the pod, and by name. */
  readonly #ofPods = new Map<string, Map<string, Volume>>();
  /** Persistent volumes and host paths. */
  readonly #lasting = new Map<string, Volume>();
  /** Who has mounted each volume last, and so has its unsynced data. */
  readonly #users = new Map<Volume, { readonly node: string; readonly podUid: string; readonly isMemory: boolean }>();

  constructor(wallMs: () => number) {
    this.#wallMs = wallMs;
  }

  set(node: string, podUid: string, name: string, content: VolumeContent): void {
    const own = this.#ofPods.get(podUid) ?? new Map<string, Volume>();
    const key = content.type === 'persistent' ? content.handle : content.type === 'host' && `${node} ${content.path}`;
    const volume = (key === false ? own.get(name) : this.#lasting.get(key)) ?? new Volume(this.#wallMs);
    if (key !== false) this.#lasting.set(key, volume);
    this.#ofPods.set(podUid, own.set(name, volume));
    this.#users.set(volume, { node, podUid, isMemory: content.type === 'empty' && content.isMemory });
    if (content.type === 'files') projectFiles(volume.root, content.files, this.#wallMs());
  }

  get(podUid: string, name: string): Volume | undefined {
    return this.#ofPods.get(podUid)?.get(name);
  }

  /** Unmounts the volumes of a pod, which syncs them. */
  remove(podUid: string): void {
    for (const volume of this.#ofPods.get(podUid)?.values() ?? []) {
      if (this.#users.get(volume)?.podUid !== podUid) continue;
      this.#users.delete(volume);
      volume.flush();
    }
    this.#ofPods.delete(podUid);
  }

  /** Returns what each pod has lost. */
  shutDown(node: string, isOrderly: boolean, random: Random): readonly (readonly [podUid: string, loss: string])[] {
    return [...this.#users].flatMap(([volume, user]) => {
      if (user.node !== node) return [];
      if (user.isMemory) volume.root.children.clear();
      if (user.isMemory || isOrderly) volume.flush();
      return volume.losePower(random).map((loss) => [user.podUid, loss] as const);
    });
  }
}
