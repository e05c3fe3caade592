/** What faults do to the processes, connections and files of `worker` pods in simulation. */

import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { stress } from '../../../../src/lab.ts';
import { endedPodVisibleMs } from '../../../../src/node/kubelet/limits.ts';
import { temporaryProject } from '../../../platform/io/user-modules/projects.ts';
import { podLog } from '../../../support/pod-log.ts';
import { decidePowerFailures } from '../../../support/power-failures.ts';

const server = `import { createServer } from 'node:http';
  let count = 0;
  createServer((request, response) => response.end(String(request.url === '/ready' || ++count))).listen(80);`;
const sink = `import { createServer } from 'node:net';
  createServer((peer) => peer.on('error', () => {}).on('data', (bytes) => console.log(...String(bytes)))).listen(80);`;

/** Runs each module as a pod of that name behind a Service, on a node of its own. */
async function start(modules: Record<string, string>, { seed = 1, container = {}, masters = 1 } = {}) {
  const names = Object.keys(modules);
  const folder = temporaryProject(Object.fromEntries(names.map((name) => [`${name}.mjs`, modules[name]])));
  const images = Object.fromEntries(names.map((name) => [name, join(folder, `${name}.mjs`)]));
  const cluster = await Cluster.start({
    masters,
    nodes: names.length,
    runtime: 'worker',
    images,
    simulated: { seed },
    log: () => {},
  });
  onTestFinished(() => cluster.stop());
  for (const [index, name] of names.entries()) {
    const containers = [{ name, image: name, volumeMounts: [{ name: 'data', mountPath: '/data' }], ...container }];
    const spec = {
      nodeName: `node-${index}`,
      tolerations: [{ operator: 'Exists' }],
      containers,
      volumes: [{ name: 'data', emptyDir: {} }],
    };
    await cluster.apply([
      {
        apiVersion: 'v1',
        kind: 'Service',
        metadata: { name },
        spec: { selector: { name }, ports: [{ name: 'web', port: 80 }] },
      },
      { apiVersion: 'v1', kind: 'Pod', metadata: { name, labels: { name } }, spec },
    ]);
    await cluster.waitFor(
      `pod/${name}`,
      ({ status }) =>
        status?.containerStatuses?.[0].state.waiting?.reason !== 'ContainerCreating' &&
        status?.containerStatuses !== undefined,
    );
    await cluster.sleep(500);
  }
  const after = async (durationMs: number, name = names.at(-1)) => {
    await cluster.sleep(durationMs);
    return (await podLog(cluster, name)).trimEnd();
  };
  return { cluster, after };
}

const client = (code: string) => `import { connect } from 'node:net';
  setInterval(() => {}, 60_000);
  const socket = connect(80, 'sink').resume().on('end', () => console.log('end')).on('error', ({ code }) => console.log(code));
  ${code}`;

test.each(['pod/watcher', 'node-1'])(
  'after a pause of %s, overdue timers run before the data that has arrived',
  async (target) => {
    const beating = `import { createServer } from 'node:net';
    createServer((peer) => setInterval(() => peer.write('x'), 100)).listen(80);`;
    const watcher = client(`const timeout = setTimeout(() => console.log('timer'), 1000);
    socket.on('data', () => timeout.refresh()).setTimeout(1500, () => console.log('socket'));`);
    const { cluster, after } = await start({ sink: beating, watcher });
    expect(await after(2_000)).toBe('');
    await cluster.pause(target);
    await cluster.sleep(3_000);
    await cluster.resume(target);
    expect((await after(500)).split('\n').sort()).toEqual(['socket', 'timer']);
  },
);

test('each process has its own origin for performance.now and hrtime', async () => {
  const clocks = `console.log(JSON.stringify({
    nowMs: performance.now(),
    errorMs: Math.abs(performance.timeOrigin + performance.now() - Date.now()),
    bootMs: Date.now() - Number(process.hrtime.bigint()) / 1e6,
  }));
  setInterval(() => {}, 60_000);`;
  const { after } = await start({ sink, one: clocks, other: clocks });
  const [one, other] = [JSON.parse(await after(500, 'one')), JSON.parse(await after(0, 'other'))];
  expect(Math.max(one.nowMs, other.nowMs)).toBeLessThan(1_100);
  expect(Math.max(one.errorMs, other.errorMs)).toBeLessThan(1);
  expect(Math.abs(one.bootMs - other.bootMs)).toBeGreaterThan(10_000);
});

test('a partition holds bytes in silence, and they arrive in order with the next retransmission', async () => {
  const writing = client('for (const digit of [1, 2, 3]) setTimeout(() => socket.write(String(digit)), digit * 1000);');
  const { cluster, after } = await start({ sink, writing });
  await cluster.isolate('pod/sink');
  expect([await after(20_000), await after(0, 'sink')]).toEqual(['', '']);
  await cluster.heal();
  expect([await after(5_000, 'sink'), await after(2_000, 'sink')]).toEqual(['', '1\n2\n3']);
});

