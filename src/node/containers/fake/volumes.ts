/**
 * Keeps the contents of the volumes of fake pods in memory, as their kubelet has set them. The runtime `simulated` uses
 * it, so that commands in its built-in shell can read these files.
 */
import { equalBytes, ownBytes } from '../../../base/bytes.ts';
import type { VolumeContent } from '../../../kubernetes/protocol/runtime.ts';

type Files = Extract<VolumeContent, { type: 'files' }>['files'];

export class SimulatedVolumes {
  readonly #pods = new Map<string, Map<string, VolumeContent>>();
  /** The files of the last volume with any. Most pods of a node have the same certificate and namespace. */
  #lastFiles: Files = [];

  /** Creates a volume or changes its content. */
  set(podUid: string, name: string, given: VolumeContent): void {
    const volumes = this.#pods.get(podUid) ?? new Map<string, VolumeContent>();
    const content = kept(given, this.#lastFiles);
    if (content.type === 'files' && content.files.length > 0) this.#lastFiles = content.files;
    this.#pods.set(podUid, volumes.set(name, content));
  }

  remove(podUid: string): void {
    this.#pods.delete(podUid);
  }

  content(podUid: string, name: string): VolumeContent | undefined {
    return this.#pods.get(podUid)?.get(name);
  }
}

/** Copies the bytes out of the message, which is only valid during this step, unless `similar` has the same file. */
function kept(content: VolumeContent, similar: Files): VolumeContent {
  if (content.type !== 'files') return content;
  const files = content.files.map(({ path, bytes, mode }, index) => {
    const other = similar[index];
    const isSame = other?.path === path && other.mode === mode && equalBytes(other.bytes, bytes);
    return isSame ? other : { path, bytes: ownBytes(bytes), mode };
  });
  return { type: 'files', files };
}
