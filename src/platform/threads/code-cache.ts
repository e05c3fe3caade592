/**
 * The V8 code cache of the bundles. It is stored next to them. It cannot be made by the build, because other
 * versions of Node.js could not read it. So the first start of an installation creates it. When the cluster is ready,
 * the threads write the code that they have compiled, which is the code that a start needs. The cache of the
 * simulation is written when the first simulated cluster stops.
 */
import { renameSync, writeFileSync } from 'node:fs';
import { cachedDataVersionTag } from 'node:v8';
import type { Script } from 'node:vm';
import { threadId } from 'node:worker_threads';
import { crc32 } from 'node:zlib';

/** The name of the BroadcastChannel that tells threads to write their code cache. */
const channelName = 'threemaster-code-cache';

/**
 * Returns the path of the cache for one text, one version of V8 and its flags. V8 itself would accept the cache of a
 * different text with the same length.
 */
export function codeCachePath(bundleFile: string, text: Uint8Array): string {
  return `${bundleFile}.${cachedDataVersionTag().toString(16)}-${crc32(text).toString(16)}.cache`;
}

/** Registers this thread. When `writeCodeCaches` is called, it calls `writeCache`. */
export function offerCodeCache(writeCache: () => void): void {
  const channel = new BroadcastChannel(channelName);
  channel.onmessage = () => {
    channel.close();
    writeCache();
  };
}

/** Tells all threads of this process that have found no cache to write one. */
export function writeCodeCaches(): void {
  const channel = new BroadcastChannel(channelName);
  channel.postMessage(null);
  channel.close();
}

let writeOfSimulation: (() => void) | null = null;

/** Keeps `writeCache` until `writeSimulationCache` is called. */
export function offerSimulationCache(writeCache: () => void): void {
  writeOfSimulation ??= writeCache;
}

/** Writes the cache of the simulation's bundle, if this thread has found none. */
export function writeSimulationCache(): void {
  writeOfSimulation?.();
  writeOfSimulation = null;
}

/** Writes the file atomically, because other threads and processes can write the same file at the same time. */
export function writeCodeCache(path: string, script: Script): void {
  const draft = `${path}.${process.pid}.${threadId}`;
  try {
    writeFileSync(draft, script.createCachedData());
    renameSync(draft, path);
  } catch {
    // If the installation is read-only, threads compile their code at each start.
  }
}
