/**
 * Measures Linux containers: how soon a pod runs, alone and with many others, how long an image takes compared with
 * podman, and requests to a Service compared with those to its pod. `npm run bench -- containers`. Needs root and the
 * packages that test/external/containers/debian-images.ts names.
 */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { promisify } from 'node:util';
import { Cluster } from '../src/index.ts';
import type { Pod } from '../src/kubernetes/kinds/pod/types.ts';
import { obstacleToContainers } from '../src/platform/io/linux/node-namespaces.ts';
import { ImageRoot, missingPackages } from '../test/external/containers/debian-images.ts';
import { type Compared, client, server } from './services.ts';
import { type Figure, median, quantile } from './statistics.ts';

const podsAlone = 30;
const podsAtOnce = 50;
const pulls = 3;
const megabyte = 1_000_000;

const run = promisify(execFile);

export async function benchContainers(): Promise<Figure[]> {
  const obstacle = obstacleToContainers() ?? missingPackages();
  if (obstacle !== null) {
    process.stderr.write(`skipped: ${obstacle}\n`);
    return [];
  }
  await using cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'containers', registry: true });
  using small = new ImageRoot();
  const { image } = await cluster.pushImage('bench/busybox:1', {
    directory: small.folder,
    entrypoint: ['sleep', '1000'],
  });
  // The first pod pulls the image, and the node makes its namespaces.
  await start(cluster, 'first', { image });
  const alone: number[] = [];
  for (let each = 0; each < podsAlone; each += 1) {
    alone.push(await start(cluster, `alone-${each}`, { image }));
    await remove(cluster, `alone-${each}`);
  }
  const startedMs = performance.now();
  const names = Array.from({ length: podsAtOnce }, (_, each) => `many-${each}`);
  await Promise.all(names.map((name) => start(cluster, name, { image })));
  const togetherMs = performance.now() - startedMs;
  await Promise.all(names.map((name) => remove(cluster, name)));
  return [
    {
      name: 'create of a pod until Running, p50',
      value: median(alone),
      unit: 'ms',
      note: `of ${podsAlone}, one by one`,
    },
    { name: 'create of a pod until Running, p99', value: quantile(alone, 0.99), unit: 'ms' },
    { name: `${podsAtOnce} pods at once until Running`, value: togetherMs, unit: 'ms' },
    ...(await benchImages(cluster)),
  ];
}

/** Creates a pod. Resolves with the time until it runs. */
async function start(cluster: Cluster, name: string, container: object, labels = {}): Promise<number> {
  const spec = { terminationGracePeriodSeconds: 0, containers: [{ name: 'main', ...container }] };
  const startedMs = performance.now();
  await cluster.api.create({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'default', labels },
    spec,
  } as never);
  await cluster.waitFor<Pod & { kind: string }>(`pod/${name}`, ({ status }) => status?.phase === 'Running', {
    timeoutMs: 300_000,
  });
  return performance.now() - startedMs;
}

async function remove(cluster: Cluster, name: string): Promise<void> {
  await cluster.api.delete(`pod/${name}`);
  await cluster.waitForDeleted(`pod/${name}`);
}

/** Pulls an image with Node.js several times, and then uses it to send requests. */
async function benchImages(cluster: Cluster): Promise<Figure[]> {
  using runtime = new ImageRoot();
  runtime.program(process.execPath, '/usr/local/bin/node');
  runtime.write('server.mjs', server).write('client.mjs', client);
  const settings = { directory: runtime.folder, entrypoint: ['node', '--input-type=module', '--eval'] };
  const own: number[] = [];
  const podman: number[] = [];
  let image = '';
  let bytes = 0;
  for (let each = 0; each < pulls; each += 1) {
    // Each image has a layer of its own, so that nothing is there already.
    runtime.write('round', String(each));
    ({ image } = await cluster.pushImage(`bench/node:${each}`, settings));
    await start(cluster, `pull-${each}`, { image, args: ['setInterval(() => {}, 1000)'] });
    const [, duration = '', unit = '', size = ''] = await pulled(cluster, image);
    own.push(Number(duration) * (unit === 's' ? 1_000 : 1));
    bytes = Number(size);
    podman.push(await podmanPull(image));
  }
  const note = `${(bytes / megabyte).toFixed(0)} MB compressed, median of ${pulls}`;
  return [
    { name: 'pull and unpack Node.js', value: median(own), unit: 'ms', note },
    { name: 'the same, by podman', value: median(podman), unit: 'ms' },
    ...(await benchRequests(cluster, image)),
  ];
}

/** Returns the duration, its unit and the size from the event of a pull. */
async function pulled(cluster: Cluster, image: string): Promise<readonly string[]> {
  for (;;) {
    const events = (await cluster.api.list('events')) as unknown as { note?: string }[];
    const event = events.find(({ note = '' }) => note.startsWith(`Successfully pulled image "${image}"`));
    if (event !== undefined) return /in ([\d.]+)(m?s) .* size: (\d+)/.exec(event.note ?? '') ?? [];
    await cluster.sleep(50);
  }
}

/** Pulls into an empty store. Resolves with the duration, which is not a number if podman is missing. */
async function podmanPull(image: string): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), 'bench-podman-'));
  const store = ['--root', join(folder, 'root'), '--runroot', join(folder, 'run')];
  const startedMs = performance.now();
  const platform = ['--os', 'javascript', '--arch', 'any'];
  const isDone = await run('podman', [...store, 'pull', ...platform, '--tls-verify=false', image]).then(
    () => true,
    () => false,
  );
  const durationMs = performance.now() - startedMs;
  await run('podman', [...store, 'system', 'reset', '--force']).catch(() => {});
  rmSync(folder, { recursive: true, force: true });
  return isDone ? durationMs : Number.NaN;
}

async function benchRequests(cluster: Cluster, image: string): Promise<Figure[]> {
  const serving = "import main from '/server.mjs'; main({ hostname: 'server' })";
  await start(cluster, 'server', { image, args: [serving] }, { app: 'server' });
  const spec = { selector: { app: 'server' }, ports: [{ port: 80, targetPort: 8_080 }] };
  await cluster.apply(JSON.stringify({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'server' }, spec }));
  const { status } = (await cluster.api.get('pod/server')) as unknown as Pod;
  const service = (await cluster.api.get('service/server')) as unknown as { spec: { clusterIP: string } };
  const asking = `import { measure } from '/client.mjs';
    import { writeFileSync } from 'node:fs';
    const found = await measure(['${status?.podIP}', 8080], ['${service.spec.clusterIP}', 80]);
    writeFileSync('/dev/termination-log', JSON.stringify(found));`;
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'client' },
    spec: { restartPolicy: 'OnFailure', containers: [{ name: 'main', image, args: [asking] }] },
  };
  await cluster.apply(JSON.stringify(pod));
  const ended = await cluster.waitFor<Pod & { kind: string }>(
    'pod/client',
    (found) => found.status?.phase === 'Succeeded',
    {
      timeoutMs: 300_000,
    },
  );
  const text = ended.status?.containerStatuses?.[0]?.state?.terminated?.message ?? '';
  const found = JSON.parse(text) as Compared;
  const ratio = (name: string, value: number): Figure => ({ name, value, unit: 'of a direct one' });
  return [
    ratio('through a Service: connection and answer, p50', found.service.p50 / found.direct.p50),
    ratio('through a Service: time of a request', found.direct.requests / found.service.requests),
    ratio('through a Service: bytes a second', found.service.megabytes / found.direct.megabytes),
  ];
}
