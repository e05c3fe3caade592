/** Memory that the containers of one pod share by key, like System V shared memory. Other pods cannot access it. */

import { sharedMemoryBytesMax } from './limits.ts';

export class SharedMemory {
  readonly #pods = new Map<string, Map<string, SharedArrayBuffer>>();

  /**
   * Returns the pod's memory with this key, which is created at the first call. Returns null if it exists with another
   * size, or if the limit is reached.
   */
  get(podUid: string, key: string, bytes: number): SharedArrayBuffer | null {
    const pod = this.#pods.get(podUid) ?? new Map<string, SharedArrayBuffer>();
    this.#pods.set(podUid, pod);
    const known = pod.get(key);
    if (known !== undefined) return known.byteLength === bytes ? known : null;
    const used = [...pod.values()].reduce((sum, { byteLength }) => sum + byteLength, 0);
    if (!Number.isSafeInteger(bytes) || bytes <= 0 || used + bytes > sharedMemoryBytesMax) return null;
    const made = new SharedArrayBuffer(bytes);
    pod.set(key, made);
    return made;
  }

  forget(podUid: string): void {
    this.#pods.delete(podUid);
  }
}
