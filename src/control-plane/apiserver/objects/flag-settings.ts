/**
 * Settings that kube-apiserver takes as flags, for clusters that stand in for it. Clusters of this project use the
 * defaults.
 */
import type { FeatureSettings, Features } from '../../../kubernetes/kinds/features/features.ts';

/** The admission plugins of kube-apiserver that can be disabled here. */
export const admissionPlugins = [
  'CertificateSubjectRestriction',
  'DefaultIngressClass',
  'DefaultStorageClass',
  'DefaultTolerationSeconds',
  'LimitRanger',
  'MutatingAdmissionPolicy',
  'MutatingAdmissionWebhook',
  'NamespaceLifecycle',
  'PersistentVolumeClaimResize',
  'PodSecurity',
  'Priority',
  'ResourceQuota',
  'RuntimeClass',
  'ServiceAccount',
  'StorageObjectInUseProtection',
  'ValidatingAdmissionPolicy',
  'ValidatingAdmissionWebhook',
] as const;

export type AdmissionPlugin = (typeof admissionPlugins)[number];

export interface FlagSettings extends FeatureSettings {
  /**
   * The API server creates only the initial objects that kube-apiserver creates. The others are for controllers, nodes
   * and the name server: service accounts, default classes and the Service `kube-dns`.
   */
  readonly isAlone?: boolean;
  readonly disabledAdmission?: readonly AdmissionPlugin[];
  /** Every user may do everything. */
  readonly allowsAll?: boolean;
  /** Requests without credentials are refused, except for those that check the health. */
  readonly refusesAnonymous?: boolean;
  /** The issuer in the tokens of service accounts. */
  readonly tokenIssuer?: string;
  /** API servers accept only tokens for one of these audiences. Absent: the issuer. */
  readonly apiAudiences?: readonly string[];
}

interface Flagged {
  readonly settings: { readonly flags?: FlagSettings };
  readonly features: Features;
}

export function isAdmissionOn({ settings, features }: Flagged, plugin: AdmissionPlugin): boolean {
  if (plugin === 'MutatingAdmissionPolicy' && !features.isEnabled(plugin)) return false;
  return settings.flags?.disabledAdmission?.includes(plugin) !== true;
}
