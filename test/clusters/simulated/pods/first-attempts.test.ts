/** What the lab says when the manifests or the code of a repository do not run at once. */
import { expect, test } from 'vitest';
import { stress } from '../../../../src/lab.ts';
import { temporaryProject } from '../../../platform/io/user-modules/projects.ts';
import { deploy, server, service, withImages } from './services.ts';

const run = (web: string, options: object = {}) =>
  stress({
    ...withImages({ web }),
    simulated: { seed: 1 },
    seconds: 1,
    setup: (cluster) => deploy(cluster, 'web'),
    workloads: [{ rate: 5, run: () => fetch('http://web', { signal: AbortSignal.timeout(300) }) }],
    ...options,
  });
const needsSecret = { envFrom: [{ secretRef: { name: 'keys' } }] };

test('an unknown kind does not hide the obstacles of later manifests', async () => {
  const setup = async (cluster) => {
    await cluster.apply({ apiVersion: 'example.com/v1', kind: 'Monitor', metadata: { name: 'web' } });
    await deploy(cluster, 'web', needsSecret);
  };
  await expect(run(server(), { setup })).rejects.toThrow(/skipKinds: \['Monitor'\].*Secret "keys" does not exist/s);
});

test('missing namespaces and unknown fields do not hide other obstacles', async () => {
  const setup = async (cluster) => {
    await cluster.apply(service('web'), { namespace: 'staging' });
    await cluster.api.apply(service('web', { ...needsSecret, livenessprobe: {} }), { namespace: 'testing' });
  };
  await expect(run(server(), { setup })).rejects.toThrow(
    /3 obstacles.*Namespace "staging".*Namespace "testing".*Secret "keys"/s,
  );
});

test('the volumes that no node can mount are obstacles, and no others', async () => {
  const object = (kind: string, name: string, spec: object) => ({ apiVersion: 'v1', kind, metadata: { name }, spec });
  const accessModes = ['ReadWriteOnce'];
  const claim = (spec: object) => ({ accessModes, resources: { requests: { storage: '1Gi' } }, ...spec });
  const volume = (name: string, spec: object) =>
    object('PersistentVolume', name, { accessModes, capacity: { storage: '1Gi' }, storageClassName: name, ...spec });
  const nfs = { server: 'files', path: '/' };
  const claims = {
    usual: [{}, null],
    manual: [{ storageClassName: 'manual' }, null],
    unknown: [{ storageClassName: 'gp3' }, /StorageClass "gp3" does not exist/],
    foreign: [{ storageClassName: 'ebs' }, /lacks the provisioner ebs.csi.aws.com/],
    shared: [{ accessModes: ['ReadWriteMany'] }, /access mode ReadWriteMany is not supported/],
    named: [{ volumeName: 'nfs' }, /storageClassName does not match.*\n.*\n.*"nfs" of the type nfs/],
    driver: [{ storageClassName: 'csi' }, /"csi" of the CSI driver disk.example.com/],
  } as const;
  let waiting: string[] = [];
  const setup = async (cluster) => {
    await cluster.apply([
      {
        apiVersion: 'storage.k8s.io/v1',
        kind: 'StorageClass',
        metadata: { name: 'ebs' },
        provisioner: 'ebs.csi.aws.com',
      },
      volume('manual', { hostPath: { path: '/mnt/data' } }),
      volume('nfs', { nfs }),
      volume('csi', { csi: { driver: 'disk.example.com', volumeHandle: 'a' } }),
      ...service('inline', { image: 'web' }, { volumes: [{ name: 'data', nfs }] }),
      ...Object.entries(claims).flatMap(([name, [spec]]) => [
        object('PersistentVolumeClaim', name, claim(spec)),
        ...service(name, { image: 'web' }, { volumes: [{ name: 'data', persistentVolumeClaim: { claimName: name } }] }),
      ]),
    ]);
    await cluster.sleep(10_000);
    const pods = await cluster.api.list('pods');
    waiting = pods.filter(({ status }) => status.phase === 'Pending').map(({ metadata }) => metadata.name);
  };
  const { text } = await run(server(), { setup });
  const list = text.slice(text.indexOf('obstacles are in the way'));
  expect([...new Set(list.match(/(?<=^\d+\. pod\/)\w+/gm))].sort()).toEqual(waiting.sort());
  expect(list).toContain('the volume "data" of the type nfs');
  for (const [, pattern] of Object.values(claims)) if (pattern !== null) expect(list).toMatch(pattern);
});

test.for(['node:18-alpine', 'node:hydrogen', 'gcr.io/distroless/nodejs18-debian12:debug'])(
  'a Node.js that is newer than %s is undecided until the test accepts it',
  async (base) => {
    const Dockerfile = `FROM ${base}\nWORKDIR /app\nCOPY . .\nENTRYPOINT ["node", "web.mjs"]`;
    const images = { web: temporaryProject({ Dockerfile, 'web.mjs': server() }) };
    expect((await run('', { images })).text).toMatch(/^UNKNOWN.*accept: \["a newer Node.js than 18"\]/s);
    expect((await run('', { images, accept: ['a newer Node.js than 18'] })).outcome).toBe('ok');
  },
);

test('an import without an extension gets its remedy', async () => {
  const images = {
    web: temporaryProject({
      'package.json': '{ "scripts": { "start": "node web.mjs" } }',
      'routes.js': '',
      'web.mjs': server('', "import './routes'"),
    }),
  };
  await expect(run('', { images })).rejects.toThrow('Did you mean to import "./routes.js"?');
});

test('a container that is not simulated needs no Secret', async () => {
  const setup = async (cluster) => {
    await cluster.apply(service('exporter', needsSecret));
    await cluster.waitFor('pod/exporter', 'Ready');
    await deploy(cluster, 'web');
  };
  const { outcome, text } = await run(server(), { setup, notSimulated: { containers: ['exporter'] } });
  expect(outcome, text).toBe('ok');
});

test('a crash at a limit of the simulation is undecided, and no violation', async () => {
  const { outcome, text } = await run(
    server(`if (count === 2) spawn('ls')`, `import { spawn } from 'node:child_process'`),
  );
  expect(outcome, text).toBe('unknown');
  expect(text).toMatch(/pod\/web, container web\n.*cannot use/);
});

test('a workload with a single request may leave the time after a fault to its check', async () => {
  const once = (reply?: Promise<unknown>) => [{ rate: 20, run: () => (reply ??= fetch('http://web')) }];
  const faults = { steps: [{ at: '500ms', pause: 'pod/web', for: '100ms' }] };
  expect((await run(server(), { faults, workloads: once(), check: () => fetch('http://web') })).outcome).toBe('ok');
  expect((await run(server(), { faults, workloads: once() })).text).toMatch(/^UNKNOWN.*stopped sending/s);
});

test('a workload that never succeeds gets the logs of the pods', async () => {
  const { text } = await run(server(`return console.log('no database yet')`));
  expect(text).toMatch(/^UNKNOWN.*no database yet/s);
});
