/**
 * The fields that an API server drops while their feature gate is off. It has every such gate that can be off in a
 * release which can be emulated. Models the DropDisabledFields functions of kubernetes pkg/api and pkg/registry.
 */
import type { JsonObject } from '../../api/json/json.ts';
import type { FeatureGate } from './features.ts';

/**
 * Paths are names with dots between them. `*` stands for all items of a list and all values of a map, `a|b` for both
 * names. A path that ends with `!=TEXT` stands only for fields with another value.
 */
export interface GatedFields {
  readonly gate: FeatureGate;
  readonly paths: readonly string[];
  /** The fields are also kept if the former object has one of these. */
  readonly keptBy?: readonly string[];
  /** Whether the struct that contained the field is also dropped if it has become empty. */
  readonly dropsEmpty?: boolean;
  /** Removes the feature from the struct at which the paths begin. Absent: the fields are deleted. */
  readonly drop?: (struct: JsonObject) => void;
}

/** Fields whose paths begin at the structs at `root`. An empty root is the object. */
export interface GatedPart {
  readonly root: string;
  readonly fields: readonly GatedFields[];
}

const containers = 'containers|initContainers|ephemeralContainers.*';
const statuses = 'status.containerStatuses|initContainerStatuses|ephemeralContainerStatuses.*';

function gated(gate: FeatureGate, ...paths: readonly string[]): GatedFields {
  return { gate, paths };
}

const podSpec: readonly GatedFields[] = [
  gated('ClusterTrustBundleProjection', 'volumes.*.projected.sources.*.clusterTrustBundle'),
  gated(
    'ContainerRestartRules',
    `${containers}.restartPolicyRules`,
    'containers|ephemeralContainers.*.restartPolicy',
    'initContainers.*.restartPolicy!=Always',
  ),
  { ...gated('ContainerStopSignals', `${containers}.lifecycle.stopSignal`), dropsEmpty: true },
  gated('DynamicResourceAllocation', 'resourceClaims', `${containers}.resources.claims`),
  gated('EnvFiles', `${containers}.env.*.valueFrom.fileKeyRef`),
  gated('GenericWorkload', 'schedulingGroup'),
  gated('HostnameOverride', 'hostnameOverride'),
  { ...gated('ImageVolume', 'volumes.*.image'), drop: dropImageVolumes },
  gated('InPlacePodVerticalScaling', `${containers}.resizePolicy`),
  gated('MatchLabelKeysInPodTopologySpread', 'topologySpreadConstraints.*.matchLabelKeys'),
  gated('PodCertificateRequest', 'volumes.*.projected.sources.*.podCertificate'),
  gated('PodLevelResources', 'resources'),
  { ...gated('PodLifecycleSleepAction', `${containers}.lifecycle.preStop|postStart.sleep`), dropsEmpty: true },
  { ...gated('ProcMountType', `${containers}.securityContext.procMount!=Default`), drop: resetProcMounts },
  gated('SELinuxChangePolicy', 'securityContext.seLinuxChangePolicy'),
  gated('SupplementalGroupsPolicy', 'securityContext.supplementalGroupsPolicy'),
  gated('UserNamespacesSupport', 'hostUsers'),
];

const podStatus: readonly GatedFields[] = [
  gated('DRAExtendedResource', 'status.extendedResourceClaimStatus'),
  gated('DRANodeAllocatableResources', 'status.nodeAllocatableResourceClaimStatuses'),
  { ...gated('DynamicResourceAllocation', 'status.resourceClaimStatuses'), keptBy: ['spec.resourceClaims'] },
  gated('ImageVolumeWithDigest', `${statuses}.volumeMounts.*.volumeStatus`),
  gated('InPlacePodLevelResourcesVerticalScaling', 'status.resources|allocatedResources'),
  {
    ...gated('InPlacePodVerticalScaling', `${statuses}.resources|allocatedResources`),
    keptBy: [`spec.${containers}.resizePolicy`],
  },
  gated('PodObservedGenerationTracking', 'status.observedGeneration', 'status.conditions.*.observedGeneration'),
  gated('ResourceHealthStatus', `${statuses}.allocatedResourcesStatus`),
  gated('ResourceHealthStatusMessage', `${statuses}.allocatedResourcesStatus.*.resources.*.message`),
  {
    ...gated('SupplementalGroupsPolicy', `${statuses}.user`),
    keptBy: ['spec.securityContext.supplementalGroupsPolicy'],
  },
];

