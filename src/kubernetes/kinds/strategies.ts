/** The kinds with their own strategy. To add a kind, add a folder, a line here and a test. */

import type { GroupKind } from '../api/group-version.ts';
import type { AnyObject, KubeObject } from '../api/object-meta.ts';
import {
  mutatingBindingStrategy,
  mutatingPolicyStrategy,
  validatingBindingStrategy,
  validatingPolicyStrategy,
} from './admissionpolicy/strategy.ts';
import { apiServiceStrategy } from './apiservice/strategy.ts';
import { certificateSigningRequestStrategy } from './certificatesigningrequest/strategy.ts';
import { clusterTrustBundleStrategy } from './clustertrustbundle/strategy.ts';
import { configMapStrategy } from './configmap/strategy.ts';
import { controllerRevisionStrategy } from './controllerrevision/strategy.ts';
import { cronJobStrategy } from './cronjob/strategy.ts';
import { csiDriverStrategy } from './csidriver/strategy.ts';
import { csiNodeStrategy } from './csinode/strategy.ts';
import { csiStorageCapacityStrategy } from './csistoragecapacity/strategy.ts';
import { customResourceDefinitionStrategy } from './customresourcedefinition/strategy.ts';
import { daemonSetStrategy } from './daemonset/strategy.ts';
import { deploymentStrategy } from './deployment/strategy.ts';
import { deviceClassStrategy } from './deviceclass/strategy.ts';
import { deviceTaintRuleStrategy } from './devicetaintrule/strategy.ts';
import { endpointsStrategy } from './endpoints/strategy.ts';
import { endpointSliceStrategy } from './endpointslice/strategy.ts';
import { servedEventStrategy } from './event/served.ts';
import { eventStrategy } from './event/strategy.ts';
import { flowSchemaStrategy } from './flowcontrol/flow-schema.ts';
import { priorityLevelStrategy } from './flowcontrol/priority-level.ts';
import { horizontalPodAutoscalerStrategy } from './horizontalpodautoscaler/strategy.ts';
import { ingressStrategy } from './ingress/strategy.ts';
import { ingressClassStrategy } from './ingressclass/strategy.ts';
import { ipAddressStrategy, serviceCidrStrategy } from './ipaddress/strategy.ts';
import { jobStrategy } from './job/strategy.ts';
import { leaseStrategy } from './lease/strategy.ts';
import { leaseCandidateStrategy } from './leasecandidate/strategy.ts';
import { limitRangeStrategy } from './limitrange/strategy.ts';
import { namespaceStrategy } from './namespace/strategy.ts';
import { networkPolicyStrategy } from './networkpolicy/strategy.ts';
import { nodeStrategy } from './node/strategy.ts';
import { persistentVolumeStrategy } from './persistentvolume/strategy.ts';
import { persistentVolumeClaimStrategy } from './persistentvolumeclaim/strategy.ts';
import { podStrategy } from './pod/strategy.ts';
import { podDisruptionBudgetStrategy } from './poddisruptionbudget/strategy.ts';
import { podTemplateStrategy } from './podtemplate/strategy.ts';
import { priorityClassStrategy } from './priorityclass/strategy.ts';
import { replicaSetStrategy } from './replicaset/strategy.ts';
import { replicationControllerStrategy } from './replicationcontroller/strategy.ts';
import { resourceClaimStrategy } from './resourceclaim/strategy.ts';
import { resourceClaimTemplateStrategy } from './resourceclaimtemplate/strategy.ts';
import { resourceQuotaStrategy } from './resourcequota/strategy.ts';
import { resourceSliceStrategy } from './resourceslice/strategy.ts';
import type { RestStrategy } from './rest-strategy.ts';
import { clusterRoleBindingStrategy, clusterRoleStrategy, roleBindingStrategy, roleStrategy } from './role/strategy.ts';
import { runtimeClassStrategy } from './runtimeclass/strategy.ts';
import { secretStrategy } from './secret/strategy.ts';
import { serviceStrategy } from './service/strategy.ts';
import { serviceAccountStrategy } from './serviceaccount/strategy.ts';
import { statefulSetStrategy } from './statefulset/strategy.ts';
import { storageClassStrategy } from './storageclass/strategy.ts';
import { volumeAttachmentStrategy } from './volumeattachment/strategy.ts';
import { volumeAttributesClassStrategy } from './volumeattributesclass/strategy.ts';
import { mutatingWebhooksStrategy, validatingWebhooksStrategy } from './webhookconfiguration/strategy.ts';

const plain: RestStrategy<AnyObject> = {};

