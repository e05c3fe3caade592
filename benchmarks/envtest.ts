/**
 * Compares the programs of `threemaster envtest` with the real ones, in turns. Like a suite of an operator, it starts
 * them, installs CRDs with rules, and sends one request after another. KUBEBUILDER_ASSETS names the folder with the
 * real programs. `npm run bench -- envtest`.
 */
import { execFileSync } from 'node:child_process';
import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { removeTree } from '../src/platform/system/files.ts';
import { ApiClient } from './api-client.ts';
import { findPrograms, type ProgramSettings, type Programs, startKubeApiservers } from './kube-apiserver.ts';
import { definition, fields } from './large-objects.ts';
import { type Figure, median } from './statistics.ts';

const rounds = 3;
const definitions = 10;
const objects = 200;
/** The time in which `go test` compiles and links a suite. The waiting process warms up meanwhile. */
const compileMs = 10_000;
const phases = ['start', 'CRDs', 'requests', 'all'] as const;

type Times = Record<(typeof phases)[number], number>;

export async function benchEnvtest(): Promise<Figure[]> {
  const programs = findPrograms();
  const times = { real: [] as Times[], prepared: [] as Times[], unprepared: [] as Times[] };
  for (let round = 0; round < rounds; round += 1) {
    times.real.push(await inFolder((folder) => runSuite(programs, folder, {})));
    times.prepared.push(await inFolder((folder) => runOwnSuite(folder, true)));
    times.unprepared.push(await inFolder((folder) => runOwnSuite(folder, false)));
  }
  return (['prepared', 'unprepared'] as const).flatMap((way) =>
    phases.map((phase) => {
      const [own = 0, real = 0] = [times[way], times.real].map((all) => median(all.map((each) => each[phase])));
      const note = `${own.toFixed(0)} ms and ${real.toFixed(0)} ms`;
      return { name: `${way}, ${phase}`, value: real / own, unit: 'times as fast', note };
    }),
  );
}

async function runOwnSuite(folder: string, isPrepared: boolean): Promise<Times> {
  const env = { ...process.env, THREEMASTER_HOME: join(folder, 'home'), THREEMASTER_STANDBY: isPrepared ? '' : 'off' };
  const assets = execFileSync(process.execPath, ['dist/command.js', 'envtest'], { env, encoding: 'utf8' }).trim();
  if (isPrepared) await delay(compileMs);
  return runSuite(findPrograms(assets), folder, { env, server: { 'endpoint-reconciler-type': 'lease' } });
}

async function runSuite(programs: Programs, folder: string, settings: ProgramSettings): Promise<Times> {
  const beganMs = performance.now();
  await using server = await startKubeApiservers(programs, folder, 1, {
    etcd: { 'unsafe-no-fsync': 'true' },
    ...settings,
  });
  using client = new ApiClient(server);
  const startedMs = performance.now();
  const groups = Array.from({ length: definitions }, (_, index) => `g${index}.example.com`);
  const schema = fields(100, (index) => ({
    type: 'integer',
    description: 'What this field is for. '.repeat(10),
    'x-kubernetes-validations': index % 5 === 0 ? [{ rule: `self >= 0 && self <= ${index} + 1000` }] : [],
  }));
  const definitionsPath = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  for (const group of groups) await client.send('POST', definitionsPath, definition(group, schema));
  for (const group of groups) {
    while (
      !(await client.send('GET', `/apis/${group}/v1`).then(
        () => true,
        () => false,
      ))
    )
      await delay(100);
  }
  const installedMs = performance.now();
  for (let index = 0; index < objects; index += 1) await incarnation(client, groups[index % definitions] ?? '', index);
  const endMs = performance.now();
  return {
    start: startedMs - beganMs,
    CRDs: installedMs - startedMs,
    requests: endMs - installedMs,
    all: endMs - beganMs,
  };
}

/** Creates, reads, changes, lists and deletes a custom object and a Deployment. */
async function incarnation(client: ApiClient, group: string, index: number): Promise<void> {
  const metadata = { name: `object-${index}`, labels: { app: 'web' } };
  const thing = { apiVersion: `${group}/v1`, kind: 'Thing', metadata, spec: { field0: index, field1: 1, field5: 5 } };
  const template = { metadata, spec: { containers: [{ name: 'web', image: 'web' }] } };
  const deployment = { metadata, spec: { selector: { matchLabels: metadata.labels }, template } };
  const collections = [
    [`/apis/${group}/v1/namespaces/default/things`, thing],
    ['/apis/apps/v1/namespaces/default/deployments', deployment],
  ] as const;
  for (const [path, object] of collections) {
    await client.send('POST', path, object);
    await client.send('GET', `${path}/${metadata.name}`);
    await client.send('PATCH', `${path}/${metadata.name}`, { metadata: { annotations: { seen: 'yes' } } });
    await client.send('GET', path);
    await client.send('DELETE', `${path}/${metadata.name}`);
  }
}

async function inFolder<Result>(use: (folder: string) => Promise<Result>): Promise<Result> {
  const folder = await mkdtemp(join(tmpdir(), 'threemaster-envtest-'));
  try {
    return await use(folder);
  } finally {
    // This also ends the process that waits for the next test.
    await removeTree(folder);
  }
}
