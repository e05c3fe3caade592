/** Pods in simulation and the clients of a test use the store through etcd's API, and the lab sees their requests. */
import { once } from 'node:events';
import { connect } from 'node:http2';
import { createRequire } from 'node:module';
import { createConnection } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { fuzz, replay, stress } from '../../../../src/lab.ts';
import { Client } from '../../../external/etcd/differential/client.ts';
import { temporaryProject } from '../../../platform/io/user-modules/projects.ts';
import { testPodEtcd } from '../../../support/cases/pod-etcd.ts';

const module = 'examples/services/tickets-test.mjs';
const storeOnly = { kubernetes: false, serveEtcd: true, masters: 3, simulated: { seed: 1 } };

/** Runs code as the `setup` of a test, which is on the simulated network. */
async function onNetwork(use: (cluster: Cluster, endpoint: string) => Promise<void>) {
  const setup = (cluster) => use(cluster, cluster.access.etcd.endpoints[0]);
  const verdict = await stress({ ...storeOnly, seconds: 0.1, setup, workloads: [{ run: () => {}, rate: 50 }] });
  expect(verdict.outcome, verdict.text).toBe('ok');
}

describe('etcd3 in pods', () => testPodEtcd({ simulated: { seed: 1 } }));

test('the access of a simulated cluster has the endpoints of etcd, and refuses the rest', async () => {
  await using cluster = await Cluster.start(storeOnly);
  expect(cluster.access.etcd.endpoints).toEqual([1, 2, 3].map((number) => `https://10.3.0.${number}:2379`));
  expect(() => cluster.access.url).toThrow('a simulated cluster has no address');
});

test('deadlines, leases and watches follow the virtual clock', () =>
  onNetwork(async (_, endpoint) => {
    const client = new Client(endpoint, {});
    await client.ask('LeaseGrant', { id: 1, ttlSeconds: 200 });
    await client.ask('LeaseGrant', { id: 2, ttlSeconds: 600 });
    const { key } = await client.ask('Lock', { name: 'job', lease: 1 });
    const watch = client.open('Watch', { create: { key } });
    await watch.next();
    const startMs = Date.now();
    client.metadata = { 'grpc-timeout': '90S' };
    expect(await client.ask('Lock', { name: 'job', lease: 2 })).toBe('4 Deadline exceeded');
    expect((Date.now() - startMs) / 1_000).toBeCloseTo(90, 0);
    expect((await watch.next()).events).toMatchObject([{ type: 1, keyValue: { key } }]);
    expect((Date.now() - startMs) / 1_000).toBeCloseTo(200, -1);
    client.close();
  }));

test('a client adds a member, and the cluster can still be forked', () =>
  onNetwork(async (cluster, endpoint) => {
    const client = new Client(endpoint, {});
    expect(await client.ask('MemberRemove', { id: 99 })).toBe('5 etcdserver: member not found');
    await client.ask('MemberAdd', { peerUrls: ['https://extra:2380'] });
    expect((await client.ask('MemberList')).members).toHaveLength(4);
    client.close();
    await using fork = await cluster.fork();
    expect(fork.masters()).toHaveLength(4);
  }));

test('a master serves health checks, and answers no ping while it is paused', () =>
  onNetwork(async (cluster, endpoint) => {
    expect(await (await fetch(`${endpoint}/health`)).json()).toMatchObject({ health: 'true' });
    const session = connect(endpoint);
    const ping = () => new Promise((resolve) => session.ping(() => resolve(Date.now())));
    await new Promise((resolve) => session.once('remoteSettings', resolve));
    await cluster.pause('master-0');
    const [startMs, answered] = [Date.now(), ping()];
    await cluster.sleep(5_000);
    await cluster.resume('master-0');
    expect(await answered).toBeGreaterThanOrEqual(startMs + 5_000);
    session.destroy();
  }));

test('a refusal has no date of the machine, which would change the run', () =>
  onNetwork(async (_, endpoint) => {
    const session = connect(endpoint);
    const ask = async (type: string) => {
      const request = session.request({ ':method': 'POST', ':path': '/unknown/Method', 'content-type': type });
      return (await once(request.end(), 'response'))[0];
    };
    expect(await ask('application/grpc')).not.toHaveProperty('date');
    expect(Date.now() - Date.parse((await ask('text/plain')).date)).toBeCloseTo(0, -4);
    session.destroy();
  }));

