/** The specification of a Linux container: what runc gets for the settings of a pod. */
import { describe, expect, test } from 'vitest';
import { findAppArmor } from '../../../../src/additions/containers/oci/apparmor.ts';
import { capabilitiesIn } from '../../../../src/additions/containers/oci/capabilities.ts';
import { parseSeccomp, type Seccomp } from '../../../../src/additions/containers/oci/seccomp.ts';
import { type ContainerPlan, specificationOf } from '../../../../src/additions/containers/oci/specification.ts';
import type { ContainerPrivileges } from '../../../../src/kubernetes/ports/programs-port.ts';

const capabilities = capabilitiesIn('CapInh:\t0000000000000000\nCapBnd:\t000001ffffffffff\n', 'CapBnd');

function plan(privileges: ContainerPrivileges = {}, rest: Partial<ContainerPlan> = {}): ContainerPlan {
  return {
    process: {
      argv: ['sh'],
      env: [
        { name: 'A', value: 'image' },
        { name: 'A', value: 'pod' },
      ],
      workingDirectory: '',
      user: { uid: 0, gid: 0, additionalGids: [] },
      tty: false,
      privileges,
      capabilities,
    },
    root: '/root',
    hostname: 'web',
    binds: [],
    sharedMemory: '/pod/shm',
    namespaces: { network: '/pod/net', ipc: '/pod/ipc', uts: '/pod/uts', pid: 'own' },
    cgroup: 'cluster/web',
    limits: { memoryLimitBytes: 0, cpuLimitMillis: 0, cpuRequestMillis: 0 },
    counted: { swap: true, processes: true },
    devices: [{ path: '/dev/fuse', type: 'c', major: 10, minor: 229, fileMode: 0o666, uid: 0, gid: 0 }],
    security: { seccomp: null, appArmor: null, architecture: 'amd64' },
    ...rest,
  };
}

test('a later variable replaces an earlier one, and the working directory is the root if nothing else is set', () => {
  const { process } = specificationOf(plan());
  expect(process).toMatchObject({ args: ['sh'], env: ['A=pod'], cwd: '/', terminal: false, noNewPrivileges: false });
});

test('the containers of a pod share its network, its IPC and its host name, but not their processes', () => {
  const { linux, hostname } = specificationOf(plan());
  expect(hostname).toBe('web');
  expect(linux.namespaces).toEqual([
    { type: 'mount' },
    { type: 'network', path: '/pod/net' },
    { type: 'ipc', path: '/pod/ipc' },
    { type: 'uts', path: '/pod/uts' },
    { type: 'pid' },
  ]);
});

test('a pod with the namespaces of the machine has no namespaces of its own, and no host name', () => {
  const namespaces = { network: null, ipc: null, uts: null, pid: null };
  const found = specificationOf(plan({}, { namespaces }));
  expect(found.linux.namespaces).toEqual([{ type: 'mount' }]);
  expect(found).not.toHaveProperty('hostname');
});

test('a volume within another one is mounted after it', () => {
  const binds = ['/data/inner/deep', '/data', '/data/inner'].map((containerPath) => ({
    containerPath,
    source: `/volumes${containerPath}`,
    isReadOnly: containerPath === '/data',
  }));
  const own = specificationOf(plan({}, { binds })).mounts.slice(-3);
  expect(own.map(({ destination }) => destination)).toEqual(['/data', '/data/inner', '/data/inner/deep']);
  expect(own.map(({ options }) => options.at(-1))).toEqual(['ro', 'rw', 'rw']);
});

test.each([
  [true, 'rro'],
  [false, 'ro'],
])('mounts in a read-only volume are read-only, too: %s', (isReadOnlyBelow, access) => {
  const bind = { containerPath: '/data', source: '/volume', isReadOnly: true, isReadOnlyBelow };
  expect(specificationOf(plan({}, { binds: [bind] })).mounts.at(-1)?.options).toEqual(['rbind', 'rprivate', access]);
});

test.each([
  [false, 'rprivate'],
  [true, 'rslave'],
])('host mounts propagate into the container: %s', (propagatesHostMounts, propagation) => {
  const bind = { containerPath: '/data', source: '/volume', isReadOnly: false, propagatesHostMounts };
  expect(specificationOf(plan({}, { binds: [bind] })).mounts.at(-1)?.options).toEqual(['rbind', propagation, 'rw']);
});

test('a container in a user namespace has no limits', () => {
  const limits = { memoryLimitBytes: 1_000, cpuLimitMillis: 0, cpuRequestMillis: 0 };
  const { linux, mounts } = specificationOf(plan({}, { cgroup: null, limits }));
  expect(linux).not.toHaveProperty('resources');
  expect(mounts.map(({ type }) => type)).not.toContain('cgroup');
  const limited = specificationOf(plan({}, { limits }));
  expect(limited.linux).toHaveProperty('resources.memory.limit', 1_000);
  expect(limited.mounts.map(({ type }) => type)).toContain('cgroup');
});

test('the files of an image that is a volume cannot be executed', () => {
  const bind = { containerPath: '/data', source: '/image', isReadOnly: true, isData: true };
  const { options } = specificationOf(plan({}, { binds: [bind] })).mounts.at(-1) ?? {};
  expect(options).toEqual(['rbind', 'rprivate', 'ro', 'noexec']);
});

