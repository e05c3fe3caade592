/**
 * Creates objects of one kind, waits until each has done its work, and deletes it. The history of their pods is judged.
 */

import { isConditionTrue } from '../../../../src/kubernetes/kinds/condition.ts';
import type { Job } from '../../../../src/kubernetes/kinds/job/types.ts';
import type { StatefulSet } from '../../../../src/kubernetes/kinds/statefulset/strategy.ts';
import type { HistoryClaim } from '../../../../src/tools/lab/checks/history-checks.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import type { Finding } from '../../../../src/tools/lab/stress/verdict.ts';
import { attempt } from '../../attempt.ts';
import type { Workload, WorkloadContext } from '../context.ts';
import { HistoryInvariants } from '../history-invariants.ts';

interface Lifecycle {
  readonly resource: string;
  /** Returns the object without its metadata. */
  readonly objectOf: (name: string) => { readonly apiVersion: string; readonly kind: string; readonly spec: object };
  readonly isDone: (object: never) => boolean;
  readonly claims: readonly HistoryClaim[];
}

const doneWithinMs = 30_000;
const withPods = { body: { propagationPolicy: 'Background' } };

export const jobs: Lifecycle = {
  resource: 'jobs',
  objectOf: () => {
    const containers = [{ name: 'main', image: 'busybox', command: ['true'] }];
    const template = { spec: { restartPolicy: 'Never', terminationGracePeriodSeconds: 1, containers } };
    return { apiVersion: 'batch/v1', kind: 'Job', spec: { completions: 3, parallelism: 2, template } };
  },
  isDone: ({ status }: Job) => isConditionTrue(status?.conditions, 'Complete'),
  claims: [
    'no Job runs more pods at a time than its parallelism',
    'no Job starts more pods than it needs',
    'a Job counts each succeeded pod once',
  ],
};

export const ordinals: Lifecycle = {
  resource: 'statefulsets',
  objectOf: (name) => {
    const labels = { app: name };
    const pod = { terminationGracePeriodSeconds: 1, containers: [{ name: 'main', image: 'web' }] };
    const spec = { replicas: 3, selector: { matchLabels: labels }, template: { metadata: { labels }, spec: pod } };
    return { apiVersion: 'apps/v1', kind: 'StatefulSet', spec };
  },
  isDone: ({ spec, status }: StatefulSet) => status?.readyReplicas === spec.replicas,
  claims: ['the pods of a StatefulSet start in order'],
};

export class Lifecycles implements Workload {
  readonly #context: WorkloadContext;
  readonly #lifecycle: Lifecycle;
  readonly #invariants: HistoryInvariants;
  #made = 0;

  constructor(context: WorkloadContext, lifecycle: Lifecycle) {
    this.#context = context;
    this.#lifecycle = lifecycle;
    this.#invariants = new HistoryInvariants(context, lifecycle.claims);
  }

  async operate(): Promise<OutcomeKind> {
    const { cluster, prefix } = this.#context;
    const { resource, objectOf, isDone } = this.#lifecycle;
    this.#made += 1;
    const name = `${prefix}-${this.#made}`;
    const { type } = await this.#context.measure(async () => {
      await cluster.api.create({ metadata: { name, labels: { stress: prefix } }, ...objectOf(name) });
      await cluster.waitFor(`${resource}/${name}`, isDone as (object: object) => boolean, { timeoutMs: doneWithinMs });
    });
    await attempt(() => cluster.api.delete(`${resource}/${name}`, withPods));
    return type;
  }

  judge(): Promise<readonly Finding[]> {
    return this.#invariants.findings();
  }

  clear(): Promise<void> {
    return this.#context.removeOwn(this.#lifecycle.resource);
  }
}
