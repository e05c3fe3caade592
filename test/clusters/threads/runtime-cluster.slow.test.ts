/**
 * Real programs as pods of a whole cluster: RuntimeClasses, addresses, restarts, and the cleanup after the end of a
 * node or the cluster.
 */

import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { filter, firstValueFrom, timeout } from 'rxjs';
import { afterEach, expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import type { Pod } from '../../../src/kubernetes/kinds/pod/types.ts';
import { directFetch } from '../../../src/platform/system/direct-fetch.ts';
import { isAlive } from '../../platform/io/processes.ts';
import { has } from '../../support/needs.ts';

let cluster: Cluster | undefined;

afterEach(async () => {
  await cluster?.stop();
  cluster = undefined;
});

function pod(name: string, container: object, spec: object = {}): string {
  const containers = [{ name: 'main', image: 'busybox', imagePullPolicy: 'IfNotPresent', ...container }];
  return JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { containers, ...spec } });
}

async function podNamed(name: string): Promise<Pod> {
  return (await cluster?.api.get(`pod/${name}`)) as unknown as Pod;
}

interface SeenEvent {
  readonly involvedObject: { readonly name: string };
  readonly reason: string;
  readonly message: string;
}

async function eventsOf(name: string): Promise<string> {
  const events = ((await cluster?.api.list('events')) ?? []) as unknown as readonly SeenEvent[];
  const own = events.filter(({ involvedObject }) => involvedObject.name === name);
  return own.map(({ reason, message }) => `${reason}: ${message}`).join('\n');
}

function speaks(address: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, address, () => {
      socket.destroy();
      resolve(true);
    });
    socket.on('error', () => resolve(false));
  });
}

test('a RuntimeClass selects the runtime, and a pod is rejected until its class exists', async () => {
  cluster = await Cluster.start({ masters: 1, nodes: 1 });
  const classes = await cluster.api.list('runtimeclasses');
  expect(classes.map(({ metadata }) => metadata.name).toSorted()).toEqual([
    'containers',
    'process',
    'simulated',
    'worker',
  ]);
  const commands = { worker: ['sh', '-c', 'exit 5'], process: ['node', '-e', 'process.exit(5)'] };
  for (const [name, command] of Object.entries(commands)) {
    await cluster.apply(pod(name, { command }, { runtimeClassName: name, restartPolicy: 'Never' }));
    await cluster.waitFor(`pod/${name}`, (object) => (object as unknown as Pod).status?.phase === 'Failed');
    expect((await podNamed(name)).status?.containerStatuses?.[0]?.state?.terminated?.exitCode).toBe(5);
  }
  expect(await eventsOf('worker')).toContain('it stands for the built-in program threemaster/shell');
  const later = pod('later', { command: ['sleep', '1000'] }, { runtimeClassName: 'later' });
  await expect(cluster.apply(later)).rejects.toThrow('pod rejected: RuntimeClass "later" not found');
  await cluster.apply('{ apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: { name: later }, handler: worker }');
  await cluster.apply(later);
  await cluster.waitFor('pod/later', 'Ready');
});

test('an image that the runtime does not know is not pulled', async () => {
  cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker' });
  await cluster.apply(pod('alien', { image: 'mysql:9' }));
  await expect.poll(() => eventsOf('alien'), { timeout: 30_000 }).toContain('there are threemaster/web');
  const reason = async () => (await podNamed('alien')).status?.containerStatuses?.[0]?.state?.waiting?.reason;
  await expect.poll(reason).toBeOneOf(['ErrImagePull', 'ImagePullBackOff']);
});

