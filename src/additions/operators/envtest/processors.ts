/**
 * Samples the CPU load, so that the background work of an envtest cluster process (its warm-up, and the launch of a
 * spare process) runs only when it does not slow down a test.
 */
import { cpus } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { isQuiet } from '../../../cli/standby/core/rules.ts';

/** Resolves with true when a processor is free, or with false when `signal` is aborted. */
export async function untilProcessorIsFree(signal: AbortSignal): Promise<boolean> {
  while (!signal.aborted) {
    const { idleProcessors } = await sampleLoad(50, signal);
    if (!signal.aborted && idleProcessors >= 0.75) return true;
  }
  return false;
}

/**
 * Resolves when another process can start beside this one: this one has little work, or the machine has two free
 * processors. Also resolves when `signal` is aborted.
 */
export async function untilRoomForProcess(signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const { idleProcessors, isOwnQuiet } = await sampleLoad(300, signal);
    if (isOwnQuiet || idleProcessors >= 1.75) return;
  }
}

async function sampleLoad(
  forMs: number,
  signal: AbortSignal,
): Promise<{ idleProcessors: number; isOwnQuiet: boolean }> {
  const idleMs = (): number => cpus().reduce((sum, { times }) => sum + times.idle, 0);
  const idleBeforeMs = idleMs();
  const usedBefore = process.cpuUsage();
  const beganMs = performance.now();
  await delay(forMs, undefined, { signal }).catch(() => {});
  const elapsedMs = performance.now() - beganMs;
  const { user, system } = process.cpuUsage(usedBefore);
  return {
    idleProcessors: (idleMs() - idleBeforeMs) / elapsedMs,
    isOwnQuiet: isQuiet((user + system) / 1_000, elapsedMs),
  };
}
