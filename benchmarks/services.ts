/**
 * Measures connections to Services between real programs: from a pod, which connects directly to the endpoint, and from
 * programs of the machine, whose connections are forwarded. Also measures how soon all proxies know a new endpoint.
 * `npm run bench -- services`.
 */
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { pathToFileURL } from 'node:url';
import { Cluster } from '../src/index.ts';
import type { Pod } from '../src/kubernetes/kinds/pod/types.ts';
import { openForwarder } from '../src/platform/io/forwarding/forwarder.ts';
import { threadNanoseconds } from '../src/platform/io/programs/thread-time.ts';
import type { Route } from '../src/runtime/ports/routes.ts';
import { startNginx } from './nginx.ts';
import { type Figure, quantile } from './statistics.ts';

const connections = 3_000;
const rounds = 3;
const megabytes = 256;
const changes = 100;

/** Responds to each byte with the host's name, or with megabytes of data. */
export const server = `
import { createServer } from 'node:net';
const bulk = Buffer.alloc(1 << 20);
export default function main({ hostname }) {
  createServer({ noDelay: true }, (socket) => {
    socket.on('error', () => {}).on('data', (bytes) => {
      if (bytes[0] !== 66) return socket.write(hostname);
      let left = ${megabytes};
      const more = () => { while (left-- > 0) if (!socket.write(bulk)) return socket.once('drain', more); socket.end(); };
      more();
    });
  }).listen(8080);
}`;

/** The measurements for programs in pods and for this process. */
export const client = `
import { connect } from 'node:net';
import { performance } from 'node:perf_hooks';
const open = (host, port) => new Promise((resolve, reject) => {
  const socket = connect({ host, port, noDelay: true }, () => resolve(socket)).on('error', reject);
});
const answer = (socket) => new Promise((resolve) => { socket.once('data', resolve); socket.write('A'); });
const timed = async (run) => {
  const startMs = performance.now();
  await run();
  return performance.now() - startMs;
};
const load = async (place) => {
  const socket = await open(...place);
  socket.write('B');
  for await (const part of socket);
};
/** Alternates between both addresses, so that other load on the machine affects both equally. */
export async function measure(direct, service) {
  const places = { direct, service };
  const found = {};
  const kept = {};
  for (const name in places) {
    found[name] = { setUps: [], requests: [], loads: [] };
    kept[name] = await open(...places[name]);
  }
  for (let each = 0; each < ${connections}; each += 1) {
    for (const name in places) {
      let socket;
      found[name].setUps.push(await timed(async () => answer((socket = await open(...places[name])))));
      socket.destroy();
      found[name].requests.push(await timed(() => answer(kept[name])));
    }
  }
  for (let each = 0; each < ${rounds}; each += 1)
    for (const name in places) found[name].loads.push(await timed(() => load(places[name])));
  for (const name in places) kept[name].destroy();
  const at = (all, share) => all.sort((left, right) => left - right)[Math.floor(all.length * share)];
  const summary = ({ setUps, requests, loads }) => ({
    p50: at(setUps, 0.5), p99: at(setUps, 0.99), requests: 1000 / at(requests, 0.5), megabytes: ${megabytes * 1_000} / at(loads, 0.5),
  });
  return { direct: summary(found.direct), service: summary(found.service) };
}
export default async function main({ args, fs }) {
  if (args[0] === '127.0.0.1') {
    for (let each = 0; each < ${connections}; each += 1) {
      const socket = await open(...args);
      await answer(socket);
      socket.destroy();
    }
    return;
  }
  await fs.writeFile('/dev/termination-log', JSON.stringify(await measure([args[0], 8080], [args[1], 80])));
}`;

interface Measured {
  readonly p50: number;
  readonly p99: number;
  readonly requests: number;
  readonly megabytes: number;
}

export type Compared = Readonly<Record<'direct' | 'service', Measured>>;
type Place = readonly [host: string, port: number];

export async function benchServices(): Promise<Figure[]> {
  const folder = await mkdtemp(join(tmpdir(), 'threemaster-bench-'));
  const images: Record<string, string> = {};
  for (const [name, source] of Object.entries({ server, client })) {
    const path = join(folder, `${name}.mjs`);
    await writeFile(path, source);
    images[name] = pathToFileURL(path).href;
  }
  await using cluster = await Cluster.start({ masters: 1, nodes: 2, runtime: 'worker', images });
  const one = await start(cluster, 'one');
  const two = await start(cluster, 'two');
  const { address, nodePorts } = await expose(cluster, one);
  await until(address, 80, 'one');
  const fromPod = JSON.parse(await runInPod(cluster, 'client', [one, address])) as Compared;
  const { measure } = (await import(images['client'] ?? '')) as Client;
  const fromMachine = await measure([one, 8_080], [address, 80]);
  const figures = [
    ...figuresOf('from a pod', fromPod),
    ...figuresOf('through a listener', fromMachine),
    ...(await costOfForwarding(cluster, one)),
    await propagation(cluster, { one, two }, [{ host: address, port: 80 }, ...nodePorts]),
  ];
  await rm(folder, { recursive: true });
  return figures;
}

interface Client {
  measure(direct: Place, service: Place): Promise<Compared>;
}

async function start(cluster: Cluster, name: string): Promise<string> {
  const spec = { containers: [{ name: 'main', image: 'server' }] };
  await cluster.apply(JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec }));
  await cluster.waitFor(`pod/${name}`, 'Ready');
  return ((await cluster.api.get(`pod/${name}`)) as unknown as Pod).status?.podIP ?? '';
}

