/**
 * Keeps the volumes of pods until it is known that real programs will use them. The volumes of a pod are set up before
 * its sandbox, but only the sandbox determines the runtime. A fake pod needs no files on disk.
 */
import type { VolumeContent } from '../../../kubernetes/protocol/runtime.ts';

export class DeferredVolumes {
  readonly #kept = new Map<string, Map<string, VolumeContent>>();
  readonly #made = new Set<string>();

  /** Returns true if the volume must be created now. Otherwise keeps it. */
  set(podUid: string, name: string, content: VolumeContent): boolean {
    if (this.#made.has(podUid)) return true;
    const kept = this.#kept.get(podUid) ?? new Map<string, VolumeContent>();
    this.#kept.set(podUid, kept.set(name, content));
    return false;
  }

  /** Returns the volumes of a pod with real programs, which must be created now. */
  take(podUid: string): readonly (readonly [string, VolumeContent])[] {
    const kept = [...(this.#kept.get(podUid) ?? [])];
    this.#kept.delete(podUid);
    this.#made.add(podUid);
    return kept;
  }

  forget(podUid: string): void {
    this.#kept.delete(podUid);
    this.#made.delete(podUid);
  }
}
