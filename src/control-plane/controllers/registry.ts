/** The controllers of the cluster, by name. To add one, add its folder, a line here and a line in names.ts. */

import { must } from '../../base/assert.ts';
import type { FeatureSettings } from '../../kubernetes/kinds/features/features.ts';
import { attachDetachController } from './attachdetach/controller.ts';
import { attributesClassProtectionController } from './attributesclassprotection/controller.ts';
import { certificateApprovingController } from './certificateapproving/controller.ts';
import { certificateCleaningController } from './certificatecleaning/controller.ts';
import { certificateSigningController } from './certificatesigning/controller.ts';
import { claimProtectionController } from './claimprotection/controller.ts';
import { cloudAttacherController } from './cloudattacher/controller.ts';
import type { CloudTiming } from './cloudattacher/reconcile.ts';
import { clusterRoleAggregationController } from './clusterroleaggregation/controller.ts';
import type { AnyController, Controller, Kinds } from './controller.ts';
import { cronJobController } from './cronjob/controller.ts';
import { daemonSetController } from './daemonset/controller.ts';
import { deploymentController } from './deployment/controller.ts';
import { disruptionController } from './disruption/controller.ts';
import { endpointsController } from './endpoints/controller.ts';
import { endpointSliceController } from './endpointslice/controller.ts';
import { endpointSliceMirroringController } from './endpointslicemirroring/controller.ts';
import { ephemeralVolumeController } from './ephemeralvolume/controller.ts';
import { garbageCollectionController } from './garbagecollection/controller.ts';
import { jobController } from './job/controller.ts';
import { serviceBalancerController } from './loadbalancer/controller.ts';
import type { ControllerName } from './names.ts';
import { namespaceController } from './namespace/controller.ts';
import { nodeLifecycleController } from './nodelifecycle/controller.ts';
import type { NodeTiming } from './nodelifecycle/reconcile.ts';
import { podAutoscalerController } from './podautoscaler/controller.ts';
import type { AutoscalerTiming } from './podautoscaler/reconcile.ts';
import { podGcController } from './podgc/controller.ts';
import { replicaSetController } from './replicaset/controller.ts';
import { replicationControllerController } from './replicationcontroller/controller.ts';
import { resourceClaimController } from './resourceclaim/controller.ts';
import { resourceQuotaController } from './resourcequota/controller.ts';
import { deletableResources, watchableRegistry } from './served-resources.ts';
import { serviceAccountController } from './serviceaccount/controller.ts';
import { serviceAccountTokenController } from './serviceaccounttoken/controller.ts';
import { statefulSetController } from './statefulset/controller.ts';
import { ttlAfterFinishedController } from './ttlafterfinished/controller.ts';
import { policyStatusController } from './validatingadmissionpolicystatus/controller.ts';
import { volumeBinderController } from './volumebinder/controller.ts';
import { volumeExpanderController } from './volumeexpander/controller.ts';
import { volumeProtectionController } from './volumeprotection/controller.ts';
import { volumeProvisionerController } from './volumeprovisioner/controller.ts';

interface StorageTiming extends CloudTiming {
  /** How long a volume stays attached to a node that does not report, after its last pod has gone. */
  readonly maxWaitForUnmountMs: number;
}

export interface ControllerSettings {
  readonly node: NodeTiming;
  readonly autoscaler: AutoscalerTiming;
  /** How long a node must be missing before its pods are deleted. */
  readonly orphanQuarantineMs: number;
  /** The back-off of a Job after its first failed pod. */
  readonly jobBackoffMs: number;
  readonly storage: StorageTiming;
  /** The first two octets of the Service network, such as `10.96`. */
  readonly serviceNetwork: string;
  /** The certificate of the cluster's authority, as PEM. */
  readonly rootCertificate: string;
  /** The settings of the API servers that can turn further resources on. */
  readonly features?: FeatureSettings;
}

/** Functions that make the controllers, by name. */
const makers: Readonly<Record<ControllerName, (settings: ControllerSettings) => AnyController>> = {
  'replicaset-controller': () => typeless(replicaSetController),
  'replicationcontroller-controller': () => typeless(replicationControllerController),
  'deployment-controller': () => typeless(deploymentController),
  'daemonset-controller': () => typeless(daemonSetController),
  'statefulset-controller': () => typeless(statefulSetController),
  'disruption-controller': () => typeless(disruptionController),
  'horizontal-pod-autoscaler': (settings) => typeless(podAutoscalerController(settings.autoscaler)),
  'ttl-after-finished-controller': () => typeless(ttlAfterFinishedController),
  'cronjob-controller': () => typeless(cronJobController),
  'job-controller': (settings) => typeless(jobController({ backoffMs: settings.jobBackoffMs })),
  'endpointslice-controller': () => typeless(endpointSliceController),
  'endpointslicemirroring-controller': () => typeless(endpointSliceMirroringController),
  'endpoint-controller': () => typeless(endpointsController),
  'service-lb-controller': (settings) => typeless(serviceBalancerController(settings.serviceNetwork)),
  'node-controller': (settings) => typeless(nodeLifecycleController(settings.node)),
  'pod-garbage-collector': (settings) => typeless(podGcController({ quarantineMs: settings.orphanQuarantineMs })),
  'serviceaccount-controller': (settings) => typeless(serviceAccountController(settings.rootCertificate)),
  'ephemeral-volume-controller': () => typeless(ephemeralVolumeController),
  'resourceclaim-controller': () => typeless(resourceClaimController),
  'persistentvolume-binder': () => typeless(volumeBinderController),
  'persistentvolume-provisioner': () => typeless(volumeProvisionerController),
  'volume-expander': () => typeless(volumeExpanderController),
  'attachdetach-controller': (settings) =>
    typeless(attachDetachController({ ...settings.storage, nodeGraceMs: settings.node.graceMs })),
  'validatingadmissionpolicy-status-controller': () => typeless(policyStatusController),
  'certificatesigningrequest-approving-controller': () => typeless(certificateApprovingController),
  'certificatesigningrequest-cleaner-controller': () => typeless(certificateCleaningController),
  'certificatesigningrequest-signing-controller': () => typeless(certificateSigningController),
  'cloud-attacher': (settings) => typeless(cloudAttacherController(settings.storage)),
  'persistentvolumeclaim-protection': () => typeless(claimProtectionController),
  'persistentvolume-protection': () => typeless(volumeProtectionController),
  'volumeattributesclass-protection-controller': () => typeless(attributesClassProtectionController),
  'serviceaccount-token-controller': (settings) => typeless(serviceAccountTokenController(settings.rootCertificate)),
  'clusterrole-aggregation-controller': () => typeless(clusterRoleAggregationController),
  'resourcequota-controller': () => typeless(resourceQuotaController()),
  'namespace-controller': ({ features }) =>
    typeless(namespaceController(deletableResources(watchableRegistry(features)))),
  'garbage-collector': ({ features }) =>
    typeless(garbageCollectionController(deletableResources(watchableRegistry(features)))),
};

/** Throws InvariantError for a name that is none of `controllerNames`. */
export function makeController(name: string, settings: ControllerSettings): AnyController {
  return must((makers as Partial<typeof makers>)[name as ControllerName], `controller ${name}`)(settings);
}

/** Hides the controller's own types. The runtime passes back only values that the controller has returned. */
function typeless<K extends Kinds, Observed, Memory>(controller: Controller<K, Observed, Memory>): AnyController {
  return controller as AnyController;
}
