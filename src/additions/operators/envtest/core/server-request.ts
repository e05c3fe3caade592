/**
 * Parses and validates the command line of our `kube-apiserver` for envtest into a `ServerRequest`, which that program
 * sends to the process of its cluster.
 */
import { type FeatureFlags, readFeatureFlags } from './feature-flags.ts';
import { serverFlags } from './flag-tables.ts';
import { ineffectiveServerFlags } from './ineffective-flags.ts';
import { isPlugin, optionalPlugins, usualPlugins } from './plugin-tables.ts';
import { type FlagValues, lastOf, listOf, type ReadFlags, readFlags, refusal } from './read-flags.ts';
import { readServingFlags, type ServingFlags } from './serving-flags.ts';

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
  readonly enabledAdmission: readonly string[];
  readonly serviceRanges: readonly string[];
  readonly nodePortRange?: readonly [number, number];
  readonly notReadyTolerationSeconds: number;
  readonly unreachableTolerationSeconds: number;
  readonly advertiseAddress?: string;
  readonly omitsEndpoints: boolean;
  /** Both are absent if there is no audit log. */
  readonly auditPolicyFile?: string;
  readonly auditLogFile?: string;
  readonly features: FeatureFlags;
  readonly serving: ServingFlags;
  /** The flags that have no effect. */
  readonly ineffective: readonly string[];
  readonly etcd: EtcdSettings;
}

interface EtcdSettings {
  readonly servers: readonly string[];
  readonly prefix: string;
  readonly caFile?: string;
  readonly certFile?: string;
  readonly keyFile?: string;
}

export type ReadServerFlags =
  Exclude<ReadFlags, { readonly type: 'flags' }> | { readonly type: 'serve'; readonly request: ServerRequest };

/** The range that kube-apiserver has without the flag. envtest asks for the same. */
export const usualServiceRange = '10.0.0.0/24';

const usualTolerationSeconds = 300;
const numberFlags = ['secure-port', 'default-not-ready-toleration-seconds', 'default-unreachable-toleration-seconds'];
const authorizationModes = new Set(['AlwaysAllow', 'AlwaysDeny', 'ABAC', 'Webhook', 'RBAC', 'Node']);

export function readServerFlags(given: readonly string[]): ReadServerFlags {
  const read = readFlags(serverFlags, given);
  if (read.type !== 'flags') return read;
  const { values } = read;
  const problem = problemOf(values);
  if (problem !== null) return refusal(serverFlags, problem);
  const features = readFeatureFlags(values);
  if (typeof features === 'string') return refusal(serverFlags, features);
  const serving = readServingFlags(values);
  if (typeof serving === 'string') return refusal(serverFlags, serving);
  return { type: 'serve', request: requestOf(values, features, serving) };
}

function problemOf(values: FlagValues): string | null {
  const malformed = numberFlags.find((name) => !/^\d+$/.test(lastOf(values, name) ?? '0'));
  if (malformed !== undefined) {
    const text = JSON.stringify(lastOf(values, malformed));
    return `invalid argument ${text} for "--${malformed}" flag: strconv.ParseInt: parsing ${text}: invalid syntax`;
  }
  const port = lastOf(values, 'secure-port') ?? '6443';
  if (Number(port) < 1 || Number(port) > 65_535) {
    return `--secure-port ${port} must be between 1 and 65535, inclusive. It cannot be turned off with 0`;
  }
  if (listOf(values, 'etcd-servers').length === 0) return '--etcd-servers must be specified';
  const server = listOf(values, 'etcd-servers').find((each) => !/^(https?:\/\/)?[\w.:[\]-]+\/?$/.test(each));
  if (server !== undefined) return `--etcd-servers must be URLs such as http://127.0.0.1:2379, not ${server}`;
  for (const name of ['disable-admission-plugins', 'enable-admission-plugins']) {
    const plugin = listOf(values, name).find((each) => !isPlugin(each));
    if (plugin !== undefined) return `${name} plugin "${plugin}" is unknown`;
  }
  const mode = listOf(values, 'authorization-mode').find((each) => !authorizationModes.has(each));
  if (mode !== undefined) return `authorization-mode "${mode}" is not a valid mode`;
  const both = listOf(values, 'enable-admission-plugins').filter((each) =>
    listOf(values, 'disable-admission-plugins').includes(each),
  );
  if (both.length > 0)
    return `[${both.join(' ')}] in enable-admission-plugins and disable-admission-plugins overlapped`;
  const ports = lastOf(values, 'service-node-port-range');
  if (ports !== undefined && portRange(ports) === undefined) {
    return `invalid argument "${ports}" for "--service-node-port-range" flag: it must be a range such as 30000-32767`;
  }
  return null;
}

/** Reads `30000-32767`, `30000+2767` or a single port. */
function portRange(text: string): readonly [number, number] | undefined {
  const [, first, sign, second = first] = /^(\d+)(?:([-+])(\d+))?$/.exec(text) ?? [];
  const min = Number(first);
  const max = Number(second) + (sign === '+' ? Number(first) : 0);
  return min >= 1 && min <= max && max <= 65_535 ? [min, max] : undefined;
}

function requestOf(values: FlagValues, features: FeatureFlags, serving: ServingFlags): ServerRequest {
  const text = (name: string): string | undefined => lastOf(values, name);
  const modes = listOf(values, 'authorization-mode');
  const nodePortRange = portRange(text('service-node-port-range') ?? '');
  const policyFile = text('audit-policy-file');
  const logFile = text('audit-log-path');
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
    disabledAdmission: listOf(values, 'disable-admission-plugins').filter((plugin) => usualPlugins.has(plugin)),
    enabledAdmission: listOf(values, 'enable-admission-plugins').filter((plugin) => optionalPlugins.has(plugin)),
    serviceRanges: (text('service-cluster-ip-range') || usualServiceRange).split(',').map((range) => range.trim()),
    ...(nodePortRange === undefined ? {} : { nodePortRange }),
    notReadyTolerationSeconds: Number(text('default-not-ready-toleration-seconds') ?? usualTolerationSeconds),
    unreachableTolerationSeconds: Number(text('default-unreachable-toleration-seconds') ?? usualTolerationSeconds),
    ...optional('advertiseAddress', text('advertise-address')?.replace(/^(0\.0\.0\.0|.*:.*)$/, '')),
    omitsEndpoints: text('endpoint-reconciler-type') === 'none',
    ...(policyFile && logFile && logFile !== '-' ? { auditPolicyFile: policyFile, auditLogFile: logFile } : {}),
    features,
    serving,
    ineffective: ineffectiveServerFlags(values),
    etcd: {
      servers: listOf(values, 'etcd-servers').map((url) => (url.includes('://') ? url : `http://${url}`)),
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
