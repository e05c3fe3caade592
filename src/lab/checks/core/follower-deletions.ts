/**
 * The reasons for which controllers may delete objects that are derived from pods, Services and ServiceAccounts, such
 * as Endpoints and token Secrets. They are part of the table in `deletion-reasons.ts`, with which the lab checks each
 * deletion in a simulated cluster.
 */
import { parseTimestamp } from '../../../base/time.ts';
import {
  annotationsOf,
  controllerOf,
  type KubeObject,
  labelsOf,
  nameOf,
  namespaceOf,
  uidOf,
} from '../../../kubernetes/api/object-meta.ts';
import type { PersistentVolume } from '../../../kubernetes/kinds/persistentvolume/types.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { Service } from '../../../kubernetes/kinds/service/types.ts';
import type { VolumeAttachment } from '../../../kubernetes/kinds/volumeattachment/strategy.ts';
import type { Skipped } from './claim.ts';
import { isActive } from './cluster-state.ts';
import { type DeletionRule, rule, wrongClock } from './deletion-rule.ts';
import type { Lifetime } from './lifetime.ts';

/** A signing request is kept for at least this time. */
const requestKeptMs = 3_600_000;

export const followerReasons: readonly DeletionRule[] = [
  rule('endpoint-controller', 'Endpoints', 'its Service exists', hasLostService),
  rule('endpointslice-controller', 'EndpointSlice', 'another controller manages it', isManagedBy('endpointslice')),
  rule(
    'endpointslicemirroring-controller',
    'EndpointSlice',
    'another controller manages it',
    isManagedBy('endpointslicemirroring'),
  ),
  rule('serviceaccount-token-controller', 'Secret', 'it is not a token of a deleted ServiceAccount', hasLostAccount),
  rule('attachdetach-controller', 'VolumeAttachment', 'a pod on its node has always used it', wasUnused),
  rule('resourceclaim-controller', 'ResourceClaim', 'its pod is still running', hasLostPod),
  rule(
    'resourceclaim-controller',
    'Pod',
    'it has no device',
    ({ object }: Lifetime<Pod>) => object.spec.resourceClaims !== undefined,
  ),
  rule(
    'certificatesigningrequest-cleaner-controller',
    'CertificateSigningRequest',
    'it is less than an hour old',
    isOldRequest,
  ),
];

function hasLostService(lifetime: Lifetime): boolean {
  return lifetime
    .statesOf<Service>(`services/${namespaceOf(lifetime.object)}/${nameOf(lifetime.object)}`)
    .includes(null);
}

/** A controller may repack its own slices at any time. */
function isManagedBy(controller: string): (lifetime: Lifetime) => boolean {
  return ({ object }) =>
    labelsOf(object)['endpointslice.kubernetes.io/managed-by'] === `${controller}-controller.k8s.io`;
}

function hasLostAccount(lifetime: Lifetime): boolean {
  const { 'kubernetes.io/service-account.name': name, 'kubernetes.io/service-account.uid': uid } = annotationsOf(
    lifetime.object,
  );
  const accounts = lifetime.statesOf(`serviceaccounts/${namespaceOf(lifetime.object)}/${name}`);
  return (
    name !== undefined && accounts.some((account) => account === null || (uid ?? uidOf(account)) !== uidOf(account))
  );
}

/** Whether, at some time, no running pod on the node had the claim of the volume. */
function wasUnused(lifetime: Lifetime<KubeObject & VolumeAttachment>): boolean {
  const { nodeName, source } = lifetime.object.spec;
  const volumes = lifetime.statesOf<PersistentVolume>(`persistentvolumes/${source.persistentVolumeName}`);
  const { namespace, name } = volumes.at(-1)?.spec?.claimRef ?? {};
  const uses = (pod: Pod): boolean =>
    pod.spec.nodeName === nodeName &&
    isActive(pod) &&
    (pod.spec.volumes ?? []).some(
      (volume) => (volume.persistentVolumeClaim?.claimName ?? `${nameOf(pod)}-${volume.name}`) === name,
    );
  return name === undefined || lifetime.counts(uses, `/registry/pods/${namespace}/`).includes(0);
}

function hasLostPod(lifetime: Lifetime): boolean {
  const owner = controllerOf(lifetime.object);
  const pods = owner?.kind === 'Pod' ? lifetime.owner<Pod>(owner) : [];
  return pods.some((pod) => pod === null || !isActive(pod));
}

function isOldRequest({ object, wallMs }: Lifetime): boolean | Skipped {
  const createdMs = parseTimestamp(object.metadata.creationTimestamp ?? '') ?? 0;
  return wallMs === null ? wrongClock : wallMs >= createdMs + requestKeptMs;
}