test.each([
  ['killed', (cluster) => cluster.kill('pod/writing'), 'x'],
  ['deleted', (cluster) => cluster.api.delete('pod/writing', { body: { gracePeriodSeconds: 1 } }), ''],
])('the held bytes of a %s pod', async (_, end, arrived) => {
  const writing = client(`if (Date.now() % 1e6 < 4000) setTimeout(() => socket.write('x'), 1000);`);
  const { cluster, after } = await start({ sink, writing });
  await cluster.isolate('pod/sink');
  await cluster.sleep(2_000);
  await end(cluster);
  await cluster.sleep(3_000);
  await cluster.heal();
  expect(await after(10_000, 'sink')).toBe(arrived);
});

test('only keep-alive notices a node that dies behind a partition', async () => {
  const { cluster, after } = await start({
    sink,
    quiet: client(''),
    probing: client('socket.setKeepAlive(true, 1000);'),
  });
  await cluster.isolate('node-0');
  await cluster.kill('node-0');
  expect([await after(9_000), await after(3_000), await after(0, 'quiet')]).toEqual(['', 'ETIMEDOUT', '']);
});

test('a pause stops timers, a clock fault reaches them, and a deletion sends SIGTERM', async () => {
  const { cluster, after } = await start({
    clock: `setInterval(() => console.log(Date.now()), 1000); process.on('SIGTERM', console.log);`,
  });
  await cluster.pause('pod/clock');
  expect(await after(5_000)).toBe('');
  await cluster.resume('pod/clock');
  await cluster.sleep(100);
  await cluster.faults.run({ steps: [{ skewClock: 'node-0', by: '1h', for: '1500ms' }] });
  await cluster.api.delete('pod/clock');
  const [first, second, signal] = (await after(100)).split('\n');
  expect([Math.round((second - first) / 1_000), signal]).toEqual([3_601, 'SIGTERM 15']);
});

test.each([
  [true, 1],
  [false, 0],
])('after deletePods with graceful: %s, %i pods remain while the process shuts down', async (graceful, count) => {
  const slow = `${server} process.on('SIGTERM', () => setTimeout(() => process.exit(), 1_500));`;
  const { cluster } = await start({ slow });
  await cluster.faults.run({ steps: [{ deletePods: 'pod/slow', graceful }] });
  await cluster.sleep(1_000);
  expect(await cluster.api.list('pods')).toHaveLength(count);
  await cluster.sleep(1_000 + endedPodVisibleMs);
  expect(await cluster.api.list('pods')).toEqual([]);
});

test('a kill of the pod keeps all writes, and one of its node only what was synced', async () => {
  const disk = `import fs from 'node:fs';
    process.chdir('/data');
    setInterval(() => {}, 60_000);
    if (fs.existsSync('synced')) console.log(['synced', 'log', 'state'].map((name) => fs.readFileSync(name, 'utf8')).join());
    else {
      for (const name of ['log', 'state', 'synced']) fs.writeFileSync(name, 'old', { flush: true });
      fs.appendFileSync('log', '+entry');
      fs.writeFileSync('next', 'new', { flush: true });
      fs.renameSync('next', 'state');
    }`;
  const found = async (target: string, seed: number) => {
    const { cluster, after } = await start({ disk }, { seed });
    await cluster.kill(target);
    if (target === 'node-0') await cluster.restart(target);
    return after(3_000);
  };
  expect(await found('pod/disk', 1)).toBe('old,old+entry,new');
  for (const seed of [1, 2, 3, 4]) expect(await found('node-0', seed)).toMatch(/^old,old.*,(old|new)$/);
  decidePowerFailures({ names: 'kept', data: 'lost' });
  expect(await found('node-0', 1)).toBe('old,old,new');
  decidePowerFailures({ names: 'lost', data: 'kept' });
  expect(await found('node-0', 1)).toBe('old,old+entry,old');
});

test('a pod sees its project and its cluster, and nothing else of the machine', async () => {
  const secret = join(temporaryProject({ config: 'secret' }), 'config');
  const { after } = await start({
    sink,
    curious: `import fs from 'node:fs'; import { resolveSrv } from 'node:dns/promises'; import { execSync } from 'node:child_process';
      import { Worker } from 'node:worker_threads'; import module from 'node:module';
      const path = ${JSON.stringify(secret)};
      const tries = [
        () => fs.existsSync(new URL('sink.mjs', import.meta.url)), () => fs.readFileSync(path),
        () => process.getBuiltinModule('fs').readFileSync(path), () => module.createRequire(import.meta.url)('fs').readFileSync(path),
        () => fs.writeFileSync('/var/run/secrets/kubernetes.io/serviceaccount/token', ''),
        async () => (await resolveSrv('_web._tcp.sink.default.svc.cluster.local'))[0].port,
        () => fetch('http://outside.invalid'), () => execSync('true'), () => new Worker('', { eval: true }), () => process.env.VITEST,
      ];
      for (const run of tries) console.log(await Promise.resolve().then(run).catch((error) => (error.cause ?? error).code));
      setInterval(() => {}, 60_000);`,
  });
  expect((await after(0)).replaceAll('\n', ' ')).toBe(
    'true ENOENT ENOENT ENOENT EROFS 80 ENOTFOUND ERR_NOT_SIMULATED ERR_NOT_SIMULATED undefined',
  );
});

