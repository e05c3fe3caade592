/**
 * The programs that envtest starts: from the view of a test that starts them, and of its author, who looks at the
 * cluster with `threemaster`.
 */

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { readdirSync, writeFileSync } from 'node:fs';
import { connect } from 'node:http2';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { sendBatch } from '../../../src/additions/operators/envtest/warm-up.ts';
import type { StandbySummary } from '../../../src/cli/standby/core/standby-command.ts';
import { Cluster } from '../../../src/index.ts';
import { isProcessRunning } from '../../../src/platform/data-directory/process-identity.ts';
import { CommandLine } from '../../support/command.ts';
import { has } from '../../support/needs.ts';
import { ask, TestEnvironment, TestPrograms } from './envtest-programs.ts';

const pod = { metadata: { name: 'web' }, spec: { containers: [{ name: 'web', image: 'nginx' }] } };
const pods = '/api/v1/namespaces/default/pods';
const deployments = '/apis/apps/v1/namespaces/default/deployments';
const deployment = {
  metadata: { name: 'web' },
  spec: {
    selector: { matchLabels: { app: 'web' } },
    template: { metadata: { labels: { app: 'web' } }, spec: pod.spec },
  },
};

test.runIf(has('shell'))(
  'kube-apiserver serves alone, with the certificates and plugins that its flags name',
  async () => {
    await using programs = new TestPrograms();
    expect((await programs.run('etcd', '--help')).stdout).toMatch(/^\s*--unsafe-no-fsync\b/m);
    expect((await programs.run('kube-apiserver', '--help')).stdout).not.toMatch(/^\s*--insecure-port\b/m);
    await using environment = await TestEnvironment.start(programs, { 'event-ttl': '1h' });
    expect(environment.stderr).toBe('kube-apiserver: warning: ignored by threemaster: --event-ttl\n');
    const client = connect(environment.etcdUrl);
    const [reply] = (await once(
      client.request({ ':method': 'POST', ':path': '/etcdserverpb.KV/Range' }),
      'response',
    )) as [Record<string, string>];
    client.close();
    expect(decodeURI(reply['grpc-message'] ?? '')).toContain('this etcd is a threemaster stub that holds no data');
    expect(await environment.names('/api/v1/services')).toEqual(['kubernetes']);
    expect(await environment.names('/api/v1/serviceaccounts')).toEqual([]);
    expect(await environment.names('/api/v1/nodes')).toEqual([]);
    expect(await environment.names('/apis/storage.k8s.io/v1/storageclasses')).toEqual([]);
    const { body } = await environment.request('GET', '/api/v1/namespaces/default/services/kubernetes');
    expect(JSON.parse(body).spec.clusterIP).toBe('10.0.0.1');
    const { serverAddressByClientCIDRs } = JSON.parse((await environment.request('GET', '/api')).body);
    expect(serverAddressByClientCIDRs[0].serverAddress).toBe(`127.0.0.1:${environment.port}`);
    const endpoints = await environment.request('GET', '/api/v1/namespaces/default/endpoints/kubernetes');
    expect(JSON.parse(endpoints.body).subsets[0].ports[0].port).toBe(environment.port);
    expect((await ask(`https://127.0.0.1:${environment.port}/api/v1/nodes`)).status).toBe(403);
    // There is no service account, and the plugin that would need one is off.
    const created = await environment.request('POST', pods, pod);
    expect(JSON.parse(created.body).spec).not.toHaveProperty('serviceAccountName');
    const token = await environment.request('POST', '/api/v1/namespaces/default/serviceaccounts', {
      metadata: { name: 'robot' },
    });
    expect(token.status).toBe(201);
    const issued = await environment.request('POST', '/api/v1/namespaces/default/serviceaccounts/robot/token', {});
    const [, claims = ''] = (JSON.parse(issued.body).status.token as string).split('.');
    expect(JSON.parse(Buffer.from(claims, 'base64url').toString()).iss).toBe(`https://127.0.0.1:${environment.port}/`);
  },
);

test.runIf(has('shell'))('a cluster ends with its etcd, and the next one begins empty', async () => {
  await using programs = new TestPrograms({ THREEMASTER_STANDBY: 'on' });
  // Before that process listens, etcd would start a second one beside it.
  const first = await waitingPid(programs);
  {
    await using environment = await TestEnvironment.start(programs);
    expect((await environment.request('POST', pods, pod)).status).toBe(201);
    expect(programs.command('status --name envtest')).toContain('cluster envtest: ready');
    expect(programs.command('kill master-0 --name envtest')).toBe('killed master-0\n');
    expect(programs.command('restart master-0 --name envtest')).toBe('restarted master-0\n');
    const kubeconfig = join(programs.folder, 'home', 'envtest', 'kubeconfig');
    expect(
      execFileSync('kubectl', ['--kubeconfig', kubeconfig, 'get', 'namespaces', '-o', 'name']).toString(),
    ).toContain('namespace/default');
    expect(await environment.names(pods)).toEqual(['web']);
    // The data belong to etcd. Another kube-apiserver finds them.
    expect(await environment.stopServer()).toBe(0);
    await expect(ask(`https://127.0.0.1:${environment.port}/healthz`)).rejects.toThrow('ECONNREFUSED');
    await environment.startServer();
  }
  await expect.poll(() => programs.command('list')).toContain('no clusters');
  await waitingPid(programs, first);
  await using environment = await TestEnvironment.start(programs);
  expect(await environment.names(pods)).toEqual([]);
});

