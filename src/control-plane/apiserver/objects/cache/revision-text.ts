/** The resourceVersions that clients send. Each is a revision of the store. */

import { StatusError } from '../../../../kubernetes/api/status.ts';
import { badRequest } from '../../../../kubernetes/api/status-errors.ts';
import { type Flow, waitUntil } from '../../../../runtime/actor/flow.ts';
import type { ObjectEnvironment } from '../environment.ts';
import { futureRevisionWaitMs } from '../limits.ts';

/** Parses a resourceVersion; empty means 0. Throws StatusError BadRequest. */
export function parseResourceVersion(text: string): number {
  if (text === '') return 0;
  if (!/^\d{1,19}$/.test(text)) {
    const detail = `strconv.ParseUint: parsing ${JSON.stringify(text)}: invalid syntax`;
    throw badRequest(`invalid resource version: resourceVersion: Invalid value: ${JSON.stringify(text)}: ${detail}`);
  }
  return Number(text);
}

/**
 * Waits until the cache has reached a revision. A client may know a newer revision from another API server. Throws
 * StatusError Timeout if the wait takes too long.
 */
export function* awaitRevision(environment: ObjectEnvironment, revision: number): Flow<void> {
  const { cache } = environment;
  if (yield* waitUntil(() => cache.isSynced && cache.revision >= revision, futureRevisionWaitMs)) return;
  const message = `Too large resource version: ${revision}, current: ${cache.revision}`;
  throw new StatusError(504, 'Timeout', `Timeout: ${message}`, {
    causes: [{ reason: 'ResourceVersionTooLarge', message: 'Too large resource version' }],
    retryAfterSeconds: 1,
  });
}
