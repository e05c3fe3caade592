/**
 * A clock for simulated code that advances when it is read in a tight loop. Virtual time stands still while code runs,
 * so a loop that waits for the clock would otherwise never end.
 */
import type { ClockReading } from '../../../runtime/actor/input.ts';

/** This many readings at one virtual instant take no time, so that ordinary code sees exact times. */
const freeReadings = 1_000;
const readingMs = 0.001;

/** Returns a function that reads a clock, and calls `spend` with the time that many readings in a row take. */
export function busyClock(read: () => ClockReading, spend: (durationMs: number) => void): () => ClockReading {
  let lastMs = Number.NaN;
  let readings = 0;
  return () => {
    let now = read();
    readings = now.monotonicMs === lastMs ? readings + 1 : 0;
    if (readings > freeReadings) {
      spend(readingMs);
      now = read();
    }
    lastMs = now.monotonicMs;
    return now;
  };
}
