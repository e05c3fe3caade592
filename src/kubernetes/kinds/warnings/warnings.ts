/**
 * Warnings about objects that an API server accepts, for example about deprecated fields or probable mistakes. They are
 * sent as Warning headers, which kubectl prints.
 * Models the WarningsOnCreate and WarningsOnUpdate of kubernetes pkg/registry.
 */

import type { GroupKind } from '../../api/group-version.ts';
import { equalSemantic } from '../../api/json/json.ts';
import { checkLabel } from '../../api/names.ts';
import { type AnyObject, annotationsOf, type KubeObject, nameOf } from '../../api/object-meta.ts';
import type { CronJob } from '../cronjob/types.ts';
import { definitionWarnings } from '../customresourcedefinition/warnings.ts';
import { defaultFeatures, type Features } from '../features/features.ts';
import { ingressClassAnnotation } from '../ingress/types.ts';
import type { Job, JobSpec } from '../job/types.ts';
import type { Node } from '../node/strategy.ts';
import type { PersistentVolume } from '../persistentvolume/types.ts';
import type { Pod, PodTemplateOwnerSpec, PodTemplateSpec } from '../pod/types.ts';
import type { ResourceQuota } from '../resourcequota/types.ts';
import type { RuntimeClass } from '../runtimeclass/strategy.ts';
import type { StatefulSet } from '../statefulset/strategy.ts';
import { networkWarnings } from './addresses.ts';
import { claimWarnings } from './claims.ts';
import { labelWarnings } from './node-labels.ts';
import { podWarnings, termWarnings } from './pods.ts';
import { quotaWarnings } from './quotas.ts';
import { endpointSliceWarnings, endpointsWarnings, networkPolicyWarnings, serviceWarnings } from './services.ts';
import { sourceWarnings } from './volumes.ts';

/** `old` is null for a new object. Both objects have their defaults. */
type Warn<T extends KubeObject> = (object: T, old: T | null, features: Features) => readonly string[];

interface TemplateOwner extends KubeObject {
  readonly spec: PodTemplateOwnerSpec;
}

const storageClassAnnotation = 'volume.beta.kubernetes.io/storage-class';
const mountOptionsAnnotation = 'volume.beta.kubernetes.io/mount-options';
const hostnames = 'this is used in Pod names and hostnames';
const indexesMax = 100_000;
const parallelismMax = 10_000;

const warners: ReadonlyMap<string, Warn<AnyObject>> = new Map([
  entry<Pod>('/Pod', (pod, old) =>
    old === null ? [...nameWarnings(pod, "this is used in the Pod's hostname"), ...podWarnings(pod, '')] : [],
  ),
  entry<KubeObject & { readonly template?: PodTemplateSpec }>('/PodTemplate', (made, old) =>
    made.template === undefined || !isChanged(made, old) ? [] : podWarnings(made.template, 'template'),
  ),
  entry<TemplateOwner>('/ReplicationController', ownerWarnings),
  entry<TemplateOwner>('apps/ReplicaSet', ownerWarnings),
  entry<TemplateOwner>('apps/Deployment', ownerWarnings),
  entry<TemplateOwner>('apps/DaemonSet', (set, old) =>
    equalSemantic(set.spec.template, old?.spec.template) ? [] : podWarnings(set.spec.template, 'spec.template'),
  ),
  entry<StatefulSet>('apps/StatefulSet', statefulSetWarnings),
  entry<Job>('batch/Job', (job, old) => [
    ...(old === null ? nameWarnings(job, hostnames) : []),
    ...(isChanged(job, old) ? jobWarnings(job.spec, 'spec') : []),
  ]),
  entry<CronJob>('batch/CronJob', cronJobWarnings),
  entry<KubeObject & { readonly spec?: object }>('/PersistentVolumeClaim', (claim) => [
    ...annotationWarning(
      claim,
      storageClassAnnotation,
      'deprecated since v1.8; use "storageClassName" attribute instead',
    ),
    ...claimWarnings(claim.spec, 'spec'),
  ]),
  entry<PersistentVolume>('/PersistentVolume', volumeWarnings),
  entry('apiextensions.k8s.io/CustomResourceDefinition', definitionWarnings),
  entry('/Service', serviceWarnings),
  entry('/Endpoints', endpointsWarnings),
  entry('discovery.k8s.io/EndpointSlice', endpointSliceWarnings),
  entry('networking.k8s.io/NetworkPolicy', networkPolicyWarnings),
  entry<KubeObject & { readonly spec?: { readonly ingressClassName?: string } }>(
    'networking.k8s.io/Ingress',
    (ingress, old) =>
      old === null &&
      annotationsOf(ingress)[ingressClassAnnotation] !== undefined &&
      ingress.spec?.ingressClassName === undefined
        ? [`annotation "${ingressClassAnnotation}" is deprecated, please use 'spec.ingressClassName' instead`]
        : [],
  ),
  entry<Node>('/Node', ({ spec }) => [
    ...('configSource' in spec ? ['spec.configSource: the feature is removed'] : []),
    ...(spec.externalID === undefined
      ? []
      : ['spec.externalID: this field is deprecated, and is unused by Kubernetes']),
    ...(spec.podCIDRs ?? []).flatMap((range, index) => networkWarnings(`spec.podCIDRs[${index}]`, range)),
  ]),
  entry<ResourceQuota>('/ResourceQuota', (quota, old) => (old === null ? quotaWarnings(quota) : [])),
  entry<RuntimeClass>('node.k8s.io/RuntimeClass', ({ scheduling }) =>
    Object.keys(scheduling?.nodeSelector ?? {}).flatMap((label) => labelWarnings('scheduling.nodeSelector', label)),
  ),
]);

