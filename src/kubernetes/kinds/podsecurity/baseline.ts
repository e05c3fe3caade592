/**
 * The checks of the Pod Security Standard `baseline`. Models k8s.io/pod-security-admission policy/check_*.go of that
 * level.
 */
import type { Container, Probe } from '../pod/types.ts';
import type { SecurityCheck } from './check.ts';
import { containersOf, counted, distinct, quotedList, settersOf } from './wording.ts';

const capabilities = new Set(
  (
    'AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE SETFCAP SETGID SETPCAP SETUID ' +
    'SYS_CHROOT'
  ).split(' '),
);
const profiles: ReadonlySet<string> = new Set(['RuntimeDefault', 'Localhost']);
const linuxTypes = ['', 'container_t', 'container_init_t', 'container_kvm_t'];
/** The allowed sysctls, with the first Kubernetes version that allows each. */
export const safeSysctls: ReadonlyMap<string, number> = new Map([
  ['kernel.shm_rmid_forced', 0],
  ['net.ipv4.ip_local_port_range', 0],
  ['net.ipv4.tcp_syncookies', 0],
  ['net.ipv4.ping_group_range', 0],
  ['net.ipv4.ip_unprivileged_port_start', 0],
  ['net.ipv4.ip_local_reserved_ports', 27],
  ['net.ipv4.tcp_keepalive_time', 29],
  ['net.ipv4.tcp_fin_timeout', 29],
  ['net.ipv4.tcp_keepalive_intvl', 29],
  ['net.ipv4.tcp_keepalive_probes', 29],
  ['net.ipv4.tcp_rmem', 32],
  ['net.ipv4.tcp_wmem', 32],
]);
const profileAnnotation = 'container.apparmor.security.beta.kubernetes.io/';

