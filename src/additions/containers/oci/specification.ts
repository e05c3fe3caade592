/**
 * Makes the OCI runtime specification of a container, which runc reads from `config.json`. Models
 * opencontainers/runtime-spec config.md and config-linux.md, and the defaults of containerd for Kubernetes.
 */
import type { ContainerPrivileges } from '../../../kubernetes/ports/programs-port.ts';
import { capabilitiesOf } from './capabilities.ts';
import { type ContainerLimits, type Counted, type Resources, resourcesOf } from './resources.ts';
import { defaultSeccomp, type Seccomp } from './seccomp.ts';
import type { ProcessUser } from './users.ts';

export interface ProcessPlan {
  readonly argv: readonly string[];
  readonly env: readonly { readonly name: string; readonly value: string }[];
  readonly workingDirectory: string;
  readonly user: ProcessUser;
  readonly tty: boolean;
  readonly privileges: ContainerPrivileges;
  /** The capabilities that the machine can give. */
  readonly capabilities: readonly string[];
}

/** A file or folder of the machine at a path of the container. */
export interface BindMount {
  readonly containerPath: string;
  readonly source: string;
  readonly isReadOnly: boolean;
  /** True if the container also sees what the machine mounts in the volume later. Absent for false. */
  readonly propagatesHostMounts?: boolean;
  /** True if mounts inside of a read-only volume are read-only, too. Absent for false. */
  readonly isReadOnlyBelow?: boolean;
  /** True if no file in it can be executed. Absent for false. */
  readonly isData?: boolean;
}

export interface ContainerPlan {
  readonly process: ProcessPlan;
  readonly root: string;
  /** Empty if the container has the name of the machine. */
  readonly hostname: string;
  readonly binds: readonly BindMount[];
  /** The folder for `/dev/shm`, which the containers of a pod share. */
  readonly sharedMemory: string;
  /** The files of the namespaces that the containers of a pod share. Null for the namespace of the machine. */
  readonly namespaces: {
    readonly network: string | null;
    readonly ipc: string | null;
    readonly uts: string | null;
    /** `own` for a new one. */
    readonly pid: string | null;
  };
  /** Relative to the cgroup of the cluster. Null in a user namespace, which has no cgroups of its own and no limits. */
  readonly cgroup: string | null;
  readonly limits: ContainerLimits;
  readonly counted: Counted;
  /** The devices of the machine, for privileged containers. */
  readonly devices: readonly Device[];
  readonly security: SecurityPlan;
}

/** The profiles of the machine that the privileges of a container name. */
export interface SecurityPlan {
  /** The user's profile. Null if the privileges name none. */
  readonly seccomp: Seccomp | null;
  readonly appArmor: string | null;
  /** The name of the machine's architecture in images, such as `amd64`. */
  readonly architecture: string;
}

export interface Device {
  readonly path: string;
  readonly type: 'c' | 'b';
  readonly major: number;
  readonly minor: number;
  readonly fileMode: number;
  readonly uid: number;
  readonly gid: number;
}

interface Process {
  readonly terminal: boolean;
  readonly user: ProcessUser & { readonly umask?: number };
  readonly args: readonly string[];
  readonly env: readonly string[];
  readonly cwd: string;
  readonly capabilities: Readonly<Record<'bounding' | 'effective' | 'permitted', readonly string[]>>;
  readonly noNewPrivileges: boolean;
  readonly oomScoreAdj: number;
  readonly apparmorProfile?: string;
}

interface Mount {
  readonly destination: string;
  readonly type: string;
  readonly source: string;
  readonly options: readonly string[];
}

export interface Specification {
  readonly ociVersion: string;
  readonly process: Process;
  readonly root: { readonly path: string; readonly readonly: boolean };
  readonly hostname?: string;
  readonly mounts: readonly Mount[];
  readonly linux: {
    readonly cgroupsPath?: string;
    readonly namespaces: readonly { readonly type: string; readonly path?: string }[];
    readonly resources?: Resources;
    readonly devices: readonly Device[];
    readonly maskedPaths: readonly string[];
    readonly readonlyPaths: readonly string[];
    readonly seccomp?: Seccomp;
  };
}

/** If the machine runs out of memory, Linux ends a container rather than the cluster. */
const oomScoreAdj = 900;

const maskedPaths = [
  '/proc/acpi',
  '/proc/asound',
  '/proc/kcore',
  '/proc/keys',
  '/proc/latency_stats',
  '/proc/sched_debug',
  '/proc/scsi',
  '/proc/timer_list',
  '/proc/timer_stats',
  '/sys/devices/virtual/powercap',
  '/sys/firmware',
];
const readOnlyPaths = ['/proc/bus', '/proc/fs', '/proc/irq', '/proc/sys', '/proc/sysrq-trigger'];

