/** kube-apiserver stops serving from its cache when etcd has had no leader for long. Models cacher.go startCaching. */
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
