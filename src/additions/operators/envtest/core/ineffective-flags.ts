/**
 * Finds the flags of kube-apiserver and etcd that our stand-ins for envtest accept but ignore, so that the user is
 * warned of them.
 */
import { binaryVersionFlag } from './flag-tables.ts';
import { missingPlugins, permanentPlugins } from './plugin-tables.ts';
import { type FlagValues, lastOf, listOf, words } from './read-flags.ts';
import { isIgnoredRequestTimeout } from './serving-flags.ts';

/** Flags of kube-apiserver that change the settings. */
export const effectiveFlags: ReadonlySet<string> = words(`
  advertise-address allow-privileged anonymous-auth api-audiences audit-log-path audit-policy-file authorization-mode
  bind-address cert-dir client-ca-file default-not-ready-toleration-seconds default-unreachable-toleration-seconds
  disable-admission-plugins emulated-version enable-admission-plugins endpoint-reconciler-type etcd-cafile
  etcd-certfile etcd-keyfile etcd-prefix etcd-servers feature-gates runtime-config secure-port service-account-issuer
  service-account-key-file service-account-signing-key-file service-cluster-ip-range service-node-port-range
  goaway-chance request-timeout shutdown-delay-duration tls-cert-file tls-private-key-file token-auth-file version
`);

/** Values of other flags that describe what happens anyway. */
const usualValues: Readonly<Record<string, string>> = {
  'audit-log-format': 'json',
  'audit-log-maxage': '0',
  'audit-log-maxbackup': '0',
  'audit-log-maxsize': '0',
  'audit-log-mode': 'blocking',
  'audit-log-version': 'audit.k8s.io/v1',
  'enable-priority-and-fairness': 'false',
  v: '0',
};

/** Flags of etcd that are followed, or that only say where a single member keeps its files and finds itself. */
export const effectiveEtcdFlags: ReadonlySet<string> = words(`
  advertise-client-urls data-dir initial-advertise-peer-urls initial-cluster initial-cluster-state
  initial-cluster-token listen-client-http-urls listen-client-urls listen-peer-urls name unsafe-no-fsync version wal-dir
`);

/** Returns the flags of kube-apiserver, or the values of them, that have no effect. */
export function ineffectiveServerFlags(values: FlagValues): readonly string[] {
  const isFollowed = (name: string): boolean =>
    effectiveFlags.has(name) || name === binaryVersionFlag || usualValues[name] === lastOf(values, name);
  const ofList = (name: string, isIgnored: (value: string) => boolean): readonly string[] =>
    listOf(values, name).flatMap((value) => (isIgnored(value) ? `--${name}=${value}` : []));
  const hasPolicy = Boolean(lastOf(values, 'audit-policy-file'));
  return [
    ...[...values.keys()].filter((name) => !isFollowed(name)).map((name) => `--${name}`),
    ...ofList('enable-admission-plugins', (plugin) => missingPlugins.has(plugin)),
    ...ofList('disable-admission-plugins', (plugin) => permanentPlugins.has(plugin)),
    ...ofList('authorization-mode', (mode) => /^(AlwaysDeny|ABAC|Webhook)$/.test(mode)),
    ...ofList('advertise-address', (address) => address.includes(':')),
    ...ofList('request-timeout', isIgnoredRequestTimeout),
    // As in kube-apiserver, a log needs a policy, and a policy needs a log.
    ...ofList('audit-log-path', (path) => path === '-' || !hasPolicy),
    ...ofList('audit-policy-file', () => !lastOf(values, 'audit-log-path')),
  ];
}

export function ineffectiveEtcdFlags(values: FlagValues): readonly string[] {
  return [...values.keys()].filter((name) => !effectiveEtcdFlags.has(name)).map((name) => `etcd --${name}`);
}

/** Returns the text for the log and for `Warning` headers. */
export function warningText(flags: readonly string[]): string {
  return `ignored by threemaster: ${flags.join(', ')}`;
}