const jobSpec: readonly GatedFields[] = [
  gated('JobManagedBy', 'managedBy'),
  gated('JobPodReplacementPolicy', 'podReplacementPolicy'),
];

const requests = 'devices.requests.*';
const claimSpec: readonly GatedFields[] = [
  gated('DRAAdminAccess', `${requests}.exactly.adminAccess`),
  gated(
    'DRAConsumableCapacity',
    `${requests}.exactly.capacity`,
    `${requests}.firstAvailable.*.capacity`,
    'devices.constraints.*.distinctAttribute',
  ),
  gated('DRADeviceTaints', `${requests}.exactly.tolerations`, `${requests}.firstAvailable.*.tolerations`),
  gated('DRAPrioritizedList', `${requests}.firstAvailable`),
];

const results = 'status.allocation.devices.results.*';
const claimStatus: readonly GatedFields[] = [
  { ...gated('DRAAdminAccess', `${results}.adminAccess`), keptBy: [`spec.${requests}.exactly.adminAccess`] },
  gated('DRAConsumableCapacity', `${results}.shareID|consumedCapacity`, 'status.devices.*.shareID'),
  gated(
    'DRADeviceBindingConditions',
    `${results}.bindingConditions|bindingFailureConditions`,
    'status.allocation.allocationTimestamp',
  ),
  gated('DRAResourceClaimDeviceStatus', 'status.devices'),
];

const sliceSpec: readonly GatedFields[] = [
  gated('DRAConsumableCapacity', 'devices.*.allowMultipleAllocations', 'devices.*.capacity.*.requestPolicy'),
  gated('DRADeviceBindingConditions', 'devices.*.bindsToNode|bindingConditions|bindingFailureConditions'),
  gated('DRADeviceTaints', 'devices.*.taints'),
  gated('DRAListTypeAttributes', 'devices.*.attributes.*.bools|ints|strings|versions'),
  gated('DRANodeAllocatableResources', 'devices.*.nodeAllocatableResourceMappings'),
  gated(
    'DRAPartitionableDevices',
    'sharedCounters|perDeviceNodeSelection',
    'devices.*.consumesCounters|nodeName|nodeSelector|allNodes',
  ),
];

const terminatingReplicas = at('status', gated('DeploymentReplicaSetTerminatingReplicas', 'terminatingReplicas'));

/** The path of the pod spec in each resource that has one. */
export const podSpecPaths: Readonly<Record<string, string>> = {
  '/pods': 'spec',
  '/podtemplates': 'template.spec',
  '/replicationcontrollers': 'spec.template.spec',
  'apps/daemonsets': 'spec.template.spec',
  'apps/deployments': 'spec.template.spec',
  'apps/replicasets': 'spec.template.spec',
  'apps/statefulsets': 'spec.template.spec',
  'batch/cronjobs': 'spec.jobTemplate.spec.template.spec',
  'batch/jobs': 'spec.template.spec',
};

