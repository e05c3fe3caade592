/**
 * The built-in stress workload `rollouts`. Each client has its own Deployment, changes its image, and waits until all
 * of its pods use the new image. The workload follows every change of the pods, because a surplus pod is soon deleted
 * again.
 */

import type { Deployment } from '../../../kubernetes/kinds/deployment/strategy.ts';
import type { Attempt } from '../../common/attempt.ts';
import { hadNoEffect } from '../../common/attempt.ts';
import { imagePatch, replicatedSpec } from '../core/manifests.ts';
import { HistoryInvariants } from '../history-invariants.ts';
import { Workload } from '../workload.ts';

const replicas = 3;
const rolledOutWithinMs = 60_000;

export class Rollouts extends Workload {
  /** The possible final images of each client: the last acknowledged one, and later ones with indeterminate outcome. */
  readonly #images = Array.from({ length: this.clients }, () => ['web:0']);
  readonly #history = new HistoryInvariants(this, [
    'no ReplicaSet has more pods than replicas',
    'rollouts keep to maxSurge and maxUnavailable',
  ]);
  #made = 0;

  override async begin(): Promise<void> {
    for (const name of this.#images.map((_, client) => `${this.prefix}-${client}`))
      await this.cluster.api.create(this.own('Deployment', name, { spec: replicatedSpec(name, replicas) }));
  }

  async operate(client: number): Promise<Attempt<void>> {
    const reference = `deployment/${this.prefix}-${client}`;
    this.#made += 1;
    const image = `web:${this.#made}`;
    let isAcknowledged = false;
    const outcome = await this.measure(async () => {
      await this.cluster.api.patch(reference, imagePatch(image), { type: 'strategic' });
      isAcknowledged = true;
      const isRolledOut = (deployment: Deployment): boolean => problemOf(deployment, [image]) === null;
      await this.cluster.waitFor<Deployment>(reference, isRolledOut, { timeoutMs: rolledOutWithinMs });
    });
    if (isAcknowledged) this.#images[client] = [image];
    else if (!hadNoEffect(outcome)) this.#images[client]?.push(image);
    return outcome;
  }

  override async judge(): Promise<void> {
    await this.eventually('the last acknowledged image runs everywhere', async () => {
      for (const [client, images] of this.#images.entries()) {
        const problem = problemOf(
          await this.cluster.api.get<Deployment>(`deployment/${this.prefix}-${client}`),
          images,
        );
        if (problem !== null) return `${this.prefix}-${client}: ${problem}`;
      }
      return null;
    });
    await this.#history.judge();
  }
}

/** Returns the reason why a Deployment does not run one of the images, or null. */
function problemOf(deployment: Deployment, images: readonly string[]): string | null {
  const image = deployment.spec.template.spec?.containers[0]?.image ?? '';
  return images.includes(image) ? rolloutProblem(deployment) : `it has the image ${image}, not ${images.join(' or ')}`;
}

/** Returns the reason why not all pods of a Deployment are up to date and available, or null. */
export function rolloutProblem({ metadata, spec, status = {} }: Deployment): string | null {
  if (status.observedGeneration !== metadata.generation) return 'its controller has not seen the last change';
  const { replicas: all = 0, updatedReplicas: updated = 0, availableReplicas: available = 0 } = status;
  if ([all, updated, available].every((count) => count === spec.replicas)) return null;
  return `${spec.replicas} pods desired, ${all} total, ${updated} updated, ${available} available`;
}
