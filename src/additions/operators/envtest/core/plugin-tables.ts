/**
 * Groups the admission plugins of kube-apiserver 1.36 by the effect that `--enable-admission-plugins` and
 * `--disable-admission-plugins` have on them in our stand-in for envtest.
 */
import { words } from './read-flags.ts';

/** Those that run unless they are disabled. */
export const usualPlugins: ReadonlySet<string> = words(`
  CertificateSubjectRestriction DefaultIngressClass DefaultStorageClass DefaultTolerationSeconds LimitRanger
  MutatingAdmissionPolicy MutatingAdmissionWebhook NamespaceLifecycle PersistentVolumeClaimResize PodSecurity Priority
  ResourceQuota RuntimeClass ServiceAccount StorageObjectInUseProtection TaintNodesByCondition
  ValidatingAdmissionPolicy ValidatingAdmissionWebhook
`);

/** Those that run only if they are enabled. */
export const optionalPlugins: ReadonlySet<string> = words('OwnerReferencesPermissionEnforcement');

/** Those that cannot be disabled, because their checks are part of the API server. */
export const permanentPlugins: ReadonlySet<string> = words('CertificateApproval CertificateSigning NodeRestriction');

/** Those that cannot be enabled, because they do not exist here. */
export const missingPlugins: ReadonlySet<string> = words(`
  AlwaysAdmit AlwaysDeny AlwaysPullImages ClusterTrustBundleAttest DenyServiceExternalIPs EventRateLimit
  ExtendedResourceToleration ImagePolicyWebhook JobValidation LimitPodHardAntiAffinityTopology NamespaceAutoProvision
  NamespaceExists NodeDeclaredFeatureValidator PodGroupProtection PodGroupWorkloadExists PodNodeSelector
  PodResizeValidator PodTolerationRestriction PodTopologyLabels
`);

export function isPlugin(name: string): boolean {
  return [usualPlugins, optionalPlugins, permanentPlugins, missingPlugins].some((plugins) => plugins.has(name));
}
