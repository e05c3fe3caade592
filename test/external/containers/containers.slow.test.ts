/**
 * Real Linux containers with kubectl, from images of Debian's static busybox. They need root, runc, and a network
 * namespace without other networks, as `.ci/alone` makes one.
 */
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { buildFolder } from '../../../src/additions/containers/image-archives.ts';
import { registryOwner } from '../../../src/cluster/access.ts';
import { Cluster } from '../../../src/index.ts';
import { findPackaged } from '../../support/installed.ts';
import { type Binary, kubectlBinaries } from '../kubectl/binaries.ts';
import { Kubectl } from '../kubectl/kubectl.ts';
import { containerBlocker } from './container-blocker.ts';
import { busybox, ImageRoot, redis } from './debian-images.ts';

const binary = kubectlBinaries().at(-1);
const tools = [
  'sh',
  'cat',
  'chmod',
  'echo',
  'grep',
  'httpd',
  'id',
  'ls',
  'nslookup',
  'sleep',
  'stty',
  'timeout',
  'touch',
  'tr',
  'true',
  'unshare',
  'wget',
];

/** Returns why the tests cannot run here, or null. */
function blocker(): string | null {
  if (busybox === undefined) return 'they need busybox: run "apt-get install busybox-static"';
  if (binary === undefined) return 'they need kubectl';
  return containerBlocker();
}

const skipped = blocker();

function manifest(image: string): string {
  return `
apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 2
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      terminationGracePeriodSeconds: 0
      containers:
      - name: web
        image: ${image}
        command: [sh, -c, 'echo "$HOSTNAME" > /tmp/index.html; exec httpd -f -p 80 -h /tmp']
        readinessProbe: { httpGet: { port: 80, path: / }, periodSeconds: 1 }
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Pod
metadata: { name: box }
spec:
  terminationGracePeriodSeconds: 20
  containers:
  - name: main
    image: ${image}
    command: [sh, -c, 'trap "echo bye; exit 0" TERM; echo hello; while :; do sleep 0.1; done']
---
apiVersion: v1
kind: Pod
metadata: { name: script }
spec:
  runtimeClassName: worker
  containers: [{ name: main, image: nginx }]
---
apiVersion: v1
kind: Pod
metadata: { name: greedy }
spec:
  restartPolicy: Never
  containers:
  - name: main
    image: ${image}
    command: [sh, -c, 'a=x; while :; do a=$a$a; done']
    resources: { limits: { memory: 16Mi } }
---
apiVersion: v1
kind: Pod
metadata: { name: limited }
spec:
  restartPolicy: Never
  securityContext: { runAsUser: 1000, runAsGroup: 1001, fsGroup: 2000 }
  volumes: [{ name: data, emptyDir: {} }, { name: fast, emptyDir: { medium: Memory } }]
  containers:
  - name: main
    image: ${image}
    command: [sh, -c, 'id; touch /data/a /fast/b /c; ls /data /fast; echo done > /dev/termination-log; exit 7']
    securityContext: { readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
    volumeMounts: [{ name: data, mountPath: /data }, { name: fast, mountPath: /fast }]
`;
}

const dockerfile = `
FROM test/busybox:1 AS work
RUN rm /bin/true && mkdir /made && echo made > /made/file && chmod 2755 /made

FROM work
ARG GREETING
ENV GREETING=$GREETING
WORKDIR /srv
COPY --chown=1000:2000 --chmod=750 . ./
COPY --from=work /made/file copy
USER 1000:2000
RUN --network=none echo "$GREETING in $(pwd)" && cat copy
ENTRYPOINT ["/bin/sh", "start.sh"]

FROM work AS failing
RUN echo why >&2; exit 7
`;

/** Two pods with the same host port at different addresses, and one in the network of the machine. */
function hostPortPods(image: string, node: string): string {
  const pod = (name: string, hostIP: string): string => `
apiVersion: v1
kind: Pod
metadata: { name: ${name} }
spec:
  nodeSelector: { kubernetes.io/hostname: node-0 }
  terminationGracePeriodSeconds: 0
  containers:
  - name: main
    image: ${image}
    command: [sh, -c, 'echo ${name} > /tmp/index.html; exec httpd -f -p 80 -h /tmp']
    ports: [{ containerPort: 80, hostPort: 8090, hostIP: ${hostIP} }]
    readinessProbe: { httpGet: { port: 80, path: / }, periodSeconds: 1 }
`;
  const client = `
apiVersion: v1
kind: Pod
metadata: { name: client }
spec:
  hostNetwork: true
  terminationGracePeriodSeconds: 0
  containers: [{ name: main, image: ${image}, command: [sleep, '1000'] }]
`;
  return [pod('local', '127.0.0.1'), pod('outer', node), client].join('---');
}