const behaviours: ReadonlyMap<string, RestStrategy<AnyObject>> = new Map([
  entry('/ConfigMap', configMapStrategy),
  entry('/Event', eventStrategy),
  entry('events.k8s.io/Event', servedEventStrategy),
  entry('/Namespace', namespaceStrategy),
  entry('/Node', nodeStrategy),
  entry('/PersistentVolume', persistentVolumeStrategy),
  entry('/PersistentVolumeClaim', persistentVolumeClaimStrategy),
  entry('/Pod', podStrategy),
  entry('/PodTemplate', podTemplateStrategy),
  entry('/ReplicationController', replicationControllerStrategy),
  entry('/Secret', secretStrategy),
  entry('/Service', serviceStrategy),
  entry('/ServiceAccount', serviceAccountStrategy),
  entry('/Endpoints', endpointsStrategy),
  entry('/LimitRange', limitRangeStrategy),
  entry('/ResourceQuota', resourceQuotaStrategy),
  entry('apps/ControllerRevision', controllerRevisionStrategy),
  entry('apps/DaemonSet', daemonSetStrategy),
  entry('apps/Deployment', deploymentStrategy),
  entry('apps/ReplicaSet', replicaSetStrategy),
  entry('apps/StatefulSet', statefulSetStrategy),
  entry('autoscaling/HorizontalPodAutoscaler', horizontalPodAutoscalerStrategy),
  entry('batch/CronJob', cronJobStrategy),
  entry('batch/Job', jobStrategy),
  entry('coordination.k8s.io/Lease', leaseStrategy),
  entry('coordination.k8s.io/LeaseCandidate', leaseCandidateStrategy),
  entry('discovery.k8s.io/EndpointSlice', endpointSliceStrategy),
  entry('certificates.k8s.io/CertificateSigningRequest', certificateSigningRequestStrategy),
  entry('certificates.k8s.io/ClusterTrustBundle', clusterTrustBundleStrategy),
  entry('networking.k8s.io/IPAddress', ipAddressStrategy),
  entry('networking.k8s.io/Ingress', ingressStrategy),
  entry('networking.k8s.io/IngressClass', ingressClassStrategy),
  entry('networking.k8s.io/NetworkPolicy', networkPolicyStrategy),
  entry('networking.k8s.io/ServiceCIDR', serviceCidrStrategy),
  entry('node.k8s.io/RuntimeClass', runtimeClassStrategy),
  entry('policy/PodDisruptionBudget', podDisruptionBudgetStrategy),
  entry('flowcontrol.apiserver.k8s.io/FlowSchema', flowSchemaStrategy),
  entry('flowcontrol.apiserver.k8s.io/PriorityLevelConfiguration', priorityLevelStrategy),
  entry('admissionregistration.k8s.io/MutatingAdmissionPolicy', mutatingPolicyStrategy),
  entry('admissionregistration.k8s.io/MutatingAdmissionPolicyBinding', mutatingBindingStrategy),
  entry('admissionregistration.k8s.io/MutatingWebhookConfiguration', mutatingWebhooksStrategy),
  entry('admissionregistration.k8s.io/ValidatingAdmissionPolicy', validatingPolicyStrategy),
  entry('admissionregistration.k8s.io/ValidatingAdmissionPolicyBinding', validatingBindingStrategy),
  entry('admissionregistration.k8s.io/ValidatingWebhookConfiguration', validatingWebhooksStrategy),
  entry('apiregistration.k8s.io/APIService', apiServiceStrategy),
  entry('apiextensions.k8s.io/CustomResourceDefinition', customResourceDefinitionStrategy),
  entry('scheduling.k8s.io/PriorityClass', priorityClassStrategy),
  entry('resource.k8s.io/DeviceClass', deviceClassStrategy),
  entry('resource.k8s.io/DeviceTaintRule', deviceTaintRuleStrategy),
  entry('resource.k8s.io/ResourceClaim', resourceClaimStrategy),
  entry('resource.k8s.io/ResourceClaimTemplate', resourceClaimTemplateStrategy),
  entry('resource.k8s.io/ResourceSlice', resourceSliceStrategy),
  entry('storage.k8s.io/CSIDriver', csiDriverStrategy),
  entry('storage.k8s.io/CSINode', csiNodeStrategy),
  entry('storage.k8s.io/CSIStorageCapacity', csiStorageCapacityStrategy),
  entry('storage.k8s.io/StorageClass', storageClassStrategy),
  entry('storage.k8s.io/VolumeAttachment', volumeAttachmentStrategy),
  entry('storage.k8s.io/VolumeAttributesClass', volumeAttributesClassStrategy),
  entry('rbac.authorization.k8s.io/ClusterRole', clusterRoleStrategy),
  entry('rbac.authorization.k8s.io/ClusterRoleBinding', clusterRoleBindingStrategy),
  entry('rbac.authorization.k8s.io/Role', roleStrategy),
  entry('rbac.authorization.k8s.io/RoleBinding', roleBindingStrategy),
]);

/** Returns the strategy of a kind. Kinds without their own strategy share an empty one. */
export function restStrategyOf(kind: GroupKind): RestStrategy<AnyObject> {
  return behaviours.get(`${kind.group}/${kind.kind}`) ?? plain;
}

/** Makes an entry. The cast is safe, because each strategy only receives objects of its own kind. */
function entry<T extends KubeObject>(key: string, behaviour: RestStrategy<T>): [string, RestStrategy<AnyObject>] {
  return [key, behaviour as RestStrategy<AnyObject>];
}
