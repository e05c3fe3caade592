/** A pod that does not come up shows why: in its log, in a failed wait, and in a failed `setup`. */
import { expect, onTestFinished, test } from 'vitest';
import { Cluster, WaitTimeoutError } from '../../../../src/index.ts';
import { stress } from '../../../../src/lab.ts';
import { deploy, server, service, whenListening, withImages } from './services.ts';

const simulated = { seed: 1 };

async function start(modules: Record<string, string>, options: object = {}): Promise<Cluster> {
  const cluster = await Cluster.start({ ...withImages(modules), simulated, ...options });
  onTestFinished(() => cluster.stop());
  return cluster;
}

test('podLog reads the current and the previous container, and says what it cannot read', async () => {
  const before = `fs.appendFileSync('/data/starts', 'x'); console.log('one'); console.error(fs.readFileSync('/data/starts', 'utf8'))`;
  const cluster = await start({ web: server('', before) });
  await deploy(cluster, 'web');
  await expect(cluster.podLog('pod/web', { previous: true })).rejects.toThrow(/previous terminated container/);
  await cluster.kill('pod/web');
  await cluster.waitFor('pod/web', ({ status }) => status.containerStatuses[0].restartCount === 1);
  await cluster.sleep(100);
  expect(await cluster.podLog('web')).toBe('one\nxx\n');
  expect(await cluster.podLog('pod/web', { previous: true, tailLines: 1 })).toBe('x\n');
  await expect(cluster.podLog('pod/web', { container: 'other' })).rejects.toThrow(/other is not valid/);
  await expect(cluster.podLog('pod/absent')).rejects.toThrow(/not found/);
  await expect(cluster.podLog('service/web')).rejects.toThrow(/expected a pod/);
});

test('a failed wait has the cause and the log of one replica, without secrets or control characters', async () => {
  const web = `console.log('\\x1b[31mlogging in with', process.env.password); throw new Error('LAMP is missing');`;
  const cluster = await start({ web });
  const labels = { app: 'web' };
  const containers = [{ name: 'web', image: 'web', envFrom: [{ secretRef: { name: 'web' } }], ...whenListening }];
  const template = { metadata: { labels }, spec: { containers } };
  const spec = { replicas: 2, selector: { matchLabels: labels }, template };
  await cluster.apply([
    { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'web' }, stringData: { password: 'hunter2' } },
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec },
  ]);
  const error = await cluster.waitFor('deployment/web', 'Available', { timeoutMs: 5_000 }).catch((each) => each);
  expect(error).toBeInstanceOf(WaitTimeoutError);
  expect(error.message).toMatch(/0 of 2 ready replicas.*CrashLoopBackOff.*\npod\/web-\S+, container web: waiting/);
  expect(error.message).toMatch(/log:\n {4}logging in with <redacted>\n {4}Error: LAMP is missing\n +at .*web\.mjs:1/);
  expect(error.message.match(/LAMP is missing/g)).toHaveLength(1);
  expect(error.message).not.toContain('"conditions"');
});

test('a failed setup keeps its error, and adds the log of a pod that only looks healthy', async () => {
  const setup = async (cluster: Cluster) => {
    await cluster.apply(service('web'));
    await cluster.waitFor('pod/web', 'Ready');
    await cluster.sleep(200);
    await fetch('http://web');
  };
  const web = `console.log('listening at 3000'); setInterval(() => {}, 1000);`;
  const error = await stress({ ...withImages({ web }), simulated, setup, workloads: [] }).catch((each) => each);
  expect(error).toBeInstanceOf(TypeError);
  expect(error.message).toMatch(
    /^fetch failed\ncaused by .*ECONNREFUSED.*\npod\/web, .*running.*\n {4}listening at 3000$/,
  );
  expect(error.stack).toMatch(/listening at 3000.*at .*failure-causes\.test\.ts/s);
  expect(error.stack).not.toMatch(/src.lab.stress|node:/);
});

const endingEarly = { simulated, endsEarly: true, workloads: [{ run: () => fetch('http://web'), rate: 2 }] };

test('a crash while the causes of a failed setup are collected does not hide its error', async () => {
  const setup = async (cluster: Cluster) => {
    await cluster.apply({ apiVersion: 'example.com/v1', kind: 'Gateway', metadata: { name: 'web' } });
    await cluster.apply(service('web'));
    await cluster.sleep(3_000);
  };
  const running = stress({ ...withImages({ web: `throw new Error('no gateway')` }), ...endingEarly, setup });
  await expect(running).rejects.toThrow(/no matches for kind "Gateway"/);
});

test('a package that is not installed is an obstacle, and no violation', async () => {
  const setup = (cluster: Cluster) => deploy(cluster, 'web').then(() => cluster.sleep(3_000));
  const { text } = await stress({ ...withImages({ web: `await import('hasher')` }), ...endingEarly, setup });
  expect(text).toMatch(/^UNKNOWN.*1 obstacle.*'hasher'.*Install and build the project/s);
});

test('the parts of a manifest that are declared as not simulated succeed, and the verdict lists them', async () => {
  const exec = { exec: { command: ['./healthy'] }, periodSeconds: 1, failureThreshold: 1 };
  const proxy = { image: 'envoy', readinessProbe: { httpGet: { port: 9901 } }, livenessProbe: exec };
  const lifecycle = { postStart: { exec: exec.exec }, preStop: { exec: { command: ['sh', '-c', 'sleep 3'] } } };
  const [, pod] = service('web', { startupProbe: exec, readinessProbe: exec, livenessProbe: exec, lifecycle });
  const spec = {
    ...pod.spec,
    initContainers: [
      { name: 'migrate', image: 'flyway' },
      { name: 'mesh', ...proxy, restartPolicy: 'Always' },
    ],
    containers: [...pod.spec.containers, { name: 'proxy', ...proxy }],
  };
  const template = { spec: { restartPolicy: 'Never', containers: [{ name: 'migrate', image: 'flyway' }] } };
  const verdict = await stress({
    ...withImages({ web: server('', `process.on('SIGTERM', () => process.exit())`) }),
    simulated,
    notSimulated: { containers: ['migrate', 'mesh', 'proxy'], exec: ['web'] },
    seconds: 3,
    async setup(cluster) {
      const job = { apiVersion: 'batch/v1', kind: 'Job', metadata: { name: 'migrate' }, spec: { template } };
      await cluster.apply([service('web')[0], { ...pod, spec }, job]);
      await cluster.waitFor('job/migrate', 'Complete');
      await cluster.waitFor('pod/web', 'Ready');
      await cluster.sleep(200);
    },
    workloads: [{ rate: 2, run: () => fetch('http://web') }],
    async teardown(cluster) {
      const { status } = await cluster.api.get('pod/web');
      expect(status.containerStatuses.map(({ restartCount }) => restartCount)).toEqual([0, 0]);
      const startMs = cluster.nowMs();
      await cluster.api.delete('pod/web');
      await cluster.waitForDeleted('pod/web');
      expect(Math.floor((cluster.nowMs() - startMs) / 1_000), 'the seconds of the preStop hook').toBe(3);
    },
  });
  expect(verdict.outcome, verdict.text).toBe('ok');
  expect(verdict.warning).toBeUndefined();
  expect(verdict.text).toMatch(/not simulated.*container migrate, container mesh, container proxy, the exec .* web/);
});
