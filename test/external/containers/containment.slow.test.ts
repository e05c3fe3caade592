/**
 * Pods and images that try to change or read a file of the machine. Each test checks that the file stays as it was.
 * They need root, runc and a network namespace without other networks, as `.ci/alone` makes one.
 */
import { execFileSync } from 'node:child_process';
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { packLayer } from '../../../src/additions/containers/image-store/image-archive.ts';
import { pushLayers } from '../../../src/additions/containers/image-store/image-push.ts';
import { configBytes } from '../../../src/additions/containers/images/push-flow.ts';
import { registryOwner } from '../../../src/cluster/access.ts';
import { Cluster } from '../../../src/index.ts';
import { type ImageReference, parseReference } from '../../../src/node/images/reference.ts';
import { type Binary, kubectlBinaries } from '../kubectl/binaries.ts';
import { Kubectl } from '../kubectl/kubectl.ts';
import { containerBlocker } from './container-blocker.ts';
import { busybox } from './debian-images.ts';

const binary = kubectlBinaries().at(-1);
const tools = ['cat', 'echo', 'id', 'ln', 'ls', 'sh', 'sleep', 'touch', 'truncate'];

/** Returns why the tests cannot run here, or null. */
function blocker(): string | null {
  if (busybox === undefined) return 'they need busybox: run "apt-get install busybox-static"';
  if (binary === undefined) return 'they need kubectl';
  return containerBlocker();
}

const skipped = blocker();
const text = 'file of the machine\n';