test('a container gets variables from a file that another one has written', async () => {
  cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker' });
  const volumeMounts = [{ name: 'config', mountPath: '/config' }];
  const writer = { name: 'writer', image: 'busybox', volumeMounts };
  const volumes = [{ name: 'config', emptyDir: {} }];
  const variable = (key: string, rest: object = {}) => ({
    name: key,
    valueFrom: { fileKeyRef: { volumeName: 'config', path: 'app.env', key, ...rest } },
  });
  const initContainers = [{ ...writer, command: ['sh', '-c', `echo "COLOUR='dark red'" > /config/app.env`] }];
  const env = [variable('COLOUR'), variable('NONE', { optional: true }), { name: 'ALL', value: '$(COLOUR) $(NONE)' }];
  const rest = { restartPolicy: 'Never', initContainers, volumes };
  await cluster.apply(pod('reads', { env, command: ['sh', '-c', 'echo "$ALL" > /dev/termination-log'] }, rest));
  const terminated = async () => (await podNamed('reads')).status?.containerStatuses?.[0]?.state?.terminated;
  await expect.poll(terminated).toMatchObject({ exitCode: 0, message: 'dark red $(NONE)\n' });
  await cluster.apply(pod('lacks', { env: [variable('NONE')] }, rest));
  const message = 'Error: environment variable key "NONE" not found in file "app.env" of volume "config"';
  await expect.poll(() => eventsOf('lacks')).toContain(`Failed: ${message}`);
});

test.runIf(has('loopbackNetwork'))('pods serve on their own addresses, even on the same port', async () => {
  cluster = await Cluster.start({ masters: 1, nodes: 2, runtime: 'worker' });
  const web = {
    image: 'threemaster/web',
    args: ['--port=8080'],
    readinessProbe: { httpGet: { path: '/', port: 8080 }, periodSeconds: 1 },
  };
  for (const name of ['one', 'two', 'three']) await cluster.apply(pod(name, web));
  for (const name of ['one', 'two', 'three']) await cluster.waitFor(`pod/${name}`, 'Ready');
  const addresses = await Promise.all(
    ['one', 'two', 'three'].map(async (name) => (await podNamed(name)).status?.podIP ?? ''),
  );
  expect(new Set(addresses).size).toBe(3);
  for (const address of addresses) {
    expect(address).toMatch(/^127\./);
    expect(await speaks(address, 8_080)).toBe(true);
  }
});

test('replicas of a server have the same port, even after their node was killed', async () => {
  cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker' });
  for (const name of ['one', 'two']) {
    const manifest = JSON.parse(pod(name, { image: 'threemaster/web', args: ['--port=8080'] })) as object;
    await cluster.apply(JSON.stringify({ ...manifest, metadata: { name, labels: { app: 'web' } } }));
  }
  const spec = { selector: { app: 'web' }, ports: [{ port: 8080 }] };
  await cluster.apply(JSON.stringify({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec }));
  const { port } = await cluster.publish('web');
  const ask = async (): Promise<string | undefined> =>
    /\b(one|two)\b/.exec(await (await directFetch(`http://127.0.0.1:${port}/`)).text())?.[1];
  const answering = async () => [await ask(), await ask()].sort();
  await expect.poll(answering, { timeout: 60_000 }).toEqual(['one', 'two']);
  await cluster.kill('node-0');
  await cluster.restart('node-0');
  await expect.poll(answering, { timeout: 60_000 }).toEqual(['one', 'two']);
});

test('a crashed program is restarted, and a restarted kubelet finds running programs', async () => {
  cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'process' });
  await cluster.apply(pod('dies', { command: ['node', '-e', 'process.exit(1)'] }));
  await cluster.waitFor(
    'pod/dies',
    (object) => ((object as unknown as Pod).status?.containerStatuses?.[0]?.restartCount ?? 0) >= 2,
  );
  await cluster.apply(pod('stays', { command: ['node', '-e', 'setTimeout(() => {}, 999999)'] }));
  await cluster.waitFor('pod/stays', 'Ready');
  const before = (await podNamed('stays')).status?.containerStatuses?.[0]?.containerID;
  await cluster.kill('node-0/kubelet');
  await cluster.restart('node-0/kubelet');
  await cluster.ready();
  expect((await podNamed('stays')).status?.containerStatuses?.[0]).toMatchObject({
    containerID: before,
    restartCount: 0,
  });
});