describe.skipIf(skipped !== null)(`Linux containers ${skipped === null ? '' : `(skipped: ${skipped})`}`, () => {
  let cluster: Cluster;
  let kubectl: Kubectl;
  let folder: string;

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'threemaster-busybox-'));
    for (const name of ['bin', 'etc', 'tmp']) mkdirSync(join(folder, name));
    copyFileSync(busybox ?? '', join(folder, 'bin/busybox'));
    for (const tool of tools) symlinkSync('busybox', join(folder, 'bin', tool));
    writeFileSync(join(folder, 'etc/passwd'), 'root:x:0:0:root:/:/bin/sh\n');
    cluster = await Cluster.start({ runtime: 'containers', registry: true });
    kubectl = new Kubectl(binary as Binary, cluster.access.kubeconfigPath);
    const { image } = await cluster.pushImage('test/busybox:1', { directory: folder, entrypoint: ['sh'] });
    await cluster.apply(manifest(image));
    await Promise.all(['pod/box', 'pod/script'].map((name) => cluster.waitFor(name, 'Ready')));
    await cluster.waitFor('deployment/web', 'Available');
  });
  afterAll(async () => {
    await cluster?.stop();
    rmSync(folder, { recursive: true, force: true });
  });

  test('exec returns output, input and exit code', async () => {
    expect(await kubectl.ok('logs box')).toBe('hello\n');
    expect(await kubectl.ok('exec -i box -- tr a-z A-Z', 'shout')).toBe('SHOUT');
    expect(await kubectl.run('exec box -- ls /nowhere')).toMatchObject({ code: 1 });
    const { stderr } = await kubectl.run('exec box -- nothing');
    expect(stderr).toContain('exec: "nothing": executable file not found in $PATH');
  });

  test('an ephemeral container shares the processes of its target, and only then', async () => {
    const firstProcess = async (name: string, options: string): Promise<string> => {
      const image = await kubectl.ok('get pod box -o jsonpath={.spec.containers[0].image}');
      await kubectl.ok(`debug box --image=${image} --profile=general -c ${name} ${options}-- cat /proc/1/cmdline`);
      const logs = async (): Promise<string> => (await kubectl.run(`logs box -c ${name}`)).stdout;
      await expect.poll(logs, { timeout: 20_000 }).not.toBe('');
      return logs();
    };
    expect(await firstProcess('joined', '--target=main ')).toContain('echo hello');
    expect(await firstProcess('alone', '')).toContain('/proc/1/cmdline');
  });

  test('containers and workers reach Services, names and each other', async () => {
    const replicas = new Set<string>();
    for (let count = 0; count < 4; count += 1) replicas.add(await kubectl.ok('exec box -- wget -qO- http://web'));
    expect(replicas.size).toBe(2);
    expect(replicas).toContain(await kubectl.ok('exec script -- wget -qO- http://web'));
    expect(await kubectl.ok('exec box -- nslookup web.default.svc.cluster.local')).toContain('Address: 127.');
    const address = await kubectl.ok('get pod script -o jsonpath={.status.podIP}');
    expect(await kubectl.ok(`exec box -- wget -qO- http://${address}`)).toContain('nginx');
  });

  test.each([
    ['closes pods to containers', { podSelector: { matchLabels: { app: 'web' } }, policyTypes: ['Ingress'] }],
    ['keeps containers from pods', { podSelector: {}, policyTypes: ['Egress'] }],
  ])('a NetworkPolicy %s, but names can be looked up', async (_what, spec) => {
    const policy = { apiVersion: 'networking.k8s.io/v1', kind: 'NetworkPolicy', metadata: { name: 'closed' }, spec };
    const get = async (): Promise<number> => (await kubectl.run('exec box -- timeout 1 wget -qO- http://web')).code;
    await cluster.apply(JSON.stringify(policy));
    await expect.poll(get, { timeout: 20_000 }).not.toBe(0);
    expect(await kubectl.ok('exec box -- nslookup web.default.svc.cluster.local')).toContain('Address: 127.');
    await kubectl.ok('delete networkpolicy closed');
    await expect.poll(get, { timeout: 20_000 }).toBe(0);
  });

  test('a host port forwards to its pod on the specified address', async () => {
    const image = await kubectl.ok('get pod box -o jsonpath={.spec.containers[0].image}');
    const node = await kubectl.ok('get pod box -o jsonpath={.status.hostIP}');
    const server = createServer().listen(8090, node);
    await cluster.apply(hostPortPods(image, node));
    await Promise.all(['pod/local', 'pod/client'].map((name) => cluster.waitFor(name, 'Ready')));
    const get = (pod: string, address: string) => kubectl.run(`exec ${pod} -- wget -qO- http://${address}:8090`);
    expect(await get('client', '127.0.0.1')).toMatchObject({ stdout: 'local\n' });
    // Another program has the port of the other pod.
    await expect.poll(() => kubectl.ok('events --for pod/outer')).toContain(`8090 (tcp) is not available at ${node}`);
    server.close();
    await cluster.waitFor('pod/outer', 'Ready');
    expect(await get('client', node)).toMatchObject({ stdout: 'outer\n' });
    expect(await get('box', node)).toMatchObject({ stdout: 'outer\n' });
    await kubectl.ok('delete pod outer');
    // Without a grace period, the pod is deleted before its containers have ended.
    await expect.poll(() => get('client', node), { timeout: 20_000 }).toMatchObject({ code: 1 });
  });

  test('a container that exceeds its memory limit is killed', async () => {
    const pod = await cluster.waitFor('pod/greedy', (found) => found.status?.['phase'] === 'Failed');
    expect(pod).toMatchObject({
      status: { containerStatuses: [{ state: { terminated: { reason: 'OOMKilled', exitCode: 137 } } }] },
    });
  });

  test('a container that runs out of memory before a slow node has noticed its start is OOMKilled', async () => {
    const { spec } = await cluster.api.get('pod/greedy');
    const names = ['greedy-0', 'greedy-1', 'greedy-2'];
    await cluster.slow(spec.nodeName, { runMs: 30, ofMs: 400 });
    try {
      for (const name of names) await cluster.api.create({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
      for (const name of names) {
        const pod = await cluster.waitFor(`pod/${name}`, (found) => found.status?.['phase'] === 'Failed');
        expect(pod.status.containerStatuses[0].state.terminated.reason).toBe('OOMKilled');
      }
    } finally {
      await cluster.resume(spec.nodeName);
    }
  });

  test('a container has the user, the privileges and the volumes of its pod', async () => {
    const pod = await cluster.waitFor('pod/limited', (found) => found.status?.['phase'] === 'Failed');
    const terminated = { exitCode: 7, message: 'done\n' };
    expect(pod).toMatchObject({ status: { containerStatuses: [{ state: { terminated } }] } });
    const log = await kubectl.ok('logs limited');
    expect(log).toContain('uid=1000 gid=1001 groups=1001,2000');
    expect(log).toContain('/c: Read-only file system');
    expect(log).toMatch(/\/data:\na\n\n\/fast:\nb/);
  });

  test('an image is built from a Dockerfile, on an image of the registry', async () => {
    const context = mkdtempSync(join(tmpdir(), 'threemaster-build-'));
    writeFileSync(join(context, 'Dockerfile'), dockerfile);
    writeFileSync(
      join(context, 'start.sh'),
      'echo "$GREETING from $(pwd)"; id -u; ls -ln /srv; ls -ld /made; [ -e /bin/true ] || echo gone\n',
    );
    writeFileSync(join(context, 'secret'), '');
    writeFileSync(join(context, '.dockerignore'), 'secret\nDockerfile\ncache\n');
    const own = { registry: cluster.access.registry ?? '', owner: registryOwner(cluster.access) };
    const settings = { dockerfile: null, arguments: { GREETING: 'hello' }, network: 'host', usesCache: true } as const;
    const cache = join(context, 'cache');
    let output = '';
    const build = (name: string, target: string | null) =>
      buildFolder(own, { image: name, directory: context, target, ...settings }, cache, (_stream, bytes) => {
        output += Buffer.from(bytes).toString();
      });
    const { image, imageId } = await build('test/built:1', '1');
    expect(output).toBe('hello in /srv\nmade\n');
    expect(await build('test/built:1', '1')).toMatchObject({ imageId });
    await expect(build('test/built:2', null)).rejects.toMatchObject({ exitCode: 7 });
    expect(output).toBe('hello in /srv\nmade\nwhy\n');
    await kubectl.ok(`run built --image=${image} --restart=Never`);
    await cluster.waitFor('pod/built', ({ status }) => status?.['phase'] === 'Succeeded');
    expect(await kubectl.ok('logs built')).toMatch(
      /^hello from \/srv\n1000\ntotal \d+\n-rw-r--r-- +\d+ 0 +0 .* copy\n-rwxr-x--- +\d+ 1000 +2000 .* start\.sh\ndrwxr-sr-x .* \/made\ngone\n$/,
    );
    writeFileSync(join(context, 'Dockerfile'), 'FROM test/none:1');
    await expect(build('test/built:2', null)).rejects.toThrow('test/none');
    rmSync(context, { recursive: true });
  });

  test('seccomp profiles refuse system calls, and a profile that is missing is named', async () => {
    const image = await kubectl.ok('get pod box -o jsonpath={.spec.containers[0].image}');
    const pod = (name: string, context: string): string => `
apiVersion: v1
kind: Pod
metadata: { name: ${name} }
spec:
  restartPolicy: Never
  securityContext: { ${context} }
  containers:
  - name: main
    image: ${image}
    command: [sh, -c, 'grep ^Seccomp: /proc/self/status; unshare --user true 2>&1; touch /file; chmod 600 /file 2>&1; echo $?']
`;
    const folder = '/var/lib/kubelet/seccomp';
    const profile = `threemaster-${process.pid}.json`;
    const refusal = { names: ['chmod', 'fchmodat'], action: 'SCMP_ACT_ERRNO' };
    mkdirSync(folder, { recursive: true });
    onTestFinished(() => rmSync(join(folder, profile)));
    writeFileSync(join(folder, profile), JSON.stringify({ defaultAction: 'SCMP_ACT_ALLOW', syscalls: [refusal] }));
    const named = (path: string): string => `seccompProfile: { type: Localhost, localhostProfile: ${path} }`;
    await cluster.apply(
      [
        pod('free', ''),
        pod('usual', 'seccompProfile: { type: RuntimeDefault }'),
        pod('own', named(profile)),
        pod('lost', named('none.json')),
        pod('armed', 'appArmorProfile: { type: Localhost, localhostProfile: none }'),
      ].join('---'),
    );
    const logOf = async (name: string): Promise<string> => {
      await cluster.waitFor(`pod/${name}`, ({ status }) => status?.['phase'] === 'Succeeded');
      return kubectl.ok(`logs ${name}`);
    };
    expect(await logOf('free')).toMatch(/^Seccomp:\t0\n0\n$/);
    expect(await logOf('usual')).toMatch(/^Seccomp:\t2\nunshare: .*Operation not permitted\n0\n$/);
    expect(await logOf('own')).toMatch(/^Seccomp:\t2\n[^]*chmod: \/file: Operation not permitted\n1\n$/);
    const eventsOf = (name: string) => kubectl.ok(`events --for pod/${name}`);
    await expect.poll(() => eventsOf('lost')).toContain(`cannot load seccomp profile "${folder}/none.json"`);
    await expect.poll(() => eventsOf('armed')).toContain('Cannot enforce AppArmor: ');
  });

  test.skipIf(findPackaged(redis, 'redis-tools') === null)(
    'redis from its Debian package serves other pods',
    async () => {
      using root = new ImageRoot();
      root.program(redis, '/usr/bin/redis-server').program('/usr/bin/redis-cli');
      const entrypoint = ['redis-server', '--protected-mode', 'no', '--save', ''];
      const { image } = await cluster.pushImage('test/redis:1', { directory: root.folder, entrypoint });
      await kubectl.ok(`run redis --image=${image} --port=6379 --expose`);
      await cluster.waitFor('pod/redis', 'Ready');
      await expect
        .poll(() => kubectl.run('exec redis -- redis-cli -h redis incr visits'), { timeout: 20_000 })
        .toMatchObject({
          stdout: '1\n',
        });
    },
  );

  test('a container that handles SIGTERM exits gracefully', async () => {
    const log = kubectl.start('logs -f box');
    let text = '';
    log.stdout?.on('data', (part: Buffer) => (text += part.toString()));
    await kubectl.ok('delete pod box');
    await expect.poll(() => text, { timeout: 10_000 }).toBe('hello\nbye\n');
  });
});
