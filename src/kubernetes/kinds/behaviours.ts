/** The kinds with their own behaviour. To add a kind, add a folder, a line here and a test. */

import type { GroupKind } from '../api/group-version.ts';
import type { AnyObject, KubeObject } from '../api/object-meta.ts';
import {
  mutatingBindingBehaviour,
  mutatingPolicyBehaviour,
  validatingBindingBehaviour,
  validatingPolicyBehaviour,
} from './admissionpolicy/strategy.ts';
import { apiServiceBehaviour } from './apiservice/strategy.ts';
import type { KindBehaviour } from './behaviour.ts';
import { certificateSigningRequestBehaviour } from './certificatesigningrequest/strategy.ts';
import { clusterTrustBundleBehaviour } from './clustertrustbundle/strategy.ts';
import { configMapBehaviour } from './configmap/strategy.ts';
import { controllerRevisionBehaviour } from './controllerrevision/strategy.ts';
import { cronJobBehaviour } from './cronjob/strategy.ts';
import { csiDriverBehaviour } from './csidriver/strategy.ts';
import { csiNodeBehaviour } from './csinode/strategy.ts';
import { csiStorageCapacityBehaviour } from './csistoragecapacity/strategy.ts';
import { customResourceDefinitionBehaviour } from './customresourcedefinition/strategy.ts';
import { daemonSetBehaviour } from './daemonset/strategy.ts';
import { deploymentBehaviour } from './deployment/strategy.ts';
import { deviceClassBehaviour } from './deviceclass/strategy.ts';
import { deviceTaintRuleBehaviour } from './devicetaintrule/strategy.ts';
import { endpointsBehaviour } from './endpoints/strategy.ts';
import { endpointSliceBehaviour } from './endpointslice/strategy.ts';
import { servedEventBehaviour } from './event/served.ts';
import { eventBehaviour } from './event/strategy.ts';
import { flowSchemaBehaviour } from './flowcontrol/flow-schema.ts';
import { priorityLevelBehaviour } from './flowcontrol/priority-level.ts';
import { horizontalPodAutoscalerBehaviour } from './horizontalpodautoscaler/strategy.ts';
import { ingressBehaviour } from './ingress/strategy.ts';
import { ingressClassBehaviour } from './ingressclass/strategy.ts';
import { ipAddressBehaviour, serviceCidrBehaviour } from './ipaddress/strategy.ts';
import { jobBehaviour } from './job/strategy.ts';
import { leaseBehaviour } from './lease/strategy.ts';
import { leaseCandidateBehaviour } from './leasecandidate/strategy.ts';
import { limitRangeBehaviour } from './limitrange/strategy.ts';
import { namespaceBehaviour } from './namespace/strategy.ts';
import { networkPolicyBehaviour } from './networkpolicy/strategy.ts';
import { nodeBehaviour } from './node/strategy.ts';
import { persistentVolumeBehaviour } from './persistentvolume/strategy.ts';
import { persistentVolumeClaimBehaviour } from './persistentvolumeclaim/strategy.ts';
import { podBehaviour } from './pod/strategy.ts';
import { podDisruptionBudgetBehaviour } from './poddisruptionbudget/strategy.ts';
import { podTemplateBehaviour } from './podtemplate/strategy.ts';
import { priorityClassBehaviour } from './priorityclass/strategy.ts';
import { replicaSetBehaviour } from './replicaset/strategy.ts';
import { replicationControllerBehaviour } from './replicationcontroller/strategy.ts';
import { resourceClaimBehaviour } from './resourceclaim/strategy.ts';
import { resourceClaimTemplateBehaviour } from './resourceclaimtemplate/strategy.ts';
import { resourceQuotaBehaviour } from './resourcequota/strategy.ts';
import { resourceSliceBehaviour } from './resourceslice/strategy.ts';
import {
  clusterRoleBehaviour,
  clusterRoleBindingBehaviour,
  roleBehaviour,
  roleBindingBehaviour,
} from './role/strategy.ts';
import { runtimeClassBehaviour } from './runtimeclass/strategy.ts';
import { secretBehaviour } from './secret/strategy.ts';
import { serviceBehaviour } from './service/strategy.ts';
import { serviceAccountBehaviour } from './serviceaccount/strategy.ts';
import { statefulSetBehaviour } from './statefulset/strategy.ts';
import { storageClassBehaviour } from './storageclass/strategy.ts';
import { volumeAttachmentBehaviour } from './volumeattachment/strategy.ts';
import { volumeAttributesClassBehaviour } from './volumeattributesclass/strategy.ts';
import { mutatingWebhooksBehaviour, validatingWebhooksBehaviour } from './webhookconfiguration/strategy.ts';

const plain: KindBehaviour<AnyObject> = {};

