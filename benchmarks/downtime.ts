/**
 * Measures how changes of a Deployment affect the clients of its Service. Clients send requests over new connections,
 * eight at a time. During this time, a Deployment with real programs is updated, scaled down and drained, and a node
 * and the leading master die. A failed request is sent once more. If it fails again, it counts as lost. `npm run bench
 * -- downtime`.
 */
import { request } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import { Cluster } from '../src/index.ts';
import type { AnyObject } from '../src/kubernetes/api/object-meta.ts';
import type { Pod } from '../src/kubernetes/kinds/pod/types.ts';
import type { Figure } from './statistics.ts';

const clients = 8;
const replicas = 4;
/** How long requests continue after a change is complete. */
const afterMs = 1_000;
const replyTimeoutMs = 5_000;
const web = { app: 'web' };

export async function benchDowntime(): Promise<Figure[]> {
  await using cluster = await Cluster.start({ masters: 3, nodes: 3, runtime: 'worker' });
  const readinessProbe = { httpGet: { path: '/', port: 8080 }, periodSeconds: 1 };
  const args = ['--port=8080'];
  const containers = [{ name: 'main', image: 'threemaster/echo', args, readinessProbe }];
  const template = { metadata: { labels: web }, spec: { containers } };
  const strategy = { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
  const spec = { replicas, selector: { matchLabels: web }, template, strategy };
  await cluster.api.create({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec } as AnyObject);
  const ports = [{ port: 8080 }];
  const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec: { selector: web, ports } };
  await cluster.api.create(service as AnyObject);
  await cluster.waitFor('deployment/web', isSettled(replicas));
  const { address: host, port } = await cluster.publish('web');
  const measure = async (name: string, change: () => Promise<unknown>): Promise<Figure> => {
    const load = new Load(host, port);
    await change();
    await delay(afterMs);
    const { sent, failures, lost } = await load.end();
    const reasons = failures.length === 0 ? '' : `: ${[...new Set(failures)].join(', ')}`;
    return {
      name: `${name}: failed`,
      value: failures.length,
      unit: `of ${sent}`,
      note: `${lost} failed again${reasons}`,
    };
  };
  return [
    await measure('a new version', () => roll(cluster)),
    await measure('a node is drained', () => drain(cluster, 'node-1')),
    await measure('half of the pods go', () => scale(cluster, replicas / 2)),
    await measure('the leading master dies', async () => (await cluster.leader()).kill()),
    await measure('a node dies', () => loseNode(cluster)),
  ];
}

/** Sends requests until it is stopped. */
class Load {
  readonly #at: { readonly host: string; readonly port: number };
  readonly #clients: readonly Promise<void>[];
  #isOver = false;
  #sent = 0;
  readonly #failures: string[] = [];
  #lost = 0;

  constructor(host: string, port: number) {
    this.#at = { host, port };
    this.#clients = Array.from({ length: clients }, () => this.#ask());
  }

  async end(): Promise<{ readonly sent: number; readonly failures: readonly string[]; readonly lost: number }> {
    this.#isOver = true;
    await Promise.all(this.#clients);
    return { sent: this.#sent, failures: this.#failures, lost: this.#lost };
  }

  async #ask(): Promise<void> {
    while (!this.#isOver) {
      this.#sent += 1;
      const failure = await failureOf(this.#at);
      if (failure === null) continue;
      this.#failures.push(failure);
      if ((await failureOf(this.#at)) !== null) this.#lost += 1;
    }
  }
}

/** Sends one request. Returns the reason for a failure, or null. */
function failureOf(at: { readonly host: string; readonly port: number }): Promise<string | null> {
  return new Promise((resolve) => {
    const asked = request({ ...at, agent: false, timeout: replyTimeoutMs }, (reply) => {
      reply.on('error', ({ message }) => resolve(`the answer breaks off (${message})`));
      reply.on('end', () => resolve(reply.statusCode === 200 ? null : `status ${reply.statusCode}`));
      reply.resume();
    });
    asked.on('error', ({ message }) => resolve(message));
    asked.on('timeout', () => asked.destroy(new Error('no answer')));
    asked.end();
  });
}

/** Returns a condition: all pods have the newest template and are ready, and there are no other pods. */
function isSettled(count: number): (object: AnyObject) => boolean {
  return (object) => {
    const { status } = object as { status?: Record<string, number | undefined> };
    const counts = ['replicas', 'updatedReplicas', 'readyReplicas'].map((name) => status?.[name] ?? 0);
    const isSeen = (status?.['observedGeneration'] ?? 0) >= (object.metadata.generation ?? 0);
    return isSeen && counts.every((each) => each === count);
  };
}

async function roll(cluster: Cluster): Promise<void> {
  const template = { metadata: { annotations: { version: '2' } } };
  await cluster.api.patch('deployment/web', { spec: { template } });
  await cluster.waitFor('deployment/web', isSettled(replicas));
}

async function drain(cluster: Cluster, node: string): Promise<void> {
  await cluster.api.patch(`node/${node}`, { spec: { unschedulable: true } });
  const pods = (await cluster.api.list('pods')) as unknown as readonly Pod[];
  for (const { metadata, spec } of pods) if (spec.nodeName === node) await cluster.api.evict(metadata.name ?? '');
  await cluster.waitFor('deployment/web', isSettled(replicas));
  await cluster.api.patch(`node/${node}`, { spec: { unschedulable: null } });
}

async function scale(cluster: Cluster, count: number): Promise<void> {
  await cluster.api.scale('deployment/web', count);
  await cluster.waitFor('deployment/web', isSettled(count));
}

/** Kills one node. It has a pod of the Deployment, and the other pods are on other nodes. */
async function loseNode(cluster: Cluster): Promise<void> {
  await scale(cluster, replicas);
  await cluster.kill('node-0');
}
