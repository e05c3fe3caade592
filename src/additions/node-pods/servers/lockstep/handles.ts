/**
 * The table of the open files, pipes and sockets (resources) of a real server that runs in lockstep; see
 * lockstep-process.ts. The server refers to each by a handle, and it stays open as long as one of the server's
 * processes has it.
 */
import { assert } from '../../../../base/assert.ts';
import type { Resource } from './calls.ts';

interface Entry {
  readonly handle: number;
  readonly resource: Resource;
  readonly pids: Set<number>;
  /** What the program was last told. */
  events: number | null;
}

/** As in lockstep.h. */
const handlesMax = 65_536;

export class Handles {
  readonly #byHandle = new Map<number, Entry>();
  readonly #byResource = new Map<Resource, Entry>();
  readonly #touched = new Set<Entry>();
  readonly #free: number[] = [];

  /** Returns the handle, from 1 on. */
  add(resource: Resource, pid: number): number {
    const handle = this.#free.pop() ?? this.#byHandle.size + 1;
    assert(handle < handlesMax, 'a program has fewer resources than the library has handles');
    const entry = { handle, resource, pids: new Set([pid]), events: null };
    this.#byHandle.set(handle, entry);
    this.#byResource.set(resource, entry);
    this.#touched.add(entry);
    return handle;
  }

  get(handle: number): Resource | undefined {
    return this.#byHandle.get(handle)?.resource;
  }

  /** In the order in which they were opened. */
  of(pid: number): readonly Resource[] {
    return [...this.#byHandle.values()].filter(({ pids }) => pids.has(pid)).map(({ resource }) => resource);
  }

  /** Notes that the events of a resource may have changed. */
  touch(resource: Resource): void {
    const entry = this.#byResource.get(resource);
    if (entry !== undefined) this.#touched.add(entry);
  }

  /** Returns pairs of a handle and its events, for those that have changed since the last call. */
  takeChanges(): readonly number[] {
    const changes: number[] = [];
    for (const entry of this.#touched) {
      const events = entry.resource.events();
      if (events !== entry.events) changes.push(entry.handle, (entry.events = events));
    }
    this.#touched.clear();
    return changes;
  }

  inherit(parent: number, child: number): void {
    for (const { pids } of this.#byHandle.values()) if (pids.has(parent)) pids.add(child);
  }

  release(handle: number, pid: number): void {
    const entry = this.#byHandle.get(handle);
    if (entry?.pids.delete(pid) && entry.pids.size === 0) this.#close(entry);
  }

  releaseAll(pid: number): void {
    for (const handle of this.#byHandle.keys()) this.release(handle, pid);
  }

  closeAll(): void {
    for (const entry of this.#byHandle.values()) this.#close(entry);
  }

  #close(entry: Entry): void {
    this.#byHandle.delete(entry.handle);
    this.#byResource.delete(entry.resource);
    this.#touched.delete(entry);
    this.#free.push(entry.handle);
    entry.resource.close();
  }
}
