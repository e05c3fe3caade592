/**
 * Records which extension API servers have not replied for a while. Controllers have few workers, which must not wait
 * for a server that hangs. So the requests of controllers fail at once until the server responds to any client, or
 * until the time limit of the unanswered request has passed.
 */
import type { MonotonicMs } from '../../../../base/brand.ts';
import { extensionPatienceMs, extensionTimeoutMs } from './limits.ts';

export class CircuitBreaker {
  /** The time of the first request after which the server has not replied. By origin. */
  readonly #sinceMs = new Map<string, MonotonicMs>();

  asked(origin: string, nowMs: MonotonicMs): void {
    const sinceMs = this.#sinceMs.get(origin);
    if (sinceMs === undefined || nowMs - sinceMs > extensionTimeoutMs) this.#sinceMs.set(origin, nowMs);
  }

  /** The client has left without a response. If that was early, it does not show that the server hangs. */
  left(origin: string, nowMs: MonotonicMs): void {
    if (!this.isSilent(origin, nowMs)) this.#sinceMs.delete(origin);
  }

  heard(origin: string): void {
    this.#sinceMs.delete(origin);
  }

  isSilent(origin: string, nowMs: MonotonicMs): boolean {
    const silentMs = nowMs - (this.#sinceMs.get(origin) ?? nowMs);
    return silentMs > extensionPatienceMs && silentMs <= extensionTimeoutMs;
  }
}
