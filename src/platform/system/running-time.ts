/**
 * A timeout that does not count the time in which the process waits for a CPU, so that it does not expire only because
 * the machine is busy.
 */
import { clearInterval, performance, setInterval } from '../../waiting/real-timers.ts';
import { StarvationMeter } from './starvation-meter.ts';

const checksPerLimit = 20;

/** Calls `expire` after a time that excludes waits for a CPU, until the returned function is called. */
export function afterRunning(durationMs: number, expire: () => void): () => void {
  const starvation = new StarvationMeter();
  const beganMs = performance.now();
  const timer = setInterval(() => {
    if (performance.now() - beganMs - starvation.read() >= durationMs) expire();
  }, durationMs / checksPerLimit);
  return () => clearInterval(timer);
}