const appArmorProfile: SecurityCheck = ({ annotations, spec, containers }) => {
  const isBad = (type: string | undefined): boolean => type !== undefined && !profiles.has(type);
  const pod = spec.securityContext?.appArmorProfile?.type;
  const bad = containers.filter((each) => isBad(each.securityContext?.appArmorProfile?.type));
  const types = distinct([
    ...(isBad(pod) ? [pod as string] : []),
    ...bad.map((each) => each.securityContext?.appArmorProfile?.type as string),
  ]);
  const notes = Object.entries(annotations)
    .filter(([name, value]) => name.startsWith(profileAnnotation) && !/^$|^runtime\/default$|^localhost\//.test(value))
    .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
    .sort();
  const values = [...types, ...notes];
  if (values.length === 0) return null;
  const setters = settersOf(isBad(pod), names(bad));
  const all = [
    ...(setters === '' ? [] : [setters]),
    ...(notes.length === 0 ? [] : [counted('annotation', notes.length)]),
  ];
  return {
    reason: counted('forbidden AppArmor profile', values.length),
    detail: `${all.join(' and ')} must not set AppArmor profile type to ${quotedList(values)}`,
  };
};

export const addedCapabilities: SecurityCheck = ({ containers }) => {
  const forbidden = (each: Container): readonly string[] =>
    (each.securityContext?.capabilities?.add ?? []).filter((name) => !capabilities.has(name));
  const bad = containers.filter((each) => forbidden(each).length > 0);
  if (bad.length === 0) return null;
  const found = quotedList(distinct(bad.flatMap(forbidden)));
  const detail = `${containersOf(names(bad))} must not include ${found} in securityContext.capabilities.add`;
  return { reason: 'non-default capabilities', detail };
};

const hostNamespaces: SecurityCheck = ({ spec }) => {
  const shared = (['hostNetwork', 'hostPID', 'hostIPC'] as const).filter((name) => spec[name] === true);
  if (shared.length === 0) return null;
  return { reason: 'host namespaces', detail: shared.map((name) => `${name}=true`).join(', ') };
};

export const hostPaths: SecurityCheck = ({ spec }) => {
  const bad = (spec.volumes ?? []).filter((volume) => volume.hostPath !== undefined).map(({ name }) => name);
  if (bad.length === 0) return null;
  return { reason: 'hostPath volumes', detail: `${counted('volume', bad.length)} ${quotedList(bad)}` };
};

/** The handlers of RuntimeClasses that run programs with the permissions of the machine's user. */
export const outerHandlers: ReadonlySet<string> = new Set(['process', 'worker']);

/**
 * Refuses RuntimeClasses whose programs have the permissions of the machine's user, like those with host paths.
 * Kubernetes has no such classes.
 */
const outerRuntimes: SecurityCheck = ({ spec, handler }) => {
  if (!outerHandlers.has(handler)) return null;
  const detail = `runtimeClassName="${spec.runtimeClassName}" runs programs outside of Linux containers`;
  return { reason: 'runtime of the machine', detail };
};

const hostPorts: SecurityCheck = ({ containers }) => {
  const portsOf = (each: Container): readonly string[] =>
    (each.ports ?? []).flatMap(({ hostPort = 0 }) => (hostPort === 0 ? [] : [String(hostPort)]));
  const bad = containers.filter((each) => portsOf(each).length > 0);
  if (bad.length === 0) return null;
  const ports = distinct(bad.flatMap(portsOf));
  const uses = bad.length === 1 ? 'uses' : 'use';
  const detail = `${containersOf(names(bad))} ${uses} ${counted('hostPort', ports.length)} ${ports.join(', ')}`;
  return { reason: 'hostPort', detail };
};

/** Refuses probes and lifecycle hooks that set a host, because they could reach other machines. */
const probedHosts: SecurityCheck = ({ containers }, version) => {
  const bad = version < 34 ? [] : containers.filter((each) => hostsOf(each).length > 0);
  if (bad.length === 0) return null;
  const hosts = distinct(bad.flatMap(hostsOf));
  const uses = bad.length === 1 ? 'uses' : 'use';
  const what = counted('probe or lifecycle host', hosts.length);
  const detail = `${containersOf(distinct(names(bad)))} ${uses} ${what} ${quotedList(hosts)}`;
  return { reason: 'probe or lifecycle host', detail };
};

function hostsOf({ livenessProbe, readinessProbe, startupProbe, lifecycle }: Container): readonly string[] {
  const handlers = [livenessProbe, readinessProbe, startupProbe, lifecycle?.postStart, lifecycle?.preStop];
  return handlers.flatMap((handler) => {
    const { httpGet, tcpSocket } = (handler ?? {}) as Probe;
    return [httpGet?.host, tcpSocket?.host].filter((host): host is string => host !== undefined && host !== '');
  });
}

const privileged: SecurityCheck = ({ containers }) => {
  const bad = containers.filter((each) => each.securityContext?.privileged === true);
  if (bad.length === 0) return null;
  const detail = `${containersOf(names(bad))} must not set securityContext.privileged=true`;
  return { reason: 'privileged', detail };
};

export const processMounts: SecurityCheck = ({ containers }) => {
  const bad = containers.filter((each) => (each.securityContext?.procMount ?? 'Default') !== 'Default');
  if (bad.length === 0) return null;
  const types = quotedList(distinct(bad.map((each) => each.securityContext?.procMount ?? '')));
  return {
    reason: 'procMount',
    detail: `${containersOf(names(bad))} must not set securityContext.procMount to ${types}`,
  };
};

const linuxOptions: SecurityCheck = ({ spec, containers }, version) => {
  const allowed = version < 31 ? linuxTypes : [...linuxTypes, 'container_engine_t'];
  const isBad = ({ securityContext }: Pick<Container, 'securityContext'>): boolean => {
    const { type = '', user = '', role = '' } = securityContext?.seLinuxOptions ?? {};
    return !allowed.includes(type) || user !== '' || role !== '';
  };
  const pod = spec as Pick<Container, 'securityContext'>;
  const bad = containers.filter(isBad);
  const setters = settersOf(isBad(pod), names(bad));
  if (setters === '') return null;
  const all = [pod, ...bad].map(({ securityContext }) => securityContext?.seLinuxOptions ?? {});
  const types = distinct(all.map(({ type = '' }) => type).filter((type) => !allowed.includes(type)));
  const data = [
    ...(types.length === 0 ? [] : [`${counted('type', types.length)} ${quotedList(types)}`]),
    ...(all.some(({ user = '' }) => user !== '') ? ['user may not be set'] : []),
    ...(all.some(({ role = '' }) => role !== '') ? ['role may not be set'] : []),
  ];
  const detail = `${setters} set forbidden securityContext.seLinuxOptions: ${data.join('; ')}`;
  return { reason: 'seLinuxOptions', detail };
};

export const callFilters: SecurityCheck = ({ annotations, spec, containers }, version) => {
  if (version < 19) return annotatedFilters(annotations, names(containers));
  const isBad = (type: string | undefined): boolean => type !== undefined && !profiles.has(type);
  const pod = spec.securityContext?.seccompProfile?.type;
  const bad = containers.filter((each) => isBad(each.securityContext?.seccompProfile?.type));
  const setters = settersOf(isBad(pod), names(bad));
  if (setters === '') return null;
  const types = [...(isBad(pod) ? [pod] : []), ...bad.map((each) => each.securityContext?.seccompProfile?.type)];
  const values = quotedList(distinct(types as string[]));
  return {
    reason: 'seccompProfile',
    detail: `${setters} must not set securityContext.seccompProfile.type to ${values}`,
  };
};

/** Checks seccomp profiles in annotations, which Kubernetes used before version 1.19. */
function annotatedFilters(annotations: Readonly<Record<string, string>>, containers: readonly string[]) {
  const prefix = 'seccomp.security.alpha.kubernetes.io/pod';
  const keys = [prefix, ...containers.map((name) => `container.seccomp.security.alpha.kubernetes.io/${name}`)];
  const bad = keys
    .filter((key) => Object.hasOwn(annotations, key))
    .map((key) => [key, annotations[key] as string] as const)
    .filter(([, value]) => !/^(?:runtime|docker)\/default$|^localhost\//.test(value))
    .map(([key, value]) => `${key}=${JSON.stringify(value)}`);
  if (bad.length === 0) return null;
  const detail = `forbidden ${counted('annotation', bad.length)} ${distinct(bad).join(', ')}`;
  return { reason: 'seccompProfile', detail };
}

const kernelParameters: SecurityCheck = ({ spec }, version) => {
  const given = (spec.securityContext?.sysctls ?? []).map(({ name }) => name);
  const bad = given.filter((name) => (safeSysctls.get(name) ?? Number.POSITIVE_INFINITY) > Math.min(version, 999));
  return bad.length === 0 ? null : { reason: 'forbidden sysctls', detail: bad.join(', ') };
};

const windowsHost: SecurityCheck = ({ spec, containers }) => {
  const isBad = ({ securityContext }: Pick<Container, 'securityContext'>): boolean =>
    securityContext?.windowsOptions?.hostProcess === true;
  const isPod = isBad(spec as Pick<Container, 'securityContext'>);
  const setters = settersOf(isPod, names(containers.filter(isBad)));
  if (setters === '') return null;
  return { reason: 'hostProcess', detail: `${setters} must not set securityContext.windowsOptions.hostProcess=true` };
};

function names(containers: readonly Container[]): readonly string[] {
  return containers.map(({ name }) => name);
}

/** In the order of the messages in Kubernetes. */
export const baselineChecks: readonly SecurityCheck[] = [
  appArmorProfile,
  addedCapabilities,
  hostNamespaces,
  hostPaths,
  outerRuntimes,
  hostPorts,
  probedHosts,
  privileged,
  (pod, version) => (version >= 35 && pod.spec.hostUsers === false ? null : processMounts(pod, version)),
  linuxOptions,
  callFilters,
  kernelParameters,
  windowsHost,
];
