/**
 * Settings that correspond to flags of kube-apiserver. They are set when a cluster stands in for a kube-apiserver
 * binary; ordinary clusters use the defaults.
 */
import type { FeatureSettings, Features } from '../../../kubernetes/kinds/features/features.ts';
import type { AuditSettings } from './audit/audit-log.ts';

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
  'TaintNodesByCondition',
  'ValidatingAdmissionPolicy',
  'ValidatingAdmissionWebhook',
] as const;

/** The admission plugins that are off by default. */
export const optionalPlugins = ['OwnerReferencesPermissionEnforcement'] as const;

export type AdmissionPlugin = (typeof admissionPlugins)[number];
type OptionalPlugin = (typeof optionalPlugins)[number];

export interface FlagSettings extends FeatureSettings {
  /**
   * The API server creates only the initial objects that kube-apiserver creates. The others are for controllers, nodes
   * and the name server: service accounts, default classes and the Service `kube-dns`.
   */
  readonly isAlone?: boolean;
  readonly disabledAdmission?: readonly AdmissionPlugin[];
  readonly enabledAdmission?: readonly OptionalPlugin[];
  /** The networks of Services, at most one for each IP family, such as `10.96.0.0/12`. The first one is primary. */
  readonly serviceRanges?: readonly string[];
  /** The first and the last node port. Default: 30000 and 32767. */
  readonly nodePortRange?: readonly [number, number];
  /** The seconds for which new pods tolerate a node that is not ready, and one that is unreachable. */
  readonly notReadyTolerationSeconds?: number;
  readonly unreachableTolerationSeconds?: number;
  /** The only address in the endpoints of the Service `kubernetes`. Default: one address for each API server. */
  readonly advertiseAddress?: string;
  /** The Service `kubernetes` gets no endpoints. */
  readonly omitsEndpoints?: boolean;
  /** Shortens the time limit of requests other than watches, logs and sessions, as `--request-timeout` does. */
  readonly requestTimeoutMs?: number;
  /**
   * In a graceful stop, `/readyz` fails for this time while requests are served, as with `--shutdown-delay-duration`.
   */
  readonly shutdownDelayMs?: number;
  /** The probability from 0 to 0.02 that a request makes its HTTP/2 client reconnect, as with `--goaway-chance`. */
  readonly goawayChance?: number;
  /** The audit log and its policy. Absent: there is none. */
  readonly audit?: AuditSettings;
  /** Texts for `Warning` headers in the first replies to each client. */
  readonly warnings?: readonly string[];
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

export function isOptionalAdmissionOn({ settings }: Flagged, plugin: OptionalPlugin): boolean {
  return settings.flags?.enabledAdmission?.includes(plugin) === true;
}
