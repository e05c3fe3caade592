/**
 * Faults of operators that are programs of their own. Method: the examples run with and without their mistakes, through
 * the command and through the library.
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildSync } from 'esbuild';
import { afterAll, expect, test, vi } from 'vitest';
import { openProxy } from '../../../../src/additions/operators/process/proxy.ts';
import { Workspace } from '../../../../src/additions/operators/process/workspace.ts';
import { exploreCrashes, replay } from '../../../../src/lab.ts';
import { makeCertificates } from '../../../../src/platform/data-directory/certificates.ts';
import { CommandLine } from '../../../support/command.ts';
import { tracePageIn } from '../../../support/trace-page.ts';

// Each test starts several clusters and programs.
vi.setConfig({ testTimeout: 400_000 });

const folder = mkdtempSync(join(tmpdir(), 'lab-operator-'));
const metadata = { name: 'shop', labels: { type: 'site' }, finalizers: ['example.com/volume'] };
const site = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata });
const deletion = site.replace('{', '{"$patch":"delete",');
const apiOnly = { nodes: 0, controllers: [], scheduler: false };
const fault = 'old cache after step 3 as of change 1 in step 2';

/** Returns the command of a program as one file. It starts dozens of times, and then needs a fifth of the time. */
function bundled(contents: string): readonly string[] {
  const outfile = join(mkdtempSync(join(folder, 'program-')), 'main.mjs');
  const banner = { js: "const require = (await import('node:module')).createRequire(import.meta.url);" };
  const stdin = { contents, resolveDir: 'examples/operators' };
  buildSync({ stdin, outfile, banner, bundle: true, minify: true, platform: 'node', format: 'esm' });
  return [process.execPath, outfile];
}

const [, volumes] = bundled("import './volumes.mjs';");

afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('the CLI reports that a stale API server makes an operator delete the wrong volume', async () => {
  await using command = new CommandLine();
  const [create, remove] = [join(folder, 'create.yaml'), join(folder, 'delete.yaml')];
  writeFileSync(create, site);
  writeFileSync(remove, deletion);
  const scenario = `--scenario ${create},${remove},${create} --settle 1s --nodes 0 --controllers garbage-collector-controller --save ${join(folder, 'volume.json')}`;
  const line = `${process.execPath} dist/command.js lab operator ${scenario} --only '${fault}' -- node ${volumes}`;
  const { code, stdout } = await command.type(line);
  expect(stdout).toContain(`The operator does not survive: ${fault}\n`);
  expect(stdout).toMatch(/list configmaps default: old, still has the former configmap\/shop, which is being deleted/);
  expect(stdout).toMatch(/Final state: secret\/shop-volume was deleted in step 3, and created again/);
  expect(stdout).toMatch(
    /happened in 2 of 2 runs\. Run it again: .*lab operator --scenario .* --only 'old cache.* -- node/,
  );
  expect(stdout).toMatch(/lab (again|replay) .*volume\.json/);
  const [, page = ''] = /^Open the trace in a browser: (.*)/m.exec(stdout) ?? [];
  const { problem, rows, histories } = tracePageIn(readFileSync(page, 'utf8'));
  expect(problem).toContain('secret/shop-volume was deleted in step 3');
  const creation = rows.find(({ text }) => text === 'create secrets default/shop-volume');
  expect(creation).toMatchObject({ isCause: true, objects: [{ type: 'change', name: 'secrets/default/shop-volume' }] });
  expect(new Map(histories).get('secrets/default/shop-volume')?.map(({ value }) => value)).toContain(null);
  expect(code).toBe(1);
});

test('an operator that deletes only its own volume survives every fault', { timeout: 900_000 }, async () => {
  const tested: number[] = [];
  const report = await exploreCrashes({
    program: [process.execPath, volumes, '--by-uid'],
    scenario: [site, ({ api }) => api.delete('configmap/shop'), site],
    cluster: apiOnly,
    settleMs: 3_000,
    jobs: 12,
    onProgress: ({ done }) => tested.push(done),
  });
  expect(report, report.text).toMatchObject({ ok: true, hit: tested.length, omitted: 0, failures: [], unsteady: [] });
  // Four faults at each of four writes, three throttlings, three long crashes, six stale caches, two gaps in a watch.
  expect(tested).toHaveLength(30);
});

const sized = (size: number): string => site.replace('{', `{"data":{"size":"${size}"},`);
const replicated = bundled("import './replicated.mjs';");

test('an operator that ends with its Lease survives a failover of each kind', async () => {
  const report = await exploreCrashes({
    program: replicated,
    replicas: 2,
    cluster: apiOnly,
    scenario: [sized(1), sized(2)],
    check: async ({ api }) => expect(await api.get('secret/shop')).toMatchObject({ data: { size: btoa('2') } }),
    settleMs: 2_000,
    only: [
      'kill leader before step 1',
      'pause leader at create secrets default/shop in step 1',
      'fail over masters before step 2',
      'cut off leader at update secrets default/shop in step 2',
    ].join(', then '),
  });
  expect(report.text).toMatch(/^The operator survives.*the leading master, master-\d, was killed/s);
  const [killed, paused, , cutOff] = report.failovers[0]?.times ?? [];
  for (const times of [killed, paused, cutOff]) expect(times?.takeoverMs).toEqual(expect.any(Number));
  expect(report.failovers[0]?.writes).toContainEqual(
    expect.objectContaining({ type: 'inFlight', request: 'create secrets default/shop' }),
  );
});