test('a built-in image is refused with what to use instead', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const { cluster } = await start({ sink }, { container: { image: 'nginx' } });
  await expect(cluster.waitFor('pod/sink', 'Ready', { timeoutMs: 100 })).rejects.toThrow();
  expect(warn.mock.calls[0][0]).toMatch(/cannot use the image "nginx": map it to a JavaScript module/);
});

test('a probe fails while the pod is paused', async () => {
  const readinessProbe = { httpGet: { path: '/ready', port: 80 }, periodSeconds: 1, failureThreshold: 1 };
  const { cluster } = await start({ server }, { container: { readinessProbe } });
  await cluster.waitFor('pod/server', 'Ready');
  await cluster.pause('pod/server');
  await cluster.sleep(3_000);
  expect((await cluster.api.get('pod/server')).status.containerStatuses[0].ready).toBe(false);
});

test.each([
  ['gRPC', { grpc: { port: 80 } }],
  ['TCP', { tcpSocket: { port: 80 } }],
])('a %s probe passes while the pod serves', async (_, probe) => {
  const health = `import { createServer } from 'node:http2';
    const server = createServer((request, response) => {
      response.setHeader('content-type', 'application/grpc');
      response.addTrailers({ 'grpc-status': '0' });
      response.end(Buffer.from([0, 0, 0, 0, 2, 8, 1]));
    }).listen(80);
    setInterval(() => server.close(), 5_000);`;
  const readinessProbe = { ...probe, periodSeconds: 1, failureThreshold: 1 };
  const { cluster } = await start({ health }, { container: { readinessProbe } });
  await cluster.waitFor('pod/health', 'Ready');
  await cluster.sleep(8_000);
  expect((await cluster.api.get('pod/health')).status.containerStatuses[0]).toMatchObject({
    ready: false,
    restartCount: 0,
  });
});

test('a NetworkPolicy admits only the pods that it names', async () => {
  const calling = `setTimeout(() => fetch('http://server/ready')
    .then(({ status }) => console.log(status), ({ cause }) => console.log(cause.code)), 3_000);
    setInterval(() => {}, 60_000);`;
  const { cluster, after } = await start({ server, friend: calling, stranger: calling });
  const select = (name: string) => ({ podSelector: { matchLabels: { name } } });
  const spec = { ...select('server'), ingress: [{ from: [select('friend')] }] };
  await cluster.apply({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'server' },
    spec,
  });
  expect([await after(5_000, 'friend'), await after(0, 'stranger')]).toEqual(['200', 'ETIMEDOUT']);
});

test('a pod keeps the API through the loss and the addition of masters', async () => {
  const caller = `setInterval(() => fetch('https://kubernetes.default.svc/version').then(({ status }) => console.log(status), () => console.log('failed')), 200);`;
  const { cluster, after } = await start({ caller }, { masters: 3 });
  await cluster.addMaster();
  for (const master of ['master-0', 'master-1', 'master-2']) {
    await cluster.kill(master);
    expect(await after(3_000)).toMatch(/200\n200$/);
    await cluster.restart(master);
  }
});

test('the faults of a client reach its fetch alone, and a fork repeats the requests', async () => {
  const { cluster } = await start({ server });
  const get = async () => Number(await (await fetch('http://server')).text());
  const slowestMs = [0, 0];
  let count = 0;
  async function run({ client }) {
    const sinceMs = performance.now();
    count = Math.max(await get(), count);
    slowestMs[client] = Math.max(slowestMs[client], performance.now() - sinceMs);
  }
  const faults = { steps: [{ at: '300ms', isolate: 'client-1', for: '1s' }] };
  const verdict = await stress(cluster, { seconds: 2, faults, workloads: [{ clients: 2, rate: 20, run }] });
  expect([verdict.outcome, verdict.warning, slowestMs.map((ms) => ms > 500)]).toEqual(['ok', undefined, [false, true]]);
  await using fork = await cluster.fork();
  const setup = async () => expect(await get()).toBe(count + 1);
  expect((await stress(fork, { seconds: 0.2, setup, workloads: [{ rate: 10, run: get }] })).outcome).toBe('ok');
});
