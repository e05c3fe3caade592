/**
 * One numbered database of the Redis stand-in: strings, lists, hashes and sets by key, in memory. A key with an expiry
 * time is removed when it is first accessed after that time.
 */
import { Failure } from './resp.ts';

export type Value = string | string[] | Map<string, string> | Set<string>;

interface Entry {
  value: Value;
  /** In milliseconds, as from Date.now. Null means that the key does not expire. */
  endMs: number | null;
  /** Increases with each change, for WATCH. */
  version: number;
}

const wrongType = 'WRONGTYPE Operation against a key holding the wrong kind of value';

export class Database {
  readonly #entries = new Map<string, Entry>();
  #version = 0;

  /** Increases with each change. */
  get changes(): number {
    return this.#version;
  }

  #find(key: string): Entry | undefined {
    const entry = this.#entries.get(key);
    if (entry?.endMs === undefined || entry.endMs === null || entry.endMs > Date.now()) return entry;
    this.#entries.delete(key);
    return undefined;
  }

  value(key: string): Value | undefined {
    return this.#find(key)?.value;
  }

  /** Returns a string value, or undefined if the key does not exist. Throws Failure if the value has another type. */
  text(key: string): string | undefined {
    const value = this.value(key);
    if (value !== undefined && typeof value !== 'string') throw new Failure(wrongType);
    return value;
  }

  list(key: string): string[] | undefined {
    const value = this.value(key);
    if (value !== undefined && !Array.isArray(value)) throw new Failure(wrongType);
    return value;
  }

  hash(key: string): Map<string, string> | undefined {
    const value = this.value(key);
    if (value !== undefined && !(value instanceof Map)) throw new Failure(wrongType);
    return value;
  }

  set(key: string): Set<string> | undefined {
    const value = this.value(key);
    if (value !== undefined && !(value instanceof Set)) throw new Failure(wrongType);
    return value;
  }

  /** Sets a value. Without `endMs`, the expiry time does not change. An empty collection deletes the key. */
  put(key: string, value: Value, endMs: number | null | undefined = this.#find(key)?.endMs ?? null): void {
    this.#version += 1;
    const isEmpty = typeof value !== 'string' && (Array.isArray(value) ? value.length : value.size) === 0;
    if (isEmpty) this.#entries.delete(key);
    else this.#entries.set(key, { value, endMs, version: this.#version });
  }

  delete(key: string): boolean {
    if (this.#find(key) === undefined) return false;
    this.#version += 1;
    return this.#entries.delete(key);
  }

  /**
   * Returns the remaining time in milliseconds. Returns null if the key does not expire, and undefined if it does not
   * exist.
   */
  leftMs(key: string): number | null | undefined {
    const entry = this.#find(key);
    return entry === undefined ? undefined : entry.endMs === null ? null : entry.endMs - Date.now();
  }

  /** Returns a number that changes with the value of a key. */
  version(key: string): number {
    return this.#find(key)?.version ?? 0;
  }

  keys(): readonly string[] {
    return [...this.#entries.keys()].filter((key) => this.#find(key) !== undefined);
  }

  clear(): void {
    this.#version += 1;
    this.#entries.clear();
  }
}
