/** Measures how long this process waits for a CPU. */
import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { performance } from '../../waiting/real-timers.ts';
import { system } from './system.ts';

/** How long each thread has been runnable without running, in milliseconds, by thread id. */
type RunDelays = ReadonlyMap<string, number>;

const threadsFolder = '/proc/self/task';

export class StarvationMeter {
  #delays: RunDelays | null = null;
  #readAtMs = performance.now();
  #starvedMs = 0;

  /** Returns the total so far. Between two calls, it grows by the time of the thread that has waited longest. */
  read(): number {
    const nowMs = performance.now();
    const delays = runDelays();
    this.#starvedMs +=
      delays.size === 0 ? (nowMs - this.#readAtMs) * waitingShare() : longestWaitMs(this.#delays ?? delays, delays);
    this.#delays = delays;
    this.#readAtMs = nowMs;
    return this.#starvedMs;
  }
}

function longestWaitMs(before: RunDelays, now: RunDelays): number {
  return Math.max(0, ...[...now].map(([thread, delayMs]) => delayMs - (before.get(thread) ?? 0)));
}

/** Returns no threads unless the kernel has the scheduler statistics of Linux. */
function runDelays(): RunDelays {
  const threads = system.hasProc ? unlessMissing(() => readdirSync(threadsFolder)) : null;
  const delays = new Map<string, number>();
  for (const thread of threads ?? []) {
    const statistics = unlessMissing(() => readFileSync(`${threadsFolder}/${thread}/schedstat`, 'utf8'));
    const [, delayNs] = statistics?.split(' ') ?? [];
    if (delayNs !== undefined) delays.set(thread, Number(delayNs) / 1e6);
  }
  return delays;
}

/** A thread can end at any moment, and a sandbox can hide its files. */
function unlessMissing<Content>(read: () => Content): Content | null {
  try {
    return read();
  } catch {
    return null;
  }
}

/** Estimates from the load average which share of its time a runnable thread waits. Windows reports no load. */
function waitingShare(): number {
  const [load = 0] = loadavg();
  return Math.max(0, 1 - availableParallelism() / load);
}