test('bytes that are no HTTP/2 end only their connection', () =>
  onNetwork(async (_, endpoint) => {
    const { hostname, port } = new URL(endpoint);
    const socket = createConnection(Number(port), hostname).on('error', () => {});
    socket.write('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
    socket.resume().write(Uint8Array.of(0, 0, 2, 1, 4, 0, 0, 0, 1, 0xff, 0xff));
    await new Promise((resolve) => socket.on('close', resolve));
    expect((await fetch(`${endpoint}/health`)).status).toBe(200);
  }));

test('a trigger names a request to etcd, and the trace has its keys and results', async () => {
  const failureFile = join(temporaryProject({}), 'failure.json');
  const steps = [{ when: 'any pod sends etcd Range tickets', skip: 1, pause: 'that member', for: '4s' }];
  const verdict = await stress({ module, simulated: { seed: 1 }, seconds: 6, faults: { steps }, failureFile });
  expect(verdict.text).toMatch(/ticket-\d was issued twice/);
  using run = await replay(failureFile);
  expect(run.isSame).toBe(true);
  const lines = run.about('lock/tickets').text;
  expect(lines).toMatch(/pod\/tickets\S+ +> master-\d +etcd Txn lock\/tickets .*createRevision\(lock\/tickets\) = 0/);
  expect(lines).toMatch(/master-\d +> pod\/tickets\S+ +reply to \d+: comparison failed/);
  expect(run.messages.map(({ type }) => type)).toEqual(expect.arrayContaining(['etcd Put tickets', 'etcd LeaseGrant']));
});

test('a trace has no value of a Secret that a client writes to etcd or reads from it', async () => {
  const binary = Buffer.from([0xff, 0xfe, 1, 2, 3, 4, 5, 6, 0xc0]).toString('base64');
  const folder = temporaryProject({
    'test.mjs': `import { Etcd3 } from '${pathToFileURL(createRequire(import.meta.url).resolve('etcd3'))}';
      let etcd;
      export default {
        masters: 3, nodes: 0, serveEtcd: true,
        async setup(cluster) {
          etcd = new Etcd3({ hosts: cluster.access.etcd.endpoints });
          const data = { pin: btoa('swordfish'.repeat(12)), key: '${binary}' };
          await cluster.apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'pin' }, data });
          await etcd.put('copy').value('swordfish'.repeat(12));
        },
        workloads: [{ rate: 2, run: () => Promise.all([etcd.get('copy').exec(), etcd.getAll().prefix('/registry/secrets').exec()]) }],
        check() { throw new Error('planted'); },
        teardown: () => etcd.close(),
      };`,
  });
  const failureFile = join(folder, 'failure.json');
  await stress({ module: join(folder, 'test.mjs'), simulated: { seed: 1 }, seconds: 1, failureFile });
  using run = await replay(failureFile);
  expect(run.about('copy').text).toMatch(/master-\d\/store +put copy <redacted>/);
  for (const secret of ['swordfish', btoa('swordfish'), binary])
    expect(JSON.stringify(run.messages)).not.toContain(secret);
});

test('fuzz finds the write without a fencing token', async () => {
  // Shrinking would repeat the long run many times.
  const found = new AbortController();
  const onProgress = ({ failures }) => void (failures > 0 && found.abort());
  const search = { seed: 1, runs: 100, threads: 1, signal: found.signal, onProgress };
  const report = await fuzz(module, { ...search, folder: temporaryProject({}) });
  expect(report.text).toMatch(/ticket-\d+ was issued twice/);
});

// Runs that outlast the timeouts of etcd3 take minutes.
test.runIf(process.env['SECOND_RUNS'] === 'yes')('with the token, fuzz stays quiet', async () => {
  vi.stubEnv('FENCED', 'yes');
  onTestFinished(() => void vi.unstubAllEnvs());
  const report = await fuzz(module, { seed: 1, runs: 25, threads: 1, folder: temporaryProject({}) });
  expect(report, report.text).toMatchObject({ failures: [], undecided: [], runs: 25 });
});
