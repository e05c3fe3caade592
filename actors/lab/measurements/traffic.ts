/** A Service with two pods, and a client on a node that sends it one request after another. */
import type { Cluster } from '../../cluster/cluster.ts';
import { ServiceClient } from '../service-client.ts';

const name = 'failover-traffic';
const port = 80;
const labels = { app: name };
/** The pause between an answer and the next request. */
const pauseMs = 20;

/** Resolves when the Service answers. */
export async function openService(cluster: Cluster): Promise<void> {
  const containers = [{ name: 'web', image: 'web', ports: [{ containerPort: port }] }];
  const template = { metadata: { labels }, spec: { containers } };
  const spec = { replicas: 2, selector: { matchLabels: labels }, template };
  const objects = [
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name }, spec },
    { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: { selector: labels, ports: [{ port }] } },
  ];
  for (const object of objects) await cluster.api.create(object);
  const [node = ''] = cluster.nodes();
  const client = new ServiceClient(cluster, node);
  while ((await client.get(`default/${name}`, port)).type !== 'answered') await cluster.sleep(pauseMs);
}

export class Traffic {
  readonly #cluster: Cluster;
  readonly #client: ServiceClient;
  readonly #asking: Promise<void>;
  #isOver = false;
  #sent = 0;
  #failed = 0;
  #longestGapMs = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#client = new ServiceClient(cluster, cluster.nodes()[0] ?? '');
    this.#asking = this.#ask();
  }

  /** Stops the client and resolves with the results of its requests. */
  async end(): Promise<{ readonly sent: number; readonly failed: number; readonly longestGapMs: number }> {
    this.#isOver = true;
    await this.#asking;
    return { sent: this.#sent, failed: this.#failed, longestGapMs: this.#longestGapMs };
  }

  async #ask(): Promise<void> {
    let answeredAtMs = this.#cluster.nowMs();
    while (!this.#isOver) {
      const outcome = await this.#client.get(`default/${name}`, port);
      const nowMs = this.#cluster.nowMs();
      this.#sent += 1;
      if (outcome.type === 'answered') {
        this.#longestGapMs = Math.max(this.#longestGapMs, nowMs - answeredAtMs);
        answeredAtMs = nowMs;
      } else this.#failed += 1;
      await this.#cluster.sleep(pauseMs);
    }
  }
}
