/**
 * Measures how fast a cluster with one master and many simulated nodes starts the pods of ten Deployments. All times
 * are those at which a watch reports the change. `npm run bench -- pods-again`.
 */
import { performance } from 'node:perf_hooks';
import { Cluster } from '../src/index.ts';
import type { AnyObject } from '../src/kubernetes/api/object-meta.ts';
import type { Pod } from '../src/kubernetes/kinds/pod/types.ts';
import { type Figure, processorMsOf, quantile } from './statistics.ts';

const deployments = 10;
/** The first heartbeats come soon after the cluster is ready. The next ones follow after the normal interval. */
const warmUpMs = 2_000;
const lookEveryMs = 20;

/** Starts the pods in the first cluster of a process, and in a second one on its threads. */
export async function benchPodsAgain(nodes: number, pods: number): Promise<Figure[]> {
  const figures: Figure[] = [];
  for (const order of ['first', 'second']) {
    await using cluster = await Cluster.start({ masters: 1, nodes, profile: 'kubernetes' });
    await cluster.sleep(warmUpMs);
    const seen = new PodWatch(cluster);
    figures.push(...(await comeUp(cluster, seen, pods, `${pods} pods on ${nodes} nodes, ${order} cluster`)));
    seen.close();
  }
  return figures;
}

async function comeUp(cluster: Cluster, seen: PodWatch, pods: number, title: string): Promise<Figure[]> {
  const startMs = performance.now();
  const processorMs = await processorMsOf(async () => {
    for (let index = 0; index < deployments; index += 1) {
      await cluster.api.create(deployment(index, pods / deployments) as AnyObject);
    }
    await seen.until(() => seen.running === pods);
  });
  const seconds = (performance.now() - startMs) / 1_000;
  const { startUpMs } = seen;
  return [
    { name: `${title}, created to all running`, value: pods / seconds, unit: 'pods/s' },
    { name: `${title}, processor time of a pod`, value: processorMs / pods, unit: 'ms' },
    { name: `${title}, a pod created to running, p50`, value: quantile(startUpMs, 0.5), unit: 'ms' },
    { name: `${title}, a pod created to running, p99`, value: quantile(startUpMs, 0.99), unit: 'ms' },
    { name: `${title}, of that created to bound, p50`, value: quantile(seen.bindingMs, 0.5), unit: 'ms' },
  ];
}

/** The pods, as a watch reports them. */
class PodWatch {
  readonly startUpMs: number[] = [];
  readonly bindingMs: number[] = [];
  readonly #createdMs = new Map<string, number>();
  readonly #pods = new Map<string, Pod>();
  readonly #subscription: { unsubscribe(): void };
  running = 0;

  constructor(cluster: Cluster) {
    this.#subscription = cluster.api.watch('pods').subscribe(({ type, object }) => {
      if (type !== 'BOOKMARK') this.#take(type, object as unknown as Pod);
    });
  }

  /**
   * Resolves when `condition` is true. It is checked at intervals, because checking ten thousand pods at each change
   * would distort the measurement.
   */
  until(condition: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const timer = setInterval(() => {
        if (!condition()) return;
        clearInterval(timer);
        resolve();
      }, lookEveryMs);
    });
  }

  close(): void {
    this.#subscription.unsubscribe();
  }

  #take(type: string, pod: Pod): void {
    const { uid = '' } = pod.metadata;
    const former = this.#pods.get(uid);
    const nowMs = performance.now();
    if (former?.status?.phase === 'Running') this.running -= 1;
    if (type === 'DELETED') {
      this.#pods.delete(uid);
      return;
    }
    if (!this.#createdMs.has(uid)) this.#createdMs.set(uid, nowMs);
    const sinceMs = nowMs - (this.#createdMs.get(uid) ?? nowMs);
    if ((pod.spec.nodeName ?? '') !== '' && (former?.spec.nodeName ?? '') === '') this.bindingMs.push(sinceMs);
    if (pod.status?.phase === 'Running') {
      this.running += 1;
      if (former?.status?.phase !== 'Running') this.startUpMs.push(sinceMs);
    }
    this.#pods.set(uid, pod);
  }
}

function deployment(index: number, replicas: number): object {
  const labels = { app: `web-${index}` };
  const container = { name: 'main', image: 'web:1', resources: { requests: { cpu: '10m', memory: '10Mi' } } };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: `web-${index}`, namespace: 'default' },
    spec: {
      replicas,
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: { containers: [container] },
      },
    },
  };
}
