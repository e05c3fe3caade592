/**
 * The built-in stress workloads `pods`, `jobs` and `ordinals`. Each creates objects of one kind, waits until each has
 * done its work, and deletes it. They follow the changes of their pods in the store: each acknowledged pod must appear
 * there, and those of Jobs and StatefulSets must come in the right number and order.
 */

import { registryPrefix } from '../../../control-plane/apiserver/objects/storage/storage-prefix.ts';
import type { KubernetesObject, NewObject } from '../../../kubernetes/api/kubernetes-object.ts';
import { isConditionTrue } from '../../../kubernetes/kinds/condition.ts';
import type { Job } from '../../../kubernetes/kinds/job/types.ts';
import type { StatefulSet } from '../../../kubernetes/kinds/statefulset/strategy.ts';
import type { Attempt } from '../../common/attempt.ts';
import { attempt } from '../../common/attempt.ts';
import { pauseImage, podSpec, replicatedSpec } from '../core/manifests.ts';
import { HistoryInvariants } from '../history-invariants.ts';
import type { WorkloadContext } from '../workload.ts';
import { Workload } from '../workload.ts';

const doneWithinMs = 30_000;

abstract class Lifecycles extends Workload {
  /** Creates an object, waits until it has done its work, and deletes it. */
  protected async live<T>(object: NewObject, isDone: 'Ready' | ((object: T) => boolean)): Promise<Attempt<void>> {
    const { api } = this.cluster;
    const reference = `${object.kind.toLowerCase()}/${object.metadata?.name}`;
    const outcome = await this.measure(async () => {
      this.created(await api.create(object));
      await this.cluster.waitFor(reference, isDone as never, { timeoutMs: doneWithinMs });
    });
    await attempt(() => api.delete(reference, { body: { propagationPolicy: 'Background' } }));
    return outcome;
  }

  protected created(_object: KubernetesObject): void {}
}

export class Pods extends Lifecycles {
  readonly #kept = this.invariant('no acknowledged pod is lost');
  /** The names of created pods, as long as only one of feed and reply has reported them. */
  readonly #recorded = new Set<string>();
  readonly #acknowledged = new Map<string, string | undefined>();

  constructor(context: WorkloadContext) {
    super(context);
    const folder = `${registryPrefix}pods/default/`;
    this.follow(`${folder}${this.prefix}-`, ({ type, key, previous }) => {
      const name = key.slice(folder.length);
      if (type === 'put' && previous === null && !this.#acknowledged.delete(name)) this.#recorded.add(name);
    });
  }

  operate(): Promise<Attempt<void>> {
    return this.live(this.own('Pod', this.nextName(), { spec: podSpec({ image: pauseImage }) }), 'Ready');
  }

  override created({ metadata: { name = '', resourceVersion } }: KubernetesObject): void {
    if (!this.#recorded.delete(name)) this.#acknowledged.set(name, resourceVersion);
  }

  override async judge(): Promise<void> {
    if (!(await this.catchUp())) return;
    for (const [name, revision] of this.#acknowledged)
      this.#kept.conclude(`${name} was acknowledged at revision ${revision}, but never appeared in the store`);
  }
}

export class Jobs extends Lifecycles {
  readonly #history = new HistoryInvariants(this, [
    'no Job runs more pods at a time than its parallelism',
    'no Job starts more pods than it needs',
    'a Job counts each succeeded pod once',
  ]);

  operate(): Promise<Attempt<void>> {
    const template = { spec: podSpec({ image: 'busybox', command: ['true'] }, { restartPolicy: 'Never' }) };
    const job = this.own('Job', this.nextName(), { spec: { completions: 3, parallelism: 2, template } });
    return this.live<Job>(job, ({ status }) => isConditionTrue(status?.conditions, 'Complete'));
  }

  override judge(): Promise<void> {
    return this.#history.judge();
  }
}

export class Ordinals extends Lifecycles {
  readonly #history = new HistoryInvariants(this, ['the pods of a StatefulSet start in order']);

  operate(): Promise<Attempt<void>> {
    const name = this.nextName();
    const set = this.own('StatefulSet', name, { spec: replicatedSpec(name, 3) });
    return this.live<StatefulSet>(set, ({ spec, status }) => status?.readyReplicas === spec.replicas);
  }

  override judge(): Promise<void> {
    return this.#history.judge();
  }
}