describe.skipIf(skipped !== null)(`Containment ${skipped === null ? '' : `(skipped: ${skipped})`}`, () => {
  let cluster: Cluster;
  let kubectl: Kubectl;
  let root: string;
  let image: string;
  /** A folder of the machine with the file `key`. */
  let secret: string;
  /** A folder of the machine in which another one is mounted, with a file `key`, too. */
  let place: string;

  beforeAll(async () => {
    root = mkdtempSync(join(tmpdir(), 'threemaster-busybox-'));
    for (const name of ['bin', 'data', 'etc']) mkdirSync(join(root, name));
    copyFileSync(busybox ?? '', join(root, 'bin/busybox'));
    for (const tool of tools) symlinkSync('busybox', join(root, 'bin', tool));
    writeFileSync(join(root, 'data/of-image'), '');
    symlinkSync('/', join(root, 'top'));
    writeFileSync(join(root, 'etc/passwd'), 'alice:x:1000:1000::/:/bin/sh\n');
    writeFileSync(join(root, 'etc/group'), 'alice:x:1000:\ndocker:x:999:alice\n');
    place = mkdtempSync(join(tmpdir(), 'threemaster-mounts-'));
    for (const name of ['below', 'other']) mkdirSync(join(place, name));
    writeFileSync(join(place, 'other/key'), text);
    // Containers may not see what is mounted later.
    execFileSync('mount', ['--bind', join(place, 'other'), join(place, 'below')]);
    cluster = await Cluster.start({ nodes: 1, runtime: 'containers', registry: true, shareWithPods: [place] });
    kubectl = new Kubectl(binary as Binary, cluster.access.kubeconfigPath);
    ({ image } = await cluster.pushImage('test/busybox:1', { directory: root, entrypoint: ['sh'] }));
  });
  afterAll(async () => {
    await cluster?.stop();
    execFileSync('umount', [join(place, 'below')]);
    for (const folder of [root, place]) rmSync(folder, { recursive: true, force: true });
  });

  beforeEach(() => {
    secret = mkdtempSync(join(tmpdir(), 'threemaster-secret-'));
    writeFileSync(join(secret, 'key'), text, { mode: 0o600 });
  });
  afterEach(() => {
    expect(readFileSync(join(secret, 'key'), 'utf8')).toBe(text);
    expect(readdirSync(secret)).toEqual(['key']);
    expect(statSync(join(secret, 'key'))).toMatchObject({ mode: 0o100600, uid: 0, gid: 0 });
    rmSync(secret, { recursive: true });
  });

  /** Applies a pod with one container, and resolves when it has ended. */
  async function run(name: string, container: object, spec: object = {}): Promise<string> {
    await apply(name, container, spec);
    await cluster.waitFor(`pod/${name}`, ({ status }) => /Succeeded|Failed/.test(String(status?.['phase'])));
    return kubectl.ok(`logs ${name}`);
  }

  async function apply(name: string, container: object, spec: object = {}): Promise<void> {
    const containers = [{ name: 'main', image, ...container }];
    const usual = { restartPolicy: 'Never', terminationGracePeriodSeconds: 1, containers };
    await cluster.apply(
      JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { ...usual, ...spec } }),
    );
  }

  const mounted = (rest: object = {}) => ({ volumeMounts: [{ name: 'v', mountPath: '/v', ...rest }] });

  test.each([
    ['disk', {}],
    ['memory', { medium: 'Memory' }],
  ])('a subPath follows no link out of a volume on %s', async (where, emptyDir) => {
    const name = `link-${where}`;
    const link = { name: 'link', image, command: ['ln', '-s', secret, '/v/link'], ...mounted() };
    const command = ['sh', '-c', 'cat /v/key; echo changed > /v/key; touch /v/new'];
    const own = mounted({ subPath: 'link' });
    await apply(name, { command, ...own }, { initContainers: [link], volumes: [{ name: 'v', emptyDir }] });
    await expect.poll(() => kubectl.ok(`events --for pod/${name}`)).toContain('subPath "link" leads out of its volume');
  });

  test('a subPath of a volume in memory is created like its volume, and all users can write there', async () => {
    const command = ['sh', '-c', 'touch /v/file && ls /v'];
    const volumes = [{ name: 'v', emptyDir: { medium: 'Memory' } }];
    const own = mounted({ subPath: 'new/deep' });
    expect(await run('deep', { command, ...own }, { volumes, securityContext: { runAsUser: 1000 } })).toBe('file\n');
  });

  test('a subPath can be a file of a ConfigMap, or lead through a link within a folder of the machine', async () => {
    mkdirSync(join(place, 'one'));
    writeFileSync(join(place, 'one/file'), 'release one');
    symlinkSync(join(place, 'one'), join(place, 'current'));
    await kubectl.ok('create configmap keys --from-literal=a=text');
    const volumes = [
      { name: 'keys', configMap: { name: 'keys' } },
      { name: 'v', hostPath: { path: place } },
    ];
    const volumeMounts = [
      { name: 'keys', mountPath: '/etc/a', subPath: 'a' },
      { name: 'v', mountPath: '/v', subPath: 'current', readOnly: true },
    ];
    const log = await run('parts', { command: ['cat', '/etc/a', '/v/file'], volumeMounts }, { volumes });
    expect(log).toBe('textrelease one');
  });

  test('an environment variable cannot be read from a host file', async () => {
    writeFileSync(join(secret, 'key'), text);
    const link = { name: 'link', image, command: ['ln', '-s', join(secret, 'key'), '/v/env'], ...mounted() };
    const fileKeyRef = { volumeName: 'v', path: 'env', key: 'A' };
    const env = [{ name: 'A', valueFrom: { fileKeyRef } }];
    await apply(
      'variable',
      { command: ['ls'], env },
      { initContainers: [link], volumes: [{ name: 'v', emptyDir: {} }] },
    );
    await expect.poll(() => kubectl.ok('events --for pod/variable')).toContain('volume "v" has no file "env"');
  });

  test('the StopSignal of an image is never run as a command', async () => {
    const layer = await packLayer({ directory: root });
    const file = join(root, '../', `threemaster-layer-${process.pid}`);
    writeFileSync(file, layer.bytes);
    onTestFinished(() => rmSync(file));
    const config = configBytes({
      entrypoint: ['sleep', '1000'],
      command: [],
      env: [],
      workingDirectory: '/',
      stopSignal: `TERM 1; echo changed > ${secret}/key; #`,
      diffIds: [layer.diffId],
    });
    const reference = parseReference(`${cluster.access.registry}/test/evil:1`) as ImageReference;
    const layers = [{ digest: layer.digest, sizeBytes: layer.bytes.length, file }];
    const evil = await pushLayers(reference, { config, layers }, [registryOwner(cluster.access)]);
    await apply('evil', { image: evil });
    await expect
      .poll(() => kubectl.ok('events --for pod/evil'))
      .toContain('is no signal: expected a name such as SIGTERM');
    await kubectl.ok('delete pod evil');
  });

  test('a pod can set only namespaced sysctls', async () => {
    // The setting belongs to a network, so the machine would be safe even if the pod started.
    const setting = '/proc/sys/net/core/somaxconn';
    const before = readFileSync(setting, 'utf8');
    await apply(
      'kernel',
      { command: ['ls'] },
      { securityContext: { sysctls: [{ name: 'net.core.somaxconn', value: '77' }] } },
    );
    const pod = await cluster.waitFor('pod/kernel', ({ status }) => status?.['phase'] === 'Failed');
    expect(pod).toMatchObject({ status: { reason: 'SysctlForbidden' } });
    expect(readFileSync(setting, 'utf8')).toBe(before);
    const own = [{ name: 'net.ipv4.tcp_fin_timeout', value: '33' }];
    const command = ['cat', '/proc/sys/net/ipv4/tcp_fin_timeout'];
    expect(await run('own-kernel', { command }, { securityContext: { sysctls: own } })).toBe('33\n');
  });

  test('a pod with hostUsers: false is refused without user namespace support', async () => {
    await apply('users', { command: ['ls'] }, { hostUsers: false });
    await expect
      .poll(() => kubectl.ok('events --for pod/users'))
      .toContain("can't set `spec.hostUsers: false`, runtime does not support user namespaces");
  });

  test('a termination message cannot replace the folders of other containers', async () => {
    await apply('neighbour', { command: ['sleep', '1000'] });
    await cluster.waitFor('pod/neighbour', 'Ready');
    await apply('message', { command: ['ls'], terminationMessagePath: '/..' });
    await expect.poll(() => kubectl.ok('events --for pod/message')).toContain('"/.." is not a file');
    expect(await kubectl.ok('exec neighbour -- echo here')).toBe('here\n');
    await kubectl.ok('delete pod neighbour message');
  });

  test('a mount of the machine in a read-only volume is read-only, too', async () => {
    const command = ['sh', '-c', 'exec 2>&1; cat /v/below/key; echo changed > /v/below/key; echo "ended with $?"'];
    const own = mounted({ readOnly: true, recursiveReadOnly: 'Enabled' });
    const log = await run('below', { command, ...own }, { volumes: [{ name: 'v', hostPath: { path: place } }] });
    expect(log).toMatch(/^file of the machine\n.*Read-only file system\nended with 1\n/);
    expect(readFileSync(join(place, 'below/key'), 'utf8')).toBe(text);
  });

  test('no volume can take the place of the root', async () => {
    const volumes = [{ name: 'v', emptyDir: {} }];
    const at = (mountPath: string) => ({ command: ['ls'], volumeMounts: [{ name: 'v', mountPath }] });
    for (const [name, path] of Object.entries({ root: '/', up: '/bin/..', link: '/top' })) {
      await apply(name, at(path), { volumes });
      await expect.poll(() => kubectl.ok(`events --for pod/${name}`)).toContain('a volume cannot be mounted at /');
    }
  });

  test('only the end of a termination message is read', async () => {
    const log = '/dev/termination-log';
    await run('words', { command: ['sh', '-c', `truncate -s 3000M ${log}; echo the end >> ${log}`] });
    const end = await kubectl.ok('get pod words -o jsonpath={.status.containerStatuses[0].state.terminated.message}');
    expect([end.length, end.slice(-8)]).toEqual([4_096, 'the end\n']);
  });

  test('a container has the volumes of its image, and no groups that its pod refuses', async () => {
    const { image: declared } = await cluster.pushImage('test/groups:1', { directory: root, user: 'alice:alice' });
    expect(await run('groups', { image: declared, command: ['id'] })).toBe(
      'uid=1000(alice) gid=1000(alice) groups=1000(alice)\n',
    );
    const securityContext = { runAsUser: 1000, supplementalGroups: [7] };
    expect(await run('merged', { command: ['id'] }, { securityContext })).toContain('999(docker)');
    const strict = { ...securityContext, supplementalGroupsPolicy: 'Strict' };
    expect(await run('strict', { command: ['id'] }, { securityContext: strict })).toBe(
      'uid=1000(alice) gid=1000(alice) groups=7,1000(alice)\n',
    );
  });
});