const otherParts: Readonly<Record<string, readonly GatedPart[]>> = {
  '/nodes': [
    at('status', gated('NodeDeclaredFeatures', 'declaredFeatures'), gated('SupplementalGroupsPolicy', 'features')),
  ],
  '/persistentvolumeclaims': [
    at(
      '',
      gated('RecoverVolumeExpansionFailure', 'status.allocatedResources|allocatedResourceStatuses'),
      gated(
        'VolumeAttributesClass',
        'spec.volumeAttributesClassName',
        'status.currentVolumeAttributesClassName|modifyVolumeStatus',
      ),
    ),
  ],
  '/persistentvolumes': [at('spec', gated('VolumeAttributesClass', 'volumeAttributesClassName'))],
  '/pods': [at('', ...podStatus)],
  'apiextensions.k8s.io/customresourcedefinitions': [
    at('status', gated('CRDObservedGenerationTracking', 'observedGeneration', 'conditions.*.observedGeneration')),
  ],
  'apps/deployments': [terminatingReplicas],
  'apps/replicasets': [terminatingReplicas],
  'apps/statefulsets': [at('spec', gated('MaxUnavailableStatefulSet', 'updateStrategy.rollingUpdate.maxUnavailable'))],
  'autoscaling/horizontalpodautoscalers': [
    at('spec', gated('HPAConfigurableTolerance', 'behavior.scaleUp|scaleDown.tolerance')),
  ],
  'batch/jobs': [at('spec', ...jobSpec)],
  'coordination.k8s.io/leases': [
    at('spec', gated('CoordinatedLeaderElection', 'strategy'), gated('CoordinatedLeaderElection', 'preferredHolder')),
  ],
  'discovery.k8s.io/endpointslices': [at('', gated('PreferSameTrafficDistribution', 'endpoints.*.hints.forNodes'))],
  'resource.k8s.io/deviceclasses': [at('spec', gated('DRAExtendedResource', 'extendedResourceName'))],
  'resource.k8s.io/resourceclaims': [at('spec', ...claimSpec), at('', ...claimStatus)],
  'resource.k8s.io/resourceclaimtemplates': [at('spec.spec', ...claimSpec)],
  'resource.k8s.io/resourceslices': [at('spec', ...sliceSpec)],
  'storage.k8s.io/csidrivers': [
    at(
      'spec',
      gated('CSIServiceAccountTokenSecrets', 'serviceAccountTokenInSecrets'),
      gated('MutableCSINodeAllocatableCount', 'nodeAllocatableUpdatePeriodSeconds'),
      gated('SELinuxMountReadWriteOncePod', 'seLinuxMount'),
      gated('VolumeLimitScaling', 'preventPodSchedulingIfMissing'),
    ),
  ],
  'storage.k8s.io/volumeattachments': [
    at('status', gated('MutableCSINodeAllocatableCount', 'attachError|detachError.errorCode')),
  ],
};

/** Returns the gated fields of a resource, which is named `GROUP/RESOURCE`. */
export function gatedParts(resource: string): readonly GatedPart[] {
  const root = podSpecPaths[resource];
  return [...(root === undefined ? [] : [at(root, ...podSpec)]), ...(otherParts[resource] ?? [])];
}

/** Returns the gates that keep or drop a field. */
export function fieldGates(): readonly FeatureGate[] {
  const ofOthers = Object.values(otherParts).flatMap((parts) => parts.flatMap(({ fields }) => fields));
  return [...podSpec, ...ofOthers].map(({ gate }) => gate);
}

function at(root: string, ...fields: readonly GatedFields[]): GatedPart {
  return { root, fields };
}

function allContainers(spec: JsonObject): readonly JsonObject[] {
  return ['containers', 'initContainers', 'ephemeralContainers'].flatMap((list) => (spec[list] ?? []) as JsonObject[]);
}

/** Removes the volumes, and their mounts. */
function dropImageVolumes(spec: JsonObject): void {
  const isImage = (volume: JsonObject): boolean => volume['image'] !== undefined;
  const names = new Set((spec['volumes'] as JsonObject[]).filter(isImage).map((volume) => volume['name']));
  removeItems(spec, 'volumes', isImage);
  for (const container of allContainers(spec)) removeItems(container, 'volumeMounts', ({ name }) => names.has(name));
}

function removeItems(struct: JsonObject, list: string, isRemoved: (item: JsonObject) => boolean): void {
  const kept = ((struct[list] ?? []) as JsonObject[]).filter((item) => !isRemoved(item));
  if (kept.length === 0) delete struct[list];
  else struct[list] = kept;
}

function resetProcMounts(spec: JsonObject): void {
  for (const container of allContainers(spec)) {
    const context = container['securityContext'] as JsonObject | undefined;
    if (context?.['procMount'] !== undefined) context['procMount'] = 'Default';
  }
}
