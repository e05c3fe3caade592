/**
 * Writes the Lease object that shows users and tools who leads. The key in the store decides who leads, and the Lease
 * is only a copy of this information. So if a write fails, the next renewal repeats it, and no other part depends on
 * it.
 */

import type { WallMs } from '../../base/brand.ts';
import { timestampMicros } from '../../base/time.ts';
import { type Flow, sleep } from '../../runtime/actor/flow.ts';
import type { ApiServerClient } from '../client/api-client.ts';
import { leases, writeLease } from '../client/lease-write.ts';
import type { Lease } from '../kinds/lease/strategy.ts';
import type { Fence } from '../protocol/apiserver.ts';

export interface MirroredLeadership {
  /** The name of the Lease in kube-system. */
  readonly name: string;
  readonly holder: string;
  readonly leaseSeconds: number;
  readonly acquiredWallMs: WallMs;
  readonly fence: Fence;
}

/**
 * The minimum duration of the Lease. No part of the cluster waits until this Lease expires. So it is renewed as rarely
 * as in Kubernetes, even if leaders are replaced faster.
 */
const leaseSecondsMin = 15;
/** A write that failed is tried again after this time. */
const retryMs = 1_000;

const namespace = 'kube-system';

/** Renews the Lease twice within its duration while the flow runs. Cancel the flow when the leadership is lost. */
export function* mirrorLeadership(
  leadership: MirroredLeadership,
  api: ApiServerClient,
  wallMs: () => WallMs,
): Flow<void> {
  const leaseSeconds = Math.max(leadership.leaseSeconds, leaseSecondsMin);
  let transitions: number | null = null;
  for (;;) {
    transitions ??= yield* readTransitions(leadership, api, retryMs);
    const lease = transitions === null ? null : leaseOf({ ...leadership, leaseSeconds }, transitions, wallMs());
    const isWritten =
      lease !== null && (yield* writeLease(api, lease, { silenceMs: retryMs }, leadership.fence)).type === 'done';
    yield* sleep(isWritten ? (leaseSeconds * 1000) / 2 : retryMs);
  }
}

/** Returns the number of leadership changes, including the current one; null if no server responds. */
function* readTransitions(
  { name, holder }: MirroredLeadership,
  api: ApiServerClient,
  silenceMs: number,
): Flow<number | null> {
  const reply = yield* api.call({ verb: 'get', resource: leases, namespace, name }, { silenceMs });
  if (reply.type === 'refused' && reply.status.code === 404) return 0;
  if (reply.type !== 'done') return null;
  const { spec } = reply.object as Lease;
  return (spec?.leaseTransitions ?? 0) + (spec?.holderIdentity === holder ? 0 : 1);
}

function leaseOf(leadership: MirroredLeadership, leaseTransitions: number, wallMs: WallMs): Lease {
  return {
    apiVersion: 'coordination.k8s.io/v1',
    kind: 'Lease',
    metadata: { name: leadership.name, namespace },
    spec: {
      holderIdentity: leadership.holder,
      leaseDurationSeconds: leadership.leaseSeconds,
      acquireTime: timestampMicros(leadership.acquiredWallMs),
      renewTime: timestampMicros(wallMs),
      leaseTransitions,
    },
  };
}
