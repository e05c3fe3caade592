/**
 * Lists objects page by page, through changing API servers, and changes objects between the pages. All pages must show
 * the state at the version of the first one.
 */
import type { KubernetesObject } from '../../../../src/kubernetes/api/kubernetes-object.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import type { Finding } from '../../../../src/tools/lab/stress/verdict.ts';
import type { WorkloadInvariant } from '../../../../src/tools/lab/stress/workload-invariant.ts';
import { buildRequest } from '../../../cluster/api/build-request.ts';
import type { Workload, WorkloadContext } from '../context.ts';

interface Page {
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string };
  readonly items: readonly KubernetesObject[];
}

const objects = 6;
const perPage = 2;

export class Pages implements Workload {
  readonly #context: WorkloadContext;
  readonly #invariant: WorkloadInvariant;
  readonly #names: readonly string[];

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#invariant = context.invariant('all pages of a list show one state');
    this.#names = Array.from({ length: objects }, (_, index) => `${context.prefix}-${index}`);
  }

  async begin(): Promise<void> {
    const { cluster, prefix } = this.#context;
    for (const name of this.#names)
      await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels: { stress: prefix } } });
  }

  async operate(client: number): Promise<OutcomeKind> {
    const { cluster } = this.#context;
    const random = this.#context.randomOf(client);
    const { type } = await this.#context.measure(async () => {
      const first = await this.#page(client, '');
      const items = [...first.items];
      for (let token = first.metadata.continue; token !== undefined; ) {
        await cluster.api.patch(`configmap/${random.pick(this.#names)}`, { data: { value: `${random.uint32()}` } });
        const page = await this.#page(client, token);
        items.push(...page.items);
        token = page.metadata.continue;
      }
      this.#check(items, Number(first.metadata.resourceVersion));
    });
    return type;
  }

  async judge(): Promise<readonly Finding[]> {
    return [this.#invariant.finding()];
  }

  async clear(): Promise<void> {
    for (const name of this.#names) await this.#context.cluster.api.delete(`configmap/${name}`);
  }

  /** The first page has an empty token. */
  async #page(client: number, token: string): Promise<Page> {
    const { cluster, prefix } = this.#context;
    const api = this.#context.apiOf(this.#context.randomOf(client).pick(cluster.masters()));
    const { info } = await cluster.api.referenceOf('configmaps/');
    const parameters = { labelSelector: `stress=${prefix}`, limit: String(perPage), continue: token };
    return (await api.request(buildRequest('list', info, {}, { parameters }))) as unknown as Page;
  }

  #check(items: readonly KubernetesObject[], version: number): void {
    const names = items.map(({ metadata }) => metadata.name).join(', ');
    if (names !== this.#names.join(', ')) this.#invariant.note(`the list at version ${version} has ${names}`);
    for (const { name, resourceVersion } of items.map(({ metadata }) => metadata)) {
      if (Number(resourceVersion) > version)
        this.#invariant.note(`${name} has the version ${resourceVersion} in the list at version ${version}`);
    }
  }
}
