/**
 * The system calls that Linux refuses to a container. The default profile refuses those that change the machine or
 * reach other processes, unless the container has the capability for them. Models the section `linux.seccomp` of
 * opencontainers/runtime-spec config-linux.md, and the purpose of the default profiles of Docker and containerd. These
 * list what is allowed instead.
 */

interface Condition {
  readonly index: number;
  readonly value: number;
  readonly valueTwo?: number;
  readonly op: 'SCMP_CMP_EQ' | 'SCMP_CMP_MASKED_EQ';
}

interface Rule {
  readonly names: readonly string[];
  readonly action: 'SCMP_ACT_ERRNO';
  readonly errnoRet: number;
  readonly args?: readonly Condition[];
}

/** The profile in the form of OCI. Profiles of users are passed on as they are. */
export type Seccomp = Readonly<Record<string, unknown>>;

const notPermitted = 1;
const notImplemented = 38;

/** The refused system calls, with the capabilities that allow them. */
const refused: readonly (readonly [capability: string, names: string])[] = [
  ['CAP_SYS_ADMIN', 'fanotify_init fsconfig fsmount fsopen fspick lookup_dcookie mount mount_setattr move_mount'],
  ['CAP_SYS_ADMIN', 'open_tree pivot_root quotactl quotactl_fd setdomainname sethostname setns'],
  ['CAP_SYS_ADMIN', 'swapoff swapon umount umount2 unshare'],
  ['CAP_BPF', 'bpf'],
  ['CAP_PERFMON', 'perf_event_open'],
  ['CAP_DAC_READ_SEARCH', 'open_by_handle_at'],
  ['CAP_SYS_BOOT', 'kexec_file_load kexec_load reboot'],
  ['CAP_SYS_MODULE', 'create_module delete_module finit_module init_module query_module'],
  ['CAP_SYS_NICE', 'mbind migrate_pages move_pages set_mempolicy set_mempolicy_home_node'],
  ['CAP_SYS_PACCT', 'acct'],
  ['CAP_SYS_RAWIO', 'ioperm iopl'],
  ['CAP_SYS_TIME', 'clock_adjtime clock_adjtime64 clock_settime clock_settime64 settimeofday stime'],
  ['CAP_SYS_TTY_CONFIG', 'vhangup'],
  // No capability allows these. Old or powerful, they have often been used to leave containers.
  ['', '_sysctl add_key io_uring_enter io_uring_register io_uring_setup kcmp keyctl nfsservctl request_key'],
  ['', 'sysfs uselib userfaultfd ustat vm86 vm86old'],
];

/** The flags of `clone` that create namespaces: mount, cgroup, uts, ipc, user, pid, net. */
const namespaceFlags = [
  0x0002_0000, 0x0200_0000, 0x0400_0000, 0x0800_0000, 0x1000_0000, 0x2000_0000, 0x4000_0000,
] as const;
/** The family of sockets that reach the host of a virtual machine. */
const familyVsock = 40;

const architectures: Readonly<Record<string, readonly string[]>> = {
  amd64: ['SCMP_ARCH_X86_64', 'SCMP_ARCH_X86', 'SCMP_ARCH_X32'],
  arm64: ['SCMP_ARCH_AARCH64', 'SCMP_ARCH_ARM'],
};

/** Returns the default profile for a container with these capabilities, such as `CAP_KILL`. */
export function defaultSeccomp(capabilities: readonly string[], architecture: string): Seccomp {
  const names = refused.flatMap(([capability, calls]) => (capabilities.includes(capability) ? [] : calls.split(' ')));
  const isAdmin = capabilities.includes('CAP_SYS_ADMIN');
  const known = architectures[architecture];
  return {
    defaultAction: 'SCMP_ACT_ALLOW',
    ...(known === undefined ? {} : { architectures: known }),
    syscalls: [
      refusal(names),
      refusal(['socket'], [{ index: 0, value: familyVsock, op: 'SCMP_CMP_EQ' }]),
      ...(isAdmin ? [] : namespaceRefusals()),
    ],
  };
}

function namespaceRefusals(): readonly Rule[] {
  return [
    ...namespaceFlags.map((flag) =>
      refusal(['clone'], [{ index: 0, value: flag, valueTwo: flag, op: 'SCMP_CMP_MASKED_EQ' }]),
    ),
    // Its flags are in memory, where they cannot be checked. Programs then use `clone`.
    { ...refusal(['clone3']), errnoRet: notImplemented },
  ];
}

function refusal(names: readonly string[], args?: readonly Condition[]): Rule {
  return { names, action: 'SCMP_ACT_ERRNO', errnoRet: notPermitted, ...(args === undefined ? {} : { args }) };
}

/** Parses a profile of the user. Throws an error with a message for users. */
export function parseSeccomp(text: string, path: string): Seccomp {
  const problem = (reason: string): Error => new Error(`cannot load seccomp profile "${path}": ${reason}`);
  let profile: unknown;
  try {
    profile = JSON.parse(text);
  } catch (error) {
    throw problem((error as Error).message);
  }
  const { defaultAction } = (profile ?? {}) as { readonly defaultAction?: unknown };
  if (typeof defaultAction !== 'string') throw problem('it has no defaultAction');
  return profile as Seccomp;
}
