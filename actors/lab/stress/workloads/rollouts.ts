/**
 * Updates Deployments: each client has its own Deployment, changes its image, and waits until all of its pods use the
 * new image. A feed follows all pods, because a pod too many is soon deleted again.
 */

import type { NewObject } from '../../../../src/kubernetes/api/kubernetes-object.ts';
import type { Deployment } from '../../../../src/kubernetes/kinds/deployment/strategy.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import { type Finding } from '../../../../src/tools/lab/stress/verdict.ts';
import type { Workload, WorkloadContext } from '../context.ts';
import { HistoryInvariants } from '../history-invariants.ts';

const replicas = 3;
const rolledOutWithinMs = 60_000;
const claim = 'the last acknowledged image runs everywhere';

export class Rollouts implements Workload {
  readonly #context: WorkloadContext;
  /** The possible final images of each client: the last acknowledged one, and later ones with unclear outcome. */
  readonly #images: string[][];
  readonly #invariants: HistoryInvariants;
  #made = 0;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#images = Array.from({ length: context.clients }, () => ['web:0']);
    this.#invariants = new HistoryInvariants(context, ['no ReplicaSet has more pods than replicas']);
  }

  async begin(): Promise<void> {
    for (const client of this.#images.keys()) {
      await this.#context.cluster.api.create(deploymentOf(this.#name(client)));
    }
  }

  async operate(client: number): Promise<OutcomeKind> {
    const { cluster } = this.#context;
    const reference = `deployment/${this.#name(client)}`;
    this.#made += 1;
    const image = `web:${this.#made}`;
    const patch = { spec: { template: { spec: { containers: [{ name: 'main', image }] } } } };
    let isAcknowledged = false;
    const { type } = await this.#context.measure(async () => {
      await cluster.api.patch(reference, patch, { type: 'strategic' });
      isAcknowledged = true;
      const isRolledOut = (deployment: Deployment): boolean => faultOf(deployment, [image]) === null;
      await cluster.waitFor<Deployment>(reference, isRolledOut, { timeoutMs: rolledOutWithinMs });
    });
    if (isAcknowledged) this.#images[client] = [image];
    else if (type !== 'refused' && type !== 'conflict') this.#images[client]?.push(image);
    return type;
  }

  async judge(): Promise<readonly Finding[]> {
    const rolledOut = await this.#context.eventually(claim, async () => {
      for (const [client, images] of this.#images.entries()) {
        const fault = faultOf(
          await this.#context.cluster.api.get<Deployment>(`deployment/${this.#name(client)}`),
          images,
        );
        if (fault !== null) return `${this.#name(client)}: ${fault}`;
      }
      return null;
    });
    return [rolledOut, ...(await this.#invariants.findings())];
  }

  async clear(): Promise<void> {
    for (const client of this.#images.keys())
      await this.#context.cluster.api.delete(`deployment/${this.#name(client)}`);
  }

  #name(client: number): string {
    return `${this.#context.prefix}-${client}`;
  }
}

/** Returns the reason why a Deployment does not run one of the images, or null. */
function faultOf({ metadata, spec, status = {} }: Deployment, images: readonly string[]): string | null {
  const image = spec.template.spec?.containers[0]?.image ?? '';
  if (!images.includes(image)) return `it has the image ${image}, not ${images.join(' or ')}`;
  if ((status.observedGeneration ?? 0) < (metadata.generation ?? 0))
    return 'its controller has not seen the last change';
  const counts = [status.replicas, status.updatedReplicas, status.availableReplicas];
  if (counts.every((count) => count === replicas)) return null;
  const [all = 0, updated = 0, available = 0] = counts;
  return `of ${replicas} pods there are ${all}, ${updated} are up to date and ${available} available`;
}

function deploymentOf(name: string): NewObject {
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: {
      replicas,
      selector: { matchLabels: { app: name } },
      template: {
        metadata: { labels: { app: name } },
        spec: { terminationGracePeriodSeconds: 1, containers: [{ name: 'main', image: 'web:0' }] },
      },
    },
  };
}
