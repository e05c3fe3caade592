/** What the flags of kube-apiserver ask for. */
import { type FeatureFlags, readFeatureFlags } from './feature-flags.ts';
import { serverFlags } from './flag-tables.ts';
import { type FlagValues, lastOf, listOf, type ReadFlags, readFlags, refusal } from './read-flags.ts';

/** The settings for the API server of a cluster. Paths are as the user typed them. */
export interface ServerRequest {
  readonly host: string;
  readonly port: number;
  /** The folder for the certificate of the server, if no files are given. */
  readonly certFolder: string;
  readonly certFile?: string;
  readonly keyFile?: string;
  readonly clientCaFile?: string;
  readonly tokenKeyFile?: string;
  readonly acceptedKeyFiles: readonly string[];
  readonly tokenIssuer?: string;
  readonly apiAudiences: readonly string[];
  readonly tokenAuthFile?: string;
  readonly allowsAll: boolean;
  readonly refusesAnonymous: boolean;
  readonly disabledAdmission: readonly string[];
  /** The first two numbers of the addresses of Services. */
  readonly serviceNetwork: string;
  readonly features: FeatureFlags;
  readonly etcd: EtcdPlace;
}

interface EtcdPlace {
  readonly servers: readonly string[];
  readonly prefix: string;
  readonly caFile?: string;
  readonly certFile?: string;
  readonly keyFile?: string;
}

export type ReadServerFlags =
  | Exclude<ReadFlags, { readonly type: 'flags' }>
  /** `warning` names the flags without effect; null if there are none. */
  | { readonly type: 'serve'; readonly request: ServerRequest; readonly warning: string | null }
  | { readonly type: 'version' };

/** Flags that change the settings, or whose usual value describes what happens anyway. */
export const effectiveFlags: ReadonlySet<string> = new Set([
  'allow-privileged',
  'anonymous-auth',
  'api-audiences',
  'authorization-mode',
  'bind-address',
  'cert-dir',
  'client-ca-file',
  'disable-admission-plugins',
  'emulated-version',
  'enable-admission-plugins',
  'etcd-cafile',
  'etcd-certfile',
  'etcd-keyfile',
  'etcd-prefix',
  'etcd-servers',
  'feature-gates',
  'runtime-config',
  'secure-port',
  'service-account-issuer',
  'service-account-key-file',
  'service-account-signing-key-file',
  'service-cluster-ip-range',
  'tls-cert-file',
  'tls-private-key-file',
  'token-auth-file',
]);

/** The admission plugins of kube-apiserver 1.36 that run unless they are disabled, and can be disabled here. */
export const usualPlugins = wordsOf(`
  CertificateSubjectRestriction DefaultIngressClass DefaultStorageClass DefaultTolerationSeconds LimitRanger
  MutatingAdmissionPolicy MutatingAdmissionWebhook NamespaceLifecycle PersistentVolumeClaimResize PodSecurity Priority
  ResourceQuota RuntimeClass ServiceAccount StorageObjectInUseProtection ValidatingAdmissionPolicy
  ValidatingAdmissionWebhook
`);
/** Those that have no switch here. What they check is part of the API server, or does not exist here. */
const fixedPlugins = wordsOf(`
  CertificateApproval CertificateSigning ClusterTrustBundleAttest JobValidation NodeDeclaredFeatureValidator
  NodeRestriction PodGroupProtection PodGroupWorkloadExists PodResizeValidator PodTopologyLabels TaintNodesByCondition
`);
/** Those that run only if they are enabled, and do not exist here. */
const missingPlugins = wordsOf(`
  AlwaysAdmit AlwaysDeny AlwaysPullImages DenyServiceExternalIPs EventRateLimit ExtendedResourceToleration
  ImagePolicyWebhook LimitPodHardAntiAffinityTopology NamespaceAutoProvision NamespaceExists
  OwnerReferencesPermissionEnforcement PodNodeSelector PodTolerationRestriction
`);
const plugins = new Set([...usualPlugins, ...fixedPlugins, ...missingPlugins]);
const authorizationModes = new Set(['AlwaysAllow', 'AlwaysDeny', 'ABAC', 'Webhook', 'RBAC', 'Node']);

export function readServerFlags(given: readonly string[]): ReadServerFlags {
  const read = readFlags(serverFlags, given);
  if (read.type !== 'flags') return read;
  const { values } = read;
  if (lastOf(values, 'version') === 'true') return { type: 'version' };
  const problem = problemOf(values);
  if (problem !== null) return refusal(serverFlags, problem);
  const features = readFeatureFlags(values);
  if (typeof features === 'string') return refusal(serverFlags, features);
  return { type: 'serve', request: requestOf(values, features), warning: warningOf(values) };
}