test('an operator that keeps working after the loss of its Lease does not survive', async () => {
  const report = await exploreCrashes({
    program: [...replicated, '--keep-working', '--lease-seconds', '2'],
    replicas: 2,
    cluster: { masters: 1, ...apiOnly },
    scenario: [sized(1)],
    check: () => {},
    settleMs: 1_000,
    only: 'pause leader before step 1',
  });
  expect(report.outcome).toBe('violated');
  expect(report.failures[0]?.errors[0]).toMatch(
    /^replica \d began to update secrets default\/shop .* had lost the Lease/,
  );
});

/** Returns a program that lists ConfigMaps, and then runs the script, in which `core` and `leases` are clients. */
function scripted(script: string, beforeList = ''): readonly string[] {
  const beginning = `import * as k8s from '@kubernetes/client-node';
    const config = new k8s.KubeConfig();
    config.loadFromDefault();
    const [core, leases] = [k8s.CoreV1Api, k8s.CoordinationV1Api].map((api) => config.makeApiClient(api));
    const namespace = 'default';
    const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
    setInterval(() => {}, 1000);
    ${beforeList}
    await core.listNamespacedConfigMap({ namespace });`;
  return bundled(`${beginning}\n${script}`);
}

test('a fault after a requeue is detected, the exit that it causes is reported, and a file repeats it', async () => {
  const [module, failureFile] = [join(folder, 'prepare.mjs'), join(folder, 'key.json')];
  writeFileSync(module, `export default { prepare: (cluster) => cluster.apply('${site.replace('shop', 'ready')}') };`);
  const options = {
    program: scripted(`
      for (const name of ['ready', 'shop'])
        while (!(await core.readNamespacedConfigMap({ namespace, name }).catch(() => null))) await sleep(20);
      await sleep(500);
      try {
        for (const name of ['key', 'certificate'])
          await core.createNamespacedSecret({ namespace, body: { metadata: { name } } });
      } catch ({ code }) {
        if (code !== 409) process.exit(3);
      }`),
    cluster: apiOnly,
    scenario: [site],
    quietMs: 200,
    settleMs: 2_000,
    only: 'lost answer to create secrets default/key in step 1',
    failureFile,
  };
  await expect(exploreCrashes({ ...options, check: () => {} })).rejects.toThrow(/options\.check is a function/);
  const report = await exploreCrashes({ ...options, module });
  expect(report).toMatchObject({ outcome: 'violated', exits: [expect.stringMatching(/^lost answer .*with code 3/)] });
  await expect(replay(failureFile)).rejects.toThrow('is from an operator test');
  await using command = new CommandLine();
  const page = join(folder, 'again.html');
  const { code, stdout } = await command.run(`lab replay ${failureFile} --html ${page}`);
  expect(tracePageIn(readFileSync(page, 'utf8')).problem).toContain('secret/certificate is missing');
  expect(stdout).toMatch(/the connection broke.*secret\/certificate is missing.*It failed again in 2 of 2 runs/s);
  expect(code).toBe(1);
});

test('an operator without writes is reported as untested, and one that waits for a Lease as blocked', async () => {
  const options = { cluster: apiOnly, scenario: [site], quietMs: 200, settleMs: 200 };
  const report = await exploreCrashes({ program: scripted(''), ...options });
  expect(report).toMatchObject({ outcome: 'unknown', ok: false, points: 0 });
  const waiting = scripted('', "await leases.readNamespacedLease({ namespace, name: 'lock' }).catch(() => {});");
  await expect(exploreCrashes({ program: waiting, ...options })).rejects.toThrow(
    'could not acquire the Lease default/lock',
  );
  await expect(exploreCrashes({ program: waiting, only: 'kill leader before step 1', ...options })).rejects.toThrow(
    "'kill leader before step 1' needs 2 replicas, not 1",
  );
});

test('an operator that cannot start and a scenario without steps are errors', async () => {
  await expect(exploreCrashes({ program: ['./nothing'], scenario: [site] })).rejects.toThrow(
    /cannot be started: .*ENOENT/,
  );
  await expect(exploreCrashes({ program: ['node'], scenario: [] })).rejects.toThrow('scenario must have at least one');
});

test('an operator ends together with its child processes', async () => {
  const file = join(folder, 'pid');
  const script = `sleep 1000 & echo $! > ${file}; wait`;
  const workspace = await Workspace.open();
  await workspace.start(['sh', '-c', script], {});
  await expect.poll(() => readFileSync(file, 'utf8')).toMatch(/^\d+\n$/);
  const isThere = () => spawnSync('kill', ['-0', readFileSync(file, 'utf8').trim()]).status === 0;
  expect(isThere()).toBe(true);
  await workspace.close();
  await expect.poll(isThere).toBe(false);
});

test('the proxy of an operator refuses other clients', async () => {
  const certificates = await makeCertificates();
  const access = { url: 'https://127.0.0.1:1', token: 'secret', authority: certificates.authority };
  const taken: unknown[] = [];
  const proxy = await openProxy(access, certificates, async (exchange) => void taken.push(exchange));
  const [, url = ''] = /server: (\S+)/.exec(proxy.kubeconfig) ?? [];
  expect(proxy.kubeconfig).not.toContain('secret');
  const status = await new Promise((resolve, reject) => {
    const headers = { authorization: 'Bearer secret' };
    request(`${url}/api`, { ca: certificates.authority, headers }, ({ statusCode }) => resolve(statusCode))
      .on('error', reject)
      .end();
  });
  proxy.close();
  expect([status, taken]).toEqual([401, []]);
});
