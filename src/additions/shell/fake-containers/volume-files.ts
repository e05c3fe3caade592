/**
 * The in-memory files in the volumes of one node's fake pods, for `kubectl exec`. A volume's files are created when a
 * session first needs them. Persistent volumes and hostPath volumes outlive their pod, until the runtime restarts.
 */
import type { VolumeContent } from '../../../kubernetes/protocol/runtime.ts';
import type { FakeNode } from '../../../node/containers/fake/fake-shell.ts';
import { nodeMemoryBytesMax } from '../interpreter/limits.ts';
import { addFolder, type MemoryFolder, MemoryStore, memoryFolder } from '../interpreter/memory-tree.ts';
import { partsOf } from '../interpreter/paths.ts';

type Files = Extract<VolumeContent, { type: 'files' }>['files'];

interface Volume {
  readonly type: VolumeContent['type'];
  readonly root: MemoryFolder;
}

const boundless = { bytesMax: Number.POSITIVE_INFINITY, filesMax: Number.POSITIVE_INFINITY };

export class VolumeFiles {
  /** Counts the memory of all files on this node. */
  readonly store = new MemoryStore(null, { ...boundless, bytesMax: nodeMemoryBytesMax });
  readonly content: FakeNode['volume'];
  readonly #pods = new Map<string, Map<string, Volume>>();
  /** The root folders of persistent and hostPath volumes, by keys such as `claim HANDLE` and `node /var/data`. */
  readonly #lasting = new Map<string, MemoryFolder>();

  constructor(content: FakeNode['volume']) {
    this.content = content;
  }

  /** Must be called when the content of a volume has changed. */
  update(podUid: string, name: string, nowMs: number): void {
    const known = this.#pods.get(podUid)?.get(name);
    if (known === undefined) return;
    const content = this.content(podUid, name);
    if (known.type !== content?.type) {
      release(known);
      this.#pods.get(podUid)?.delete(name);
    } else if (content.type === 'files') fill(known.root, content.files, nowMs);
  }

  remove(podUid: string): void {
    for (const volume of this.#pods.get(podUid)?.values() ?? []) release(volume);
    this.#pods.delete(podUid);
  }

  /** Returns the files of a volume, or undefined if it does not exist. */
  root(podUid: string, name: string, nowMs: number): MemoryFolder | undefined {
    const content = this.content(podUid, name);
    if (content === undefined) return undefined;
    const volumes = this.#pods.get(podUid) ?? new Map<string, Volume>();
    const volume = volumes.get(name) ?? { type: content.type, root: this.#rootOf(content, nowMs) };
    this.#pods.set(podUid, volumes.set(name, volume));
    return volume.root;
  }

  #rootOf(content: VolumeContent, nowMs: number): MemoryFolder {
    switch (content.type) {
      case 'files': {
        // The store has no limit, because the bytes are in memory already as the content of the volume.
        const root = memoryFolder(new MemoryStore(null, boundless), nowMs);
        fill(root, content.files, nowMs);
        return root;
      }
      case 'empty': {
        const { sizeLimitBytes } = content;
        const store = new MemoryStore(this.store, sizeLimitBytes > 0 ? { bytesMax: sizeLimitBytes } : {});
        return memoryFolder(store, nowMs, 0o777);
      }
      case 'persistent':
        return this.#lastingRoot(`claim ${content.handle}`, nowMs);
      case 'host':
        return this.#lastingRoot(`node ${content.path}`, nowMs);
    }
  }

  #lastingRoot(key: string, nowMs: number): MemoryFolder {
    const root = this.#lasting.get(key) ?? memoryFolder(new MemoryStore(this.store), nowMs, 0o777);
    this.#lasting.set(key, root);
    return root;
  }
}

function release({ type, root }: Volume): void {
  if (type === 'empty') root.store.release();
}

/**
 * Replaces all files of a folder. They share their bytes with the content of the volume, because they are read-only.
 */
function fill(root: MemoryFolder, files: Files, nowMs: number): void {
  root.children.clear();
  root.modifiedAtMs = nowMs;
  for (const { path, bytes, mode } of files) {
    const parts = partsOf(path);
    const name = parts.at(-1);
    let folder = root;
    for (const part of parts.slice(0, -1)) {
      const known = folder.children.get(part);
      const inner = known?.type === 'folder' ? known : addFolder(folder, part, nowMs);
      if (inner === undefined) return;
      folder = inner;
    }
    const { store } = root;
    if (name !== undefined)
      folder.children.set(name, { type: 'file', store, bytes, size: bytes.length, mode, modifiedAtMs: nowMs });
  }
}