describe('privileges', () => {
  test('an ordinary container has few capabilities and no devices', () => {
    const { process, linux } = specificationOf(plan());
    expect(process.capabilities.effective).toContain('CAP_NET_BIND_SERVICE');
    expect(process.capabilities.effective).not.toContain('CAP_SYS_ADMIN');
    expect(linux).toMatchObject({ devices: [], resources: { devices: [{ allow: false }] } });
    expect(linux.readonlyPaths).toContain('/proc/sys');
  });

  test('a privileged container has all of them, and sees everything', () => {
    const { process, linux, mounts } = specificationOf(plan({ isPrivileged: true }));
    expect(process.capabilities.effective).toContain('CAP_SYS_ADMIN');
    expect(linux).toMatchObject({ devices: [{ path: '/dev/fuse' }], maskedPaths: [], readonlyPaths: [] });
    expect(mounts.find(({ destination }) => destination === '/sys')?.options).toContain('rw');
  });

  test.each<[string, ContainerPrivileges, string[]]>([
    ['all are dropped', { droppedCapabilities: ['ALL'] }, []],
    ['one is left', { droppedCapabilities: ['ALL'], addedCapabilities: ['NET_ADMIN'] }, ['CAP_NET_ADMIN']],
    [
      '`ALL` is both added and dropped',
      { droppedCapabilities: ['ALL'], addedCapabilities: ['ALL', 'KILL'] },
      ['CAP_KILL'],
    ],
    ['names can have a prefix', { droppedCapabilities: ['all'], addedCapabilities: ['CAP_KILL'] }, ['CAP_KILL']],
  ])('%s', (_name, privileges, expected) => {
    expect(specificationOf(plan(privileges)).process.capabilities.bounding).toEqual(expected);
  });

  test('a container can have everything but one capability', () => {
    const privileges = { addedCapabilities: ['ALL'], droppedCapabilities: ['SYS_ADMIN'] };
    const { bounding } = specificationOf(plan(privileges)).process.capabilities;
    expect(bounding).toContain('CAP_NET_ADMIN');
    expect(bounding).not.toContain('CAP_SYS_ADMIN');
  });

  test('a container has no capabilities that the machine lacks', () => {
    const { process } = plan({ isPrivileged: true });
    const few = { ...process, capabilities: capabilitiesIn('CapBnd:\t0000000000000021', 'CapBnd') };
    const { permitted } = specificationOf(plan({}, { process: few })).process.capabilities;
    expect(permitted).toEqual(['CAP_CHOWN', 'CAP_KILL']);
  });

  test('supports a read-only root and no_new_privs', () => {
    const found = specificationOf(plan({ isRootReadOnly: true, allowsPrivilegeEscalation: false }));
    expect(found).toMatchObject({ root: { readonly: true }, process: { noNewPrivileges: true } });
  });
});

describe('security profiles', () => {
  const seccompOf = (privileges: ContainerPrivileges, seccomp: Seccomp | null = null) => {
    const security = { seccomp, appArmor: null, architecture: 'amd64' };
    return specificationOf(plan(privileges, { security })).linux.seccomp as
      | { readonly syscalls: readonly { readonly names: readonly string[] }[] }
      | undefined;
  };
  const byDefault = { seccomp: { type: 'default' } } as const;

  test('without a profile, or for a privileged container, no system call is refused', () => {
    expect(seccompOf({})).toBeUndefined();
    expect(seccompOf({ ...byDefault, isPrivileged: true })).toBeUndefined();
  });

  test('the default profile refuses what the container has no capability for', () => {
    const refused = (privileges: ContainerPrivileges) => seccompOf(privileges)?.syscalls.flatMap(({ names }) => names);
    expect(refused(byDefault)).toEqual(expect.arrayContaining(['mount', 'unshare', 'clone3', 'reboot', 'keyctl']));
    const ofAdmin = refused({ ...byDefault, addedCapabilities: ['SYS_ADMIN'] });
    expect(ofAdmin).toEqual(expect.arrayContaining(['reboot', 'keyctl']));
    expect(ofAdmin).not.toContain('mount');
    expect(ofAdmin).not.toContain('clone3');
  });

  test('a profile of the user is passed on, and a bad one is refused with its path', () => {
    const profile = parseSeccomp('{"defaultAction":"SCMP_ACT_LOG"}', '/a.json');
    expect(seccompOf({ seccomp: { type: 'named', name: 'a.json' } }, profile)).toBe(profile);
    expect(() => parseSeccomp('{', '/a.json')).toThrow('cannot load seccomp profile "/a.json": ');
    expect(() => parseSeccomp('[]', '/a.json')).toThrow('it has no defaultAction');
  });

  test('an AppArmor profile must be loaded', () => {
    const loaded = 'docker-default (enforce)\nmine (complain)\n';
    expect(findAppArmor(undefined, false, null)).toBe(null);
    expect(findAppArmor({ type: 'default' }, false, loaded)).toBe('docker-default');
    expect(findAppArmor({ type: 'default' }, true, null)).toBe(null);
    expect(findAppArmor({ type: 'named', name: 'mine' }, false, loaded)).toBe('mine');
    expect(() => findAppArmor({ type: 'named', name: 'other' }, false, loaded)).toThrow('"other" is not loaded');
    expect(() => findAppArmor({ type: 'default' }, false, '')).toThrow('none of the profiles');
    expect(() => findAppArmor({ type: 'default' }, false, null)).toThrow('AppArmor is not enabled on the host');
    const security = { seccomp: null, appArmor: 'mine', architecture: 'amd64' };
    expect(specificationOf(plan({}, { security })).process).toMatchObject({ apparmorProfile: 'mine' });
  });
});
