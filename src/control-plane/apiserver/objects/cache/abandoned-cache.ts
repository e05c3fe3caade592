/**
 * Returns whether the store has had no leader for so long that reads must no longer be served from the watch cache.
 * kube-apiserver reinitializes its cache in this case; see cacher.go startCaching.
 */
import { hasShortcut } from '../../../../base/shortcuts.ts';
import { tooManyRequests } from '../../../../kubernetes/api/status-errors.ts';
import type { ObjectEnvironment } from '../environment.ts';
import { leaderlessCacheMs } from '../limits.ts';

export function isCacheAbandoned({ settings, contact, stamp }: ObjectEnvironment): boolean {
  return !hasShortcut(settings, 'lastingCache') && contact.refusedForMs(stamp.monotonicMs) >= leaderlessCacheMs;
}

/** Throws StatusError TooManyRequests while the cache is abandoned. */
export function requireCache(environment: ObjectEnvironment): void {
  if (isCacheAbandoned(environment)) throw tooManyRequests('storage is (re)initializing', 1);
}