function problemOf(values: FlagValues): string | null {
  const port = lastOf(values, 'secure-port') ?? '6443';
  if (!/^\d+$/.test(port)) {
    const text = JSON.stringify(port);
    return `invalid argument ${text} for "--secure-port" flag: strconv.ParseInt: parsing ${text}: invalid syntax`;
  }
  if (Number(port) < 1 || Number(port) > 65_535) {
    return `--secure-port ${port} must be between 1 and 65535, inclusive. It cannot be turned off with 0`;
  }
  if (listOf(values, 'etcd-servers').length === 0) return '--etcd-servers must be specified';
  for (const name of ['disable-admission-plugins', 'enable-admission-plugins']) {
    const plugin = listOf(values, name).find((each) => !plugins.has(each));
    if (plugin !== undefined) return `${name} plugin "${plugin}" is unknown`;
  }
  const mode = listOf(values, 'authorization-mode').find((each) => !authorizationModes.has(each));
  if (mode !== undefined) return `authorization-mode "${mode}" is not a valid mode`;
  const range = lastOf(values, 'service-cluster-ip-range');
  if (range !== undefined && !/^\d{1,3}(\.\d{1,3}){3}\/\d{1,2}(,.*)?$/.test(range)) {
    return `--service-cluster-ip-range must start with an IPv4 range such as 10.0.0.0/24, not ${range}`;
  }
  return null;
}

function requestOf(values: FlagValues, features: FeatureFlags): ServerRequest {
  const text = (name: string): string | undefined => lastOf(values, name);
  const modes = listOf(values, 'authorization-mode');
  const enabled = listOf(values, 'enable-admission-plugins');
  const [first = '10', second = '0'] = (text('service-cluster-ip-range') ?? '10.0.0.0/24').split('.');
  return {
    host: text('bind-address') ?? '127.0.0.1',
    port: Number(text('secure-port') ?? 6443),
    certFolder: text('cert-dir') ?? '/var/run/kubernetes',
    ...optional('certFile', text('tls-cert-file')),
    ...optional('keyFile', text('tls-private-key-file')),
    ...optional('clientCaFile', text('client-ca-file')),
    ...optional('tokenKeyFile', text('service-account-signing-key-file')),
    acceptedKeyFiles: values.get('service-account-key-file') ?? [],
    // The first issuer is in new tokens.
    ...optional('tokenIssuer', values.get('service-account-issuer')?.[0]),
    apiAudiences: listOf(values, 'api-audiences'),
    ...optional('tokenAuthFile', text('token-auth-file')),
    allowsAll: modes.length === 0 || modes.includes('AlwaysAllow'),
    refusesAnonymous: text('anonymous-auth') === 'false',
    disabledAdmission: listOf(values, 'disable-admission-plugins').filter(
      (plugin) => usualPlugins.has(plugin) && !enabled.includes(plugin),
    ),
    serviceNetwork: `${first}.${second}`,
    features,
    etcd: {
      servers: listOf(values, 'etcd-servers'),
      prefix: text('etcd-prefix') ?? '/registry',
      ...optional('caFile', text('etcd-cafile')),
      ...optional('certFile', text('etcd-certfile')),
      ...optional('keyFile', text('etcd-keyfile')),
    },
  };
}

function optional<Name extends string>(name: Name, value: string | undefined): { readonly [key in Name]?: string } {
  return value === undefined || value === '' ? {} : ({ [name]: value } as { readonly [key in Name]?: string });
}

/** Returns one line about everything that was given and has no effect. */
function warningOf(values: FlagValues): string | null {
  const flags = [...values.keys()].filter((name) => !effectiveFlags.has(name)).map((name) => `--${name}`);
  const absent = listOf(values, 'enable-admission-plugins').filter((name) => missingPlugins.has(name));
  const modes = listOf(values, 'authorization-mode').filter((mode) => /^(AlwaysDeny|ABAC|Webhook)$/.test(mode));
  const without = [...flags, ...absent, ...modes.map((mode) => `--authorization-mode=${mode}`)];
  return without.length === 0 ? null : `warning: without effect here: ${without.join(', ')}`;
}

function wordsOf(text: string): ReadonlySet<string> {
  return new Set(text.trim().split(/\s+/));
}
