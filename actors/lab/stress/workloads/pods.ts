/**
 * Creates pods, waits until they are Ready, and deletes them. A feed follows all changes of these pods. Every
 * acknowledged creation must be in the feed.
 */
import { registryPrefix } from '../../../../src/control-plane/apiserver/objects/storage/storage-prefix.ts';
import type { KubernetesObject, NewObject } from '../../../../src/kubernetes/api/kubernetes-object.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import { type Finding, findingOf, unknownFinding } from '../../../../src/tools/lab/stress/verdict.ts';
import { attempt } from '../../attempt.ts';
import type { Workload, WorkloadContext } from '../context.ts';

const claim = 'no acknowledged pod is lost';
const readyWithinMs = 30_000;
const image = 'registry.k8s.io/pause:3.10';

export class Pods implements Workload {
  readonly #context: WorkloadContext;
  /** The names of created pods, as long as only one of feed and answer has reported them. */
  readonly #told = new Set<string>();
  readonly #acknowledged = new Map<string, number>();
  #made = 0;

  constructor(context: WorkloadContext) {
    this.#context = context;
    const folder = `${registryPrefix}pods/default/`;
    context.follow(`${folder}${context.prefix}-`, ({ type, key, previous }) => {
      const name = key.slice(folder.length);
      if (type === 'put' && previous === null && !this.#acknowledged.delete(name)) this.#told.add(name);
    });
  }

  async operate(): Promise<OutcomeKind> {
    const { cluster, prefix } = this.#context;
    this.#made += 1;
    const name = `${prefix}-${this.#made}`;
    const { type } = await this.#context.measure(async () => {
      this.#note(await cluster.api.create(this.#podOf(name)));
      await cluster.waitFor(`pod/${name}`, 'Ready', { timeoutMs: readyWithinMs });
    });
    await attempt(() => cluster.api.delete(`pod/${name}`));
    return type;
  }

  async judge(): Promise<readonly Finding[]> {
    const { name: about } = this.#context;
    const doubt = await this.#context.feedsDoubt();
    if (doubt !== null) return [unknownFinding(about, claim, doubt)];
    const lost = [...this.#acknowledged].map(
      ([name, revision]) => `${name} was acknowledged at revision ${revision}, and never was`,
    );
    return [findingOf(about, claim, lost)];
  }

  clear(): Promise<void> {
    return this.#context.removeOwn('pods');
  }

  #podOf(name: string): NewObject {
    const metadata = { name, labels: { stress: this.#context.prefix } };
    return {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata,
      spec: { terminationGracePeriodSeconds: 1, containers: [{ name: 'main', image }] },
    };
  }

  #note({ metadata }: KubernetesObject): void {
    const name = metadata.name ?? '';
    if (!this.#told.delete(name)) this.#acknowledged.set(name, Number(metadata.resourceVersion));
  }
}
