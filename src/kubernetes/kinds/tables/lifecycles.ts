/** Generated from scripts/kubernetes/tables by `npm run docs`; do not edit. One version of a kind a line; read by features/lifecycle.ts. */
export const lifecycleTable = `admission.k8s.io|v1beta1|AdmissionReview|9|19|22|admission.k8s.io/v1 AdmissionReview
admissionregistration.k8s.io|v1|MutatingAdmissionPolicy|36|||
admissionregistration.k8s.io|v1|MutatingAdmissionPolicyBinding|36|||
admissionregistration.k8s.io|v1alpha1|MutatingAdmissionPolicy|32|35|38|
admissionregistration.k8s.io|v1alpha1|MutatingAdmissionPolicyBinding|32|35|38|
admissionregistration.k8s.io|v1alpha1|ValidatingAdmissionPolicy|26|29|32|
admissionregistration.k8s.io|v1alpha1|ValidatingAdmissionPolicyBinding|26|29|32|
admissionregistration.k8s.io|v1beta1|MutatingAdmissionPolicy|34|37|40|admissionregistration.k8s.io/v1 MutatingAdmissionPolicy
admissionregistration.k8s.io|v1beta1|MutatingAdmissionPolicyBinding|34|37|40|admissionregistration.k8s.io/v1 MutatingAdmissionPolicyBinding
admissionregistration.k8s.io|v1beta1|MutatingWebhookConfiguration|9|16|22|admissionregistration.k8s.io/v1 MutatingWebhookConfiguration
admissionregistration.k8s.io|v1beta1|ValidatingAdmissionPolicy|28|31|34|
admissionregistration.k8s.io|v1beta1|ValidatingAdmissionPolicyBinding|28|31|34|
admissionregistration.k8s.io|v1beta1|ValidatingWebhookConfiguration|9|16|22|admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration
apidiscovery.k8s.io|v2beta1|APIGroupDiscovery|26|32|35|
apps|v1beta1|ControllerRevision|7|8|16|apps/v1 ControllerRevision
apps|v1beta1|Deployment|6|8|16|apps/v1 Deployment
apps|v1beta1|DeploymentRollback|6|8|16|apps/v1 DeploymentRollback
apps|v1beta1|Scale|6|8|16|autoscaling/v1 Scale
apps|v1beta1|StatefulSet|5|8|16|apps/v1 StatefulSet
apps|v1beta2|ControllerRevision|8|9|16|apps/v1 ControllerRevision
apps|v1beta2|DaemonSet|8|9|16|apps/v1 DaemonSet
apps|v1beta2|Deployment|8|9|16|apps/v1 Deployment
apps|v1beta2|ReplicaSet|8|9|16|apps/v1 ReplicaSet
apps|v1beta2|Scale|8|9|16|autoscaling/v1 Scale
apps|v1beta2|StatefulSet|8|9|16|apps/v1 StatefulSet
authentication.k8s.io|v1alpha1|SelfSubjectReview|26|29|32|
authentication.k8s.io|v1beta1|SelfSubjectReview|27|30|33|
authentication.k8s.io|v1beta1|TokenReview|4|19|22|authentication.k8s.io/v1 TokenReview
authorization.k8s.io|v1beta1|LocalSubjectAccessReview|2|19|22|authorization.k8s.io/v1 LocalSubjectAccessReview
authorization.k8s.io|v1beta1|SelfSubjectAccessReview|2|19|22|authorization.k8s.io/v1 SelfSubjectAccessReview
authorization.k8s.io|v1beta1|SelfSubjectRulesReview|8|19|22|authorization.k8s.io/v1 SelfSubjectRulesReview
authorization.k8s.io|v1beta1|SubjectAccessReview|2|19|22|authorization.k8s.io/v1 SubjectAccessReview
batch|v1beta1|CronJob|8|21|25|batch/v1 CronJob
certificates.k8s.io|v1alpha1|ClusterTrustBundle|26|34|37|
certificates.k8s.io|v1beta1|CertificateSigningRequest|12|19|22|certificates.k8s.io/v1 CertificateSigningRequest
certificates.k8s.io|v1beta1|ClusterTrustBundle|33|37|40|
certificates.k8s.io|v1beta1|PodCertificateRequest|35|38|41|
coordination.k8s.io|v1alpha2|LeaseCandidate|32|35|38|
coordination.k8s.io|v1beta1|Lease|12|19|22|coordination.k8s.io/v1 Lease
coordination.k8s.io|v1beta1|LeaseCandidate|33|36|39|
discovery.k8s.io|v1beta1|EndpointSlice|16|21|25|discovery.k8s.io/v1 EndpointSlice
events.k8s.io|v1beta1|Event|8|22|25|
extensions|v1beta1|DaemonSet|1|8|16|apps/v1 DaemonSet
extensions|v1beta1|Deployment|1|8|16|apps/v1 Deployment
extensions|v1beta1|DeploymentRollback|2|8|16|
extensions|v1beta1|Ingress|1|14|22|networking.k8s.io/v1 Ingress
extensions|v1beta1|NetworkPolicy|3|9|16|networking.k8s.io/v1 NetworkPolicy
extensions|v1beta1|ReplicaSet|2|8|16|apps/v1 ReplicaSet
extensions|v1beta1|Scale|1|2|16|
flowcontrol.apiserver.k8s.io|v1beta1|FlowSchema|20|23|26|flowcontrol.apiserver.k8s.io/v1beta3 FlowSchema
flowcontrol.apiserver.k8s.io|v1beta1|PriorityLevelConfiguration|20|23|26|flowcontrol.apiserver.k8s.io/v1beta3 PriorityLevelConfiguration
flowcontrol.apiserver.k8s.io|v1beta2|FlowSchema|23|26|29|flowcontrol.apiserver.k8s.io/v1beta3 FlowSchema
flowcontrol.apiserver.k8s.io|v1beta2|PriorityLevelConfiguration|23|26|29|flowcontrol.apiserver.k8s.io/v1beta3 PriorityLevelConfiguration
flowcontrol.apiserver.k8s.io|v1beta3|FlowSchema|26|29|32|flowcontrol.apiserver.k8s.io/v1 FlowSchema
flowcontrol.apiserver.k8s.io|v1beta3|PriorityLevelConfiguration|26|29|32|flowcontrol.apiserver.k8s.io/v1 PriorityLevelConfiguration
networking.k8s.io|v1beta1|IPAddress|31|34|37|
networking.k8s.io|v1beta1|Ingress|14|19|22|networking.k8s.io/v1 Ingress
networking.k8s.io|v1beta1|IngressClass|18|19|22|networking.k8s.io/v1 IngressClassList
networking.k8s.io|v1beta1|ServiceCIDR|31|34|37|
node.k8s.io|v1beta1|RuntimeClass|13|22|25|
policy|v1beta1|Eviction|5|22|25|
policy|v1beta1|PodDisruptionBudget|5|21|25|policy/v1 PodDisruptionBudget
rbac.authorization.k8s.io|v1beta1|ClusterRole|6|17|22|rbac.authorization.k8s.io/v1 ClusterRole
rbac.authorization.k8s.io|v1beta1|ClusterRoleBinding|6|17|22|rbac.authorization.k8s.io/v1 ClusterRoleBinding
rbac.authorization.k8s.io|v1beta1|Role|6|17|22|rbac.authorization.k8s.io/v1 Role
rbac.authorization.k8s.io|v1beta1|RoleBinding|6|17|22|rbac.authorization.k8s.io/v1 RoleBinding
resource.k8s.io|v1|DeviceClass|34|||
resource.k8s.io|v1|ResourceClaim|34|||
resource.k8s.io|v1|ResourceClaimTemplate|34|||
resource.k8s.io|v1|ResourceSlice|34|||
resource.k8s.io|v1alpha3|DeviceTaintRule|33|36|39|
resource.k8s.io|v1alpha3|ResourcePoolStatusRequest|36|39|42|
resource.k8s.io|v1beta1|DeviceClass|32|35|38|
resource.k8s.io|v1beta1|ResourceClaim|32|35|38|
resource.k8s.io|v1beta1|ResourceClaimTemplate|32|35|38|
resource.k8s.io|v1beta1|ResourceSlice|32|35|38|
resource.k8s.io|v1beta2|DeviceClass|33|36|39|
resource.k8s.io|v1beta2|DeviceTaintRule|36|39|42|
resource.k8s.io|v1beta2|ResourceClaim|33|36|39|
resource.k8s.io|v1beta2|ResourceClaimTemplate|33|36|39|
resource.k8s.io|v1beta2|ResourceSlice|33|36|39|
scheduling.k8s.io|v1beta1|PriorityClass|11|14|22|scheduling.k8s.io/v1 PriorityClass
storage.k8s.io|v1|VolumeAttributesClass|34|||
storage.k8s.io|v1alpha1|CSIStorageCapacity|19|21|24|storage.k8s.io/v1beta1 CSIStorageCapacity
storage.k8s.io|v1alpha1|VolumeAttachment|9|21|24|storage.k8s.io/v1 VolumeAttachment
storage.k8s.io|v1alpha1|VolumeAttributesClass|29|32|35|storage.k8s.io/v1 VolumeAttributesClass
storage.k8s.io|v1beta1|CSIDriver|14|19|22|storage.k8s.io/v1 CSIDriver
storage.k8s.io|v1beta1|CSINode|14|17|22|storage.k8s.io/v1 CSINode
storage.k8s.io|v1beta1|CSIStorageCapacity|21|24|27|storage.k8s.io/v1 CSIStorageCapacity
storage.k8s.io|v1beta1|StorageClass|4|19|22|storage.k8s.io/v1 StorageClass
storage.k8s.io|v1beta1|VolumeAttachment|10|19|22|storage.k8s.io/v1 VolumeAttachment
storage.k8s.io|v1beta1|VolumeAttributesClass|31|34|37|storage.k8s.io/v1 VolumeAttributesClass
storagemigration.k8s.io|v1beta1|StorageVersionMigration|35|38|41|`;