const behaviours: ReadonlyMap<string, KindBehaviour<AnyObject>> = new Map([
  entry('/ConfigMap', configMapBehaviour),
  entry('/Event', eventBehaviour),
  entry('events.k8s.io/Event', servedEventBehaviour),
  entry('/Namespace', namespaceBehaviour),
  entry('/Node', nodeBehaviour),
  entry('/PersistentVolume', persistentVolumeBehaviour),
  entry('/PersistentVolumeClaim', persistentVolumeClaimBehaviour),
  entry('/Pod', podBehaviour),
  entry('/PodTemplate', podTemplateBehaviour),
  entry('/ReplicationController', replicationControllerBehaviour),
  entry('/Secret', secretBehaviour),
  entry('/Service', serviceBehaviour),
  entry('/ServiceAccount', serviceAccountBehaviour),
  entry('/Endpoints', endpointsBehaviour),
  entry('/LimitRange', limitRangeBehaviour),
  entry('/ResourceQuota', resourceQuotaBehaviour),
  entry('apps/ControllerRevision', controllerRevisionBehaviour),
  entry('apps/DaemonSet', daemonSetBehaviour),
  entry('apps/Deployment', deploymentBehaviour),
  entry('apps/ReplicaSet', replicaSetBehaviour),
  entry('apps/StatefulSet', statefulSetBehaviour),
  entry('autoscaling/HorizontalPodAutoscaler', horizontalPodAutoscalerBehaviour),
  entry('batch/CronJob', cronJobBehaviour),
  entry('batch/Job', jobBehaviour),
  entry('coordination.k8s.io/Lease', leaseBehaviour),
  entry('coordination.k8s.io/LeaseCandidate', leaseCandidateBehaviour),
  entry('discovery.k8s.io/EndpointSlice', endpointSliceBehaviour),
  entry('certificates.k8s.io/CertificateSigningRequest', certificateSigningRequestBehaviour),
  entry('certificates.k8s.io/ClusterTrustBundle', clusterTrustBundleBehaviour),
  entry('networking.k8s.io/IPAddress', ipAddressBehaviour),
  entry('networking.k8s.io/Ingress', ingressBehaviour),
  entry('networking.k8s.io/IngressClass', ingressClassBehaviour),
  entry('networking.k8s.io/NetworkPolicy', networkPolicyBehaviour),
  entry('networking.k8s.io/ServiceCIDR', serviceCidrBehaviour),
  entry('node.k8s.io/RuntimeClass', runtimeClassBehaviour),
  entry('policy/PodDisruptionBudget', podDisruptionBudgetBehaviour),
  entry('flowcontrol.apiserver.k8s.io/FlowSchema', flowSchemaBehaviour),
  entry('flowcontrol.apiserver.k8s.io/PriorityLevelConfiguration', priorityLevelBehaviour),
  entry('admissionregistration.k8s.io/MutatingAdmissionPolicy', mutatingPolicyBehaviour),
  entry('admissionregistration.k8s.io/MutatingAdmissionPolicyBinding', mutatingBindingBehaviour),
  entry('admissionregistration.k8s.io/MutatingWebhookConfiguration', mutatingWebhooksBehaviour),
  entry('admissionregistration.k8s.io/ValidatingAdmissionPolicy', validatingPolicyBehaviour),
  entry('admissionregistration.k8s.io/ValidatingAdmissionPolicyBinding', validatingBindingBehaviour),
  entry('admissionregistration.k8s.io/ValidatingWebhookConfiguration', validatingWebhooksBehaviour),
  entry('apiregistration.k8s.io/APIService', apiServiceBehaviour),
  entry('apiextensions.k8s.io/CustomResourceDefinition', customResourceDefinitionBehaviour),
  entry('scheduling.k8s.io/PriorityClass', priorityClassBehaviour),
  entry('resource.k8s.io/DeviceClass', deviceClassBehaviour),
  entry('resource.k8s.io/DeviceTaintRule', deviceTaintRuleBehaviour),
  entry('resource.k8s.io/ResourceClaim', resourceClaimBehaviour),
  entry('resource.k8s.io/ResourceClaimTemplate', resourceClaimTemplateBehaviour),
  entry('resource.k8s.io/ResourceSlice', resourceSliceBehaviour),
  entry('storage.k8s.io/CSIDriver', csiDriverBehaviour),
  entry('storage.k8s.io/CSINode', csiNodeBehaviour),
  entry('storage.k8s.io/CSIStorageCapacity', csiStorageCapacityBehaviour),
  entry('storage.k8s.io/StorageClass', storageClassBehaviour),
  entry('storage.k8s.io/VolumeAttachment', volumeAttachmentBehaviour),
  entry('storage.k8s.io/VolumeAttributesClass', volumeAttributesClassBehaviour),
  entry('rbac.authorization.k8s.io/ClusterRole', clusterRoleBehaviour),
  entry('rbac.authorization.k8s.io/ClusterRoleBinding', clusterRoleBindingBehaviour),
  entry('rbac.authorization.k8s.io/Role', roleBehaviour),
  entry('rbac.authorization.k8s.io/RoleBinding', roleBindingBehaviour),
]);

/** Returns the behaviour of a kind. Kinds without their own behaviour share an empty one. */
export function behaviourOf(kind: GroupKind): KindBehaviour<AnyObject> {
  return behaviours.get(`${kind.group}/${kind.kind}`) ?? plain;
}

/** Makes an entry. The cast is safe, because each behaviour only receives objects of its own kind. */
function entry<T extends KubeObject>(key: string, behaviour: KindBehaviour<T>): [string, KindBehaviour<AnyObject>] {
  return [key, behaviour as KindBehaviour<AnyObject>];
}