/** Resolves with the id of a process that waits for a test, other than `former`. */
async function waitingPid(programs: TestPrograms, former = 0): Promise<number> {
  // A process is listed a moment before it listens, and can be taken only then.
  const listens = (pid: number): boolean =>
    readdirSync(programs.folder, { recursive: true }).some((path) => new RegExp(`/${pid}-\\w+\\.socket$`).test(path));
  const look = (): number | undefined =>
    (JSON.parse(programs.command('prewarm --output json')) as StandbySummary).processes.find(
      ({ pid }) => pid !== former && listens(pid),
    )?.pid;
  return vi.waitFor(() => look() ?? expect.unreachable('no process waits'), { timeout: 20_000 });
}

test.runIf(has('shell'))('a process waits for a test, is replaced if stopped, and ends with its home', async () => {
  let last = 0;
  {
    await using programs = new TestPrograms({ THREEMASTER_STANDBY: 'on' });
    const first = await waitingPid(programs);
    await using served = await TestEnvironment.start(programs);
    expect(await served.names('/api/v1/services')).toEqual(['kubernetes']);
    expect(await served.names('/apis/apiextensions.k8s.io/v1/customresourcedefinitions')).toEqual([]);
    await expect.poll(() => programs.command('list --output json')).toContain(`"pid":${first},`);
    const stopped = await waitingPid(programs, first);
    process.kill(stopped, 'SIGSTOP');
    await using other = await TestEnvironment.start(programs);
    expect(await other.names('/api/v1/services')).toEqual(['kubernetes']);
    await expect.poll(() => isProcessRunning({ pid: stopped, started: null })).toBe(false);
    last = await waitingPid(programs, stopped);
  }
  await expect.poll(() => isProcessRunning({ pid: last, started: null })).toBe(false);
});

test.each([
  ['alone', { nodes: 0, controllers: [], scheduler: false, apiServer: { isAlone: true } }],
  ['with a node', { nodes: 1 }],
])('the requests of the warm-up all succeed %s, and stop when a test needs the cluster', async (_, options) => {
  await using cluster = await Cluster.start(options);
  const writes = async (batch: number, signal: AbortSignal): Promise<number> => {
    const before = await cluster.store.revision();
    await sendBatch(cluster, batch, signal);
    return (await cluster.store.revision()) - before;
  };
  expect(await writes(0, new AbortController().signal)).toBeGreaterThan(70);
  expect(await writes(1, AbortSignal.abort())).toBeLessThan(50);
});

test.runIf(has('shell'))('works without a standby process, and variables enable features beyond envtest', async () => {
  await using programs = new TestPrograms({
    THREEMASTER_MASTERS: '3',
    THREEMASTER_NODES: '1',
    THREEMASTER_CONTROLLERS: 'all',
  });
  await using environment = await TestEnvironment.start(programs);
  expect((await environment.request('POST', deployments, deployment)).status).toBe(201);
  const isReady = async (): Promise<number> =>
    JSON.parse((await environment.request('GET', `${deployments}/web`)).body).status?.readyReplicas ?? 0;
  await expect.poll(isReady).toBe(1);
  expect(programs.command('list')).toMatch(/envtest +running +3 +1/);
});

test.runIf(has('shell'))('typing errors and files that are missing are refused as by the real programs', async () => {
  await using programs = new TestPrograms();
  const unknown = await programs.run('kube-apiserver', '--secure-prot=6443');
  expect([unknown.code, unknown.stderr]).toEqual([1, expect.stringContaining('Error: unknown flag: --secure-prot')]);
  const etcd = await programs.run('etcd', '--data-dri=x');
  expect([etcd.code, etcd.stderr]).toEqual([2, expect.stringContaining('flag provided but not defined: -data-dri')]);
  writeFileSync(join(programs.folder, 'empty.crt'), '');
  const missing = ['--etcd-servers=http://127.0.0.1:1', '--client-ca-file=/missing.crt'];
  const refused = await programs.run('kube-apiserver', ...missing);
  expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining('/missing.crt: there is no such file')]);
});

test.runIf(!has('shell'))('without a shell, the command refuses and says what to do', async () => {
  await using command = new CommandLine();
  expect(await command.run('envtest')).toMatchObject({ code: 1, stdout: '', stderr: expect.stringContaining('WSL') });
});

test.runIf(has('shell'))('after SIGTERM, kube-apiserver serves but is not ready for its shutdown delay', async () => {
  await using programs = new TestPrograms();
  await using environment = await TestEnvironment.start(programs, { 'shutdown-delay-duration': '3s' });
  const stopped = environment.stopServer();
  await expect.poll(async () => (await environment.request('GET', '/readyz')).body).toContain('[-]shutdown failed');
  expect((await environment.request('GET', '/livez')).status).toBe(200);
  expect(await stopped).toBe(0);
});