/** Creates a Service whose endpoints the benchmark writes itself. */
async function expose(cluster: Cluster, endpoint: string) {
  const ports = [{ port: 80, targetPort: 8_080 }];
  const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec: { type: 'NodePort', ports } };
  await cluster.apply(JSON.stringify(service));
  await lead(cluster, endpoint);
  const { spec } = (await cluster.api.get('service/web')) as unknown as {
    spec: { clusterIP: string; ports: { nodePort: number }[] };
  };
  const nodes = (await cluster.api.list('nodes')) as unknown as { status: { addresses: { address: string }[] } }[];
  const port = spec.ports[0]?.nodePort ?? 0;
  const nodePorts = nodes.map(({ status }) => ({ host: status.addresses[0]?.address ?? '', port }));
  return { address: spec.clusterIP, nodePorts };
}

async function lead(cluster: Cluster, address: string): Promise<void> {
  const slice = {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: 'web', labels: { 'kubernetes.io/service-name': 'web' } },
    addressType: 'IPv4',
    ports: [{ name: '', port: 8_080, protocol: 'TCP' }],
    endpoints: [{ addresses: [address], conditions: { ready: true } }],
  };
  await cluster.apply(JSON.stringify(slice));
}

/** Runs the client in a pod and resolves with its termination message. */
async function runInPod(cluster: Cluster, name: string, args: readonly string[]): Promise<string> {
  const spec = { restartPolicy: 'Never', containers: [{ name: 'main', image: 'client', args }] };
  await cluster.apply(JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec }));
  const hasEnded = ({ status }: { status?: unknown }): boolean =>
    ['Succeeded', 'Failed'].includes((status as { phase?: string } | undefined)?.phase ?? '');
  await cluster.waitFor(`pod/${name}`, hasEnded, { timeoutMs: 300_000 });
  const { status } = (await cluster.api.get(`pod/${name}`)) as unknown as Pod;
  return status?.containerStatuses?.[0]?.state?.terminated?.message ?? '';
}

/**
 * Compares the CPU time of forwarding a pod's connections on this thread with that of nginx. The CPU time of a single
 * thread is only available on Linux.
 */
async function costOfForwarding(cluster: Cluster, endpoint: string): Promise<Figure[]> {
  const port = 18_300;
  const forwarder = openForwarder(() => {});
  const route: Route = {
    protocol: 'tcp',
    host: '127.0.0.1',
    port,
    endpoints: [{ host: endpoint, port: 8_080 }],
    affinityMs: 0,
  };
  forwarder.handle({ type: 'setRoutes', changes: { isWhole: true, set: [route], removed: [] } });
  await until('127.0.0.1', port, 'one');
  const nginx = await startNginx(port + 1, `${endpoint}:8080`);
  if (nginx !== null) await until('127.0.0.1', port + 1, 'one');
  const spent = { own: 0, nginx: 0 };
  // Alternating, so that other load on the machine affects both equally.
  for (let round = 0; round < rounds; round += 1) {
    const before = threadNanoseconds(process.pid) ?? 0;
    await runInPod(cluster, `knocks-${round}`, ['127.0.0.1', String(port)]);
    spent.own += (threadNanoseconds(process.pid) ?? 0) - before;
    if (nginx === null) continue;
    const nginxBefore = nginx.nanoseconds();
    await runInPod(cluster, `knocks-nginx-${round}`, ['127.0.0.1', String(port + 1)]);
    spent.nginx += nginx.nanoseconds() - nginxBefore;
  }
  forwarder.close();
  await nginx?.stop();
  const note = `with one answer; mean of ${connections * rounds}`;
  const figure = (name: string, nanoseconds: number): Figure[] =>
    nanoseconds === 0 ? [] : [{ name, value: nanoseconds / 1_000 / connections / rounds, unit: 'µs', note }];
  return [
    ...figure('processor time of a connection that is passed on', spent.own),
    ...figure('the same, by nginx', spent.nginx),
  ];
}

function figuresOf(where: string, { direct, service }: Compared): Figure[] {
  const figure = (name: string, field: keyof Measured, unit: string): Figure => {
    const note = `${(service[field] / direct[field]).toFixed(2)} of a direct one`;
    return { name: `${where}: ${name}`, value: service[field], unit, note };
  };
  return [
    figure('connection and answer, p50', 'p50', 'ms'),
    figure('connection and answer, p99', 'p99', 'ms'),
    figure('requests over one connection', 'requests', '/s'),
    figure('bytes', 'megabytes', 'MB/s'),
  ];
}

/** Opens a connection. Resolves with the name of the server, or with an empty string if the connection is refused. */
async function ask(host: string, port: number): Promise<string> {
  const socket: Socket = connect({ host, port, noDelay: true });
  try {
    await once(socket, 'connect');
    socket.write('A');
    const [bytes] = (await once(socket, 'data')) as [Buffer];
    return bytes.toString();
  } catch {
    return '';
  } finally {
    socket.destroy();
  }
}

async function until(host: string, port: number, name: string): Promise<void> {
  while ((await ask(host, port)) !== name);
}

async function propagation(
  cluster: Cluster,
  pods: Readonly<Record<'one' | 'two', string>>,
  places: readonly { readonly host: string; readonly port: number }[],
): Promise<Figure> {
  const durations: number[] = [];
  for (let change = 0; change < changes; change += 1) {
    const name = change % 2 === 0 ? 'two' : 'one';
    const startMs = performance.now();
    await lead(cluster, pods[name]);
    await Promise.all(places.map(({ host, port }) => until(host, port, name)));
    durations.push(performance.now() - startMs);
  }
  const p99 = quantile(durations, 0.99);
  const note = `median of ${changes}, with the write; p99 ${p99.toFixed(1)} ms; ${places.length} proxies`;
  return {
    name: 'another endpoint until the last proxy leads there',
    value: quantile(durations, 0.5),
    unit: 'ms',
    note,
  };
}
