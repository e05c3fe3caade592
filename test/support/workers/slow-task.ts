/** A Piscina thread whose work takes as long as the task says. */
import { setTimeout as delay } from 'node:timers/promises';

export function take(ms: number): Promise<number> {
  return delay(ms, ms);
}