test('killing a node or stopping the cluster removes all its processes and files', async () => {
  cluster = await Cluster.start({ masters: 1, nodes: 2 });
  const folder = dirname(cluster.kubeconfigPath);
  const started = async (name: string, node: string): Promise<number> => {
    const command = [
      'node',
      '-e',
      'fs.writeFileSync(process.env.KEPT, String(process.pid)); setTimeout(() => {}, 999999)',
    ];
    const env = [{ name: 'KEPT', value: join(folder, name) }];
    await cluster?.apply(pod(name, { command, env }, { nodeName: node, runtimeClassName: 'process' }));
    await expect
      .poll(() => existsSync(join(folder, name)) && readFileSync(join(folder, name), 'utf8'))
      .toMatch(/^\d+$/);
    return Number(readFileSync(join(folder, name), 'utf8'));
  };
  const first = await started('first', 'node-0');
  const second = await started('second', 'node-1');
  const gone = firstValueFrom(
    cluster.events$.pipe(
      filter(({ type }) => type === 'killed'),
      timeout(5_000),
    ),
  );
  await cluster.kill('node-0');
  await gone;
  await expect.poll(() => isAlive(first)).toBe(false);
  expect(isAlive(second)).toBe(true);
  await cluster.stop();
  await expect.poll(() => isAlive(second), { timeout: 5_000 }).toBe(false);
  await expect.poll(() => existsSync(folder)).toBe(false);
});

test('killing the cluster process removes its programs and their files', async () => {
  const scripts = await mkdtemp(join(tmpdir(), 'threemaster-script-'));
  const pidFile = join(scripts, 'pid');
  const program = `fs.writeFileSync(${JSON.stringify(pidFile)}, String(process.pid)); setTimeout(() => {}, 999999)`;
  const script = `
    import { Cluster } from '#threemaster';
    const cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'process' });
    await cluster.apply(${JSON.stringify(pod('left', { command: ['node', '-e', program] }))});
    await cluster.waitFor('pod/left', 'Ready');
    console.log(cluster.kubeconfigPath);
  `.replace('#threemaster', pathToFileURL(resolve('dist/index.js')).href);
  const path = join(scripts, 'cluster.mjs');
  await writeFile(path, script);
  const child = spawn(process.execPath, [path], { stdio: ['ignore', 'pipe', 'inherit'] });
  const parts: Buffer[] = [];
  child.stdout.on('data', (bytes: Buffer) => parts.push(bytes));
  const nodes = (): string => join(dirname(Buffer.concat(parts).toString('utf8').trim()), 'nodes');
  await expect.poll(() => parts.length, { timeout: 20_000 }).toBeGreaterThan(0);
  await expect.poll(() => existsSync(pidFile) && readFileSync(pidFile, 'utf8')).toMatch(/^\d+$/);
  const pid = Number(readFileSync(pidFile, 'utf8'));
  expect(isAlive(pid)).toBe(true);
  child.kill('SIGKILL');
  await expect.poll(() => isAlive(pid), { timeout: 10_000 }).toBe(false);
  // On Windows, the next cluster removes the files.
  if (has('shell')) await expect.poll(() => existsSync(nodes()), { timeout: 10_000 }).toBe(false);
  for (const folder of [dirname(nodes()), scripts]) await rm(folder, { recursive: true, force: true });
});

test('top and autoscalers see the usage of a real program', async () => {
  cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker' });
  const burns = 'while true; do i=0; while [ $i -lt 200 ]; do i=$((i+1)); done; sleep 0.01; done';
  const labels = { app: 'burner' };
  const containers = [{ name: 'main', image: 'busybox', command: ['sh', '-c', burns] }];
  await cluster.apply(
    JSON.stringify({
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: 'burner' },
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
    }),
  );
  await cluster.waitFor('deployment/burner', 'Available');
  const cpu = { name: 'cpu', target: { type: 'AverageValue', averageValue: '5m' } };
  await cluster.apply(
    JSON.stringify({
      apiVersion: 'autoscaling/v2',
      kind: 'HorizontalPodAutoscaler',
      metadata: { name: 'burner' },
      spec: {
        maxReplicas: 2,
        scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'burner' },
        metrics: [{ type: 'Resource', resource: cpu }],
      },
    }),
  );
  const isGrown = (object: unknown): boolean => (object as { readonly spec: { replicas: number } }).spec.replicas === 2;
  await cluster.waitFor('deployment/burner', isGrown, { timeoutMs: 60_000 });
}, 120_000);
