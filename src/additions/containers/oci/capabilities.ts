/** The capabilities of Linux containers. Models the defaults of containerd (oci/spec.go) and its handling in CRI. */

/** All capabilities of Linux 6, by their numbers. */
const allCapabilities: readonly string[] = [
  'CHOWN',
  'DAC_OVERRIDE',
  'DAC_READ_SEARCH',
  'FOWNER',
  'FSETID',
  'KILL',
  'SETGID',
  'SETUID',
  'SETPCAP',
  'LINUX_IMMUTABLE',
  'NET_BIND_SERVICE',
  'NET_BROADCAST',
  'NET_ADMIN',
  'NET_RAW',
  'IPC_LOCK',
  'IPC_OWNER',
  'SYS_MODULE',
  'SYS_RAWIO',
  'SYS_CHROOT',
  'SYS_PTRACE',
  'SYS_PACCT',
  'SYS_ADMIN',
  'SYS_BOOT',
  'SYS_NICE',
  'SYS_RESOURCE',
  'SYS_TIME',
  'SYS_TTY_CONFIG',
  'MKNOD',
  'LEASE',
  'AUDIT_WRITE',
  'AUDIT_CONTROL',
  'SETFCAP',
  'MAC_OVERRIDE',
  'MAC_ADMIN',
  'SYSLOG',
  'WAKE_ALARM',
  'BLOCK_SUSPEND',
  'AUDIT_READ',
  'PERFMON',
  'BPF',
  'CHECKPOINT_RESTORE',
];

const defaultCapabilities: readonly string[] = [
  'AUDIT_WRITE',
  'CHOWN',
  'DAC_OVERRIDE',
  'FOWNER',
  'FSETID',
  'KILL',
  'MKNOD',
  'NET_BIND_SERVICE',
  'NET_RAW',
  'SETFCAP',
  'SETGID',
  'SETPCAP',
  'SETUID',
  'SYS_CHROOT',
];

export interface CapabilityChanges {
  readonly isPrivileged: boolean;
  /** Names without `CAP_`, or `ALL`. */
  readonly added: readonly string[];
  readonly dropped: readonly string[];
  /** Those that this process has, such as `CAP_KILL`. In a container it can lack some. */
  readonly available: readonly string[];
}

/** Returns the capabilities in a line of `/proc/PID/status`, such as `CapBnd:	000001ffffffffff`. */
export function capabilitiesIn(status: string, line: string): readonly string[] {
  const bits = BigInt(`0x${new RegExp(`^${line}:\\s*([0-9a-f]+)`, 'm').exec(status)?.[1] ?? '0'}`);
  return allCapabilities.filter((_, number) => ((bits >> BigInt(number)) & 1n) === 1n).map((name) => `CAP_${name}`);
}

/** Returns the capabilities in the form of OCI, such as `CAP_KILL`. `ALL` is applied before the single names. */
export function capabilitiesOf({ isPrivileged, added, dropped, available }: CapabilityChanges): readonly string[] {
  const adds = added.map(bareName);
  const drops = new Set(dropped.map(bareName));
  const isEmpty = !isPrivileged && drops.has('ALL');
  const start = isEmpty ? [] : isPrivileged || adds.includes('ALL') ? allCapabilities : defaultCapabilities;
  const kept = isPrivileged ? start : start.filter((name) => !drops.has(name));
  const wanted = adds.filter((name) => name !== 'ALL' && !drops.has(name));
  const all = [...new Set([...kept, ...wanted])].sort().map((name) => `CAP_${name}`);
  return all.filter((name) => available.includes(name));
}

function bareName(name: string): string {
  return name.toUpperCase().replace(/^CAP_/, '');
}