/** Returns the warnings in order. They can contain duplicates. */
export function warningsOf(
  kind: GroupKind,
  object: AnyObject,
  old: AnyObject | null,
  features: Features = defaultFeatures,
): readonly string[] {
  return warners.get(`${kind.group}/${kind.kind}`)?.(object, old, features) ?? [];
}

function entry<T extends KubeObject>(kind: string, warn: Warn<T>): [string, Warn<AnyObject>] {
  return [kind, warn as Warn<AnyObject>];
}

/** Returns whether the spec has changed. Otherwise, the client has received the warnings before. */
function isChanged(object: KubeObject, old: KubeObject | null): boolean {
  return old === null || object.metadata.generation !== old.metadata.generation;
}

function nameWarnings(object: KubeObject, use: string): readonly string[] {
  const problems = checkLabel(nameOf(object));
  if (problems.length === 0) return [];
  const advice = `which can result in surprising behavior; a DNS label is recommended: [${problems.join(' ')}]`;
  return [`metadata.name: ${use}, ${advice}`];
}

function annotationWarning(object: KubeObject, name: string, text: string): readonly string[] {
  return annotationsOf(object)[name] === undefined ? [] : [`metadata.annotations[${name}]: ${text}`];
}

function ownerWarnings(owner: TemplateOwner, old: TemplateOwner | null): readonly string[] {
  if (!isChanged(owner, old) || owner.spec.template === undefined) return [];
  return [
    ...(old === null ? nameWarnings(owner, hostnames) : []),
    ...podWarnings(owner.spec.template, 'spec.template'),
  ];
}

function statefulSetWarnings(set: StatefulSet, old: StatefulSet | null): readonly string[] {
  const { template, volumeClaimTemplates = [], revisionHistoryLimit = 0 } = set.spec;
  return [
    ...(isChanged(set, old) ? podWarnings(template, 'spec.template') : []),
    ...volumeClaimTemplates.flatMap(({ spec }, index) =>
      claimWarnings(spec, `spec.volumeClaimTemplates[${index}]${old === null ? '' : '.Spec'}`),
    ),
    ...(revisionHistoryLimit < 0
      ? ['spec.revisionHistoryLimit: a negative value retains all historical revisions; a value >= 0 is recommended']
      : []),
  ];
}

function jobWarnings(spec: JobSpec, path: string): readonly string[] {
  const { completionMode, completions = 0, parallelism = 0, template } = spec;
  const isHuge = completionMode === 'Indexed' && completions > indexesMax && parallelism > parallelismMax;
  const text =
    'In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher than 10^4, ' +
    'Kubernetes might not be able to track completedIndexes when a big number of indexes fail';
  return [...(isHuge ? [`${path}: ${text}`] : []), ...podWarnings(template, `${path}.template`)];
}

function cronJobWarnings(cronJob: CronJob, old: CronJob | null): readonly string[] {
  const { schedule, jobTemplate } = cronJob.spec;
  const zone =
    'cannot use TZ or CRON_TZ in spec.spec.schedule, use timeZone instead, ' +
    'see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/ for more details';
  return [
    ...(old === null ? nameWarnings(cronJob, hostnames) : []),
    ...(isChanged(cronJob, old) ? jobWarnings(jobTemplate.spec, 'spec.jobTemplate.spec') : []),
    ...(old !== null && schedule.includes('TZ') ? [zone] : []),
  ];
}

function volumeWarnings(volume: PersistentVolume): readonly string[] {
  const { persistentVolumeReclaimPolicy: policy, nodeAffinity } = volume.spec ?? {};
  const recycling =
    'spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. ' +
    'Instead, the recommended approach is to use dynamic provisioning.';
  const terms = nodeAffinity?.required?.nodeSelectorTerms ?? [];
  return [
    ...annotationWarning(
      volume,
      storageClassAnnotation,
      'deprecated since v1.8; use "storageClassName" attribute instead',
    ),
    ...annotationWarning(
      volume,
      mountOptionsAnnotation,
      'deprecated since v1.31; use "mountOptions" attribute instead',
    ),
    ...(policy === 'Recycle' ? [recycling] : []),
    ...termWarnings(terms, 'spec.nodeAffinity.required.nodeSelectorTerms'),
    // Kubernetes warns of these two only in pods.
    ...sourceWarnings(
      Object.keys(volume.spec ?? {}).filter((field) => field !== 'flocker' && field !== 'quobyte'),
      'spec',
    ),
  ];
}
