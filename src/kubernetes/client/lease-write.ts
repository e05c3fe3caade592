/**
 * Writes a Lease that has only one writer, such as a node's heartbeat. It replaces its content, or creates the Lease if
 * it is missing.
 */
import type { Flow } from '../../runtime/actor/flow.ts';
import type { GroupVersionResource } from '../api/group-version.ts';
import type { Lease } from '../kinds/lease/strategy.ts';
import type { Fence } from '../protocol/apiserver.ts';
import type { ApiOutcome, ApiServerClient, CallLimits } from './api-client.ts';

export const leases: GroupVersionResource = { group: 'coordination.k8s.io', version: 'v1', resource: 'leases' };

/** Sends a patch first, because an update would need the current resourceVersion. */
export function* writeLease(
  api: ApiServerClient,
  lease: Lease,
  limits: CallLimits,
  fence: Fence | null = null,
): Flow<ApiOutcome> {
  const { name = '', namespace = '' } = lease.metadata;
  const target = { resource: leases, namespace, name, fence };
  const patched = yield* api.call({ verb: 'patch', patch: 'merge', body: lease, ...target }, limits);
  if (patched.type !== 'refused' || patched.status.code !== 404) return patched;
  return yield* api.call({ verb: 'create', resource: leases, namespace, fence, body: lease }, limits);
}