/** Returns the process of a container, or of an additional command in it. */
export function processOf(plan: ProcessPlan): Process {
  const { argv, env, workingDirectory, user, tty, privileges, capabilities: available } = plan;
  const { isPrivileged = false, addedCapabilities: added = [], droppedCapabilities: dropped = [] } = privileges;
  const capabilities = capabilitiesOf({ isPrivileged, added, dropped, available });
  const variables = new Map(env.map(({ name, value }) => [name, value]));
  if (tty && !variables.has('TERM')) variables.set('TERM', 'xterm');
  return {
    terminal: tty,
    user,
    args: argv,
    env: Array.from(variables, ([name, value]) => `${name}=${value}`),
    cwd: workingDirectory === '' ? '/' : workingDirectory,
    capabilities: { bounding: capabilities, effective: capabilities, permitted: capabilities },
    noNewPrivileges: privileges.allowsPrivilegeEscalation === false,
    oomScoreAdj,
  };
}

export function specificationOf(plan: ContainerPlan): Specification {
  const { process: started, root, hostname, namespaces, cgroup, limits, devices, security } = plan;
  const { isPrivileged = false, hasUnmaskedProc = false, isRootReadOnly = false } = started.privileges;
  const showsAll = isPrivileged || hasUnmaskedProc;
  const program = processOf(started);
  const { appArmor } = security;
  return {
    ociVersion: '1.0.2',
    process: appArmor === null ? program : { ...program, apparmorProfile: appArmor },
    root: { path: root, readonly: isRootReadOnly },
    ...(hostname === '' || namespaces.uts === null ? {} : { hostname }),
    mounts: [...systemMounts(plan, isPrivileged), ...plan.binds.toSorted(byDepth).map(bindOf)],
    linux: {
      ...(cgroup === null ? {} : { cgroupsPath: cgroup, resources: resourcesOf(limits, isPrivileged, plan.counted) }),
      namespaces: [
        { type: 'mount' },
        ...namespaceOf('network', namespaces.network),
        ...namespaceOf('ipc', namespaces.ipc),
        ...namespaceOf('uts', namespaces.uts),
        ...namespaceOf('pid', namespaces.pid),
      ],
      devices: isPrivileged ? devices : [],
      maskedPaths: showsAll ? [] : maskedPaths,
      readonlyPaths: showsAll ? [] : readOnlyPaths,
      ...seccompOf(started.privileges, security, program.capabilities.bounding),
    },
  };
}

/** As in Kubernetes, system calls of privileged containers are not refused. */
function seccompOf(
  { seccomp, isPrivileged = false }: ContainerPrivileges,
  { seccomp: named, architecture }: SecurityPlan,
  capabilities: readonly string[],
): { readonly seccomp?: Seccomp } {
  if (seccomp === undefined || isPrivileged) return {};
  return { seccomp: named ?? defaultSeccomp(capabilities, architecture) };
}

function namespaceOf(type: string, path: string | null): readonly { readonly type: string; readonly path?: string }[] {
  if (path === null) return [];
  return [path === 'own' ? { type } : { type, path }];
}

function systemMounts({ sharedMemory, cgroup }: ContainerPlan, isPrivileged: boolean): readonly Mount[] {
  const safe = ['nosuid', 'noexec', 'nodev'];
  const access = isPrivileged ? 'rw' : 'ro';
  return [
    { destination: '/proc', type: 'proc', source: 'proc', options: safe },
    {
      destination: '/dev',
      type: 'tmpfs',
      source: 'tmpfs',
      options: ['nosuid', 'strictatime', 'mode=755', 'size=65536k'],
    },
    {
      destination: '/dev/pts',
      type: 'devpts',
      source: 'devpts',
      // A user namespace can lack the group.
      options: ['nosuid', 'noexec', 'newinstance', 'ptmxmode=0666', 'mode=0620', ...(cgroup === null ? [] : ['gid=5'])],
    },
    { destination: '/dev/mqueue', type: 'mqueue', source: 'mqueue', options: safe },
    { destination: '/sys', type: 'sysfs', source: 'sysfs', options: [...safe, access] },
    ...(cgroup === null
      ? []
      : [{ destination: '/sys/fs/cgroup', type: 'cgroup', source: 'cgroup', options: [...safe, 'relatime', access] }]),
    { destination: '/dev/shm', type: 'bind', source: sharedMemory, options: ['rbind', ...safe, 'rw'] },
  ];
}

/** A mount inside of another one comes after it. */
function byDepth(left: BindMount, right: BindMount): number {
  return depthOf(left) - depthOf(right);
}

function depthOf({ containerPath }: BindMount): number {
  return containerPath.split('/').filter((part) => part !== '').length;
}

function bindOf(mount: BindMount): Mount {
  const { containerPath, source, isReadOnly, isReadOnlyBelow = false } = mount;
  const access = isReadOnly ? (isReadOnlyBelow ? 'rro' : 'ro') : 'rw';
  const options = ['rbind', mount.propagatesHostMounts === true ? 'rslave' : 'rprivate', access];
  if (mount.isData === true) options.push('noexec');
  return { destination: containerPath, type: 'bind', source, options };
}
