/**
 * Runs Jobs, waits until they are complete, and deletes them. A Job must not start more pods than it needs, and must
 * not count more succeeded pods than it had.
 */
import type { NewObject } from '../../../../src/kubernetes/api/kubernetes-object.ts';
import type { Job } from '../../../../src/kubernetes/kinds/job/types.ts';
import type { OutcomeKind } from '../../../../src/tools/lab/stress/meter.ts';
import { activeAtMost, Successes, usefulAtMost } from '../../../../src/tools/lab/stress/pod-checks.ts';
import type { Finding } from '../../../../src/tools/lab/stress/verdict.ts';
import { attempt } from '../../attempt.ts';
import type { Workload, WorkloadContext } from '../context.ts';
import { PodInvariants } from '../pod-invariants.ts';

const completions = 3;
const parallelism = 2;
const completeWithinMs = 30_000;
const withPods = { body: { propagationPolicy: 'Background' } };

export class Jobs implements Workload {
  readonly #context: WorkloadContext;
  readonly #invariants: PodInvariants;
  readonly #successes = new Successes();
  #made = 0;

  constructor(context: WorkloadContext) {
    this.#context = context;
    this.#invariants = new PodInvariants(context, {
      'no Job runs more pods at a time than its parallelism': activeAtMost(parallelism),
      'no Job starts more pods than it needs': usefulAtMost(completions),
      'a Job counts each succeeded pod once': this.#successes,
    });
  }

  /** A feed that began late could miss a deleted object. */
  begin(): Promise<void> {
    return this.#context.feedsCaughtUp();
  }

  async operate(): Promise<OutcomeKind> {
    const { cluster, prefix } = this.#context;
    this.#made += 1;
    const name = `${prefix}-${this.#made}`;
    const { type } = await this.#context.measure(async () => {
      await cluster.api.create(jobOf(name, prefix));
      this.#successes.expect(await cluster.waitFor<Job>(`job/${name}`, 'Complete', { timeoutMs: completeWithinMs }));
    });
    await attempt(() => cluster.api.delete(`job/${name}`, withPods));
    return type;
  }

  judge(): Promise<readonly Finding[]> {
    return this.#invariants.findings();
  }

  clear(): Promise<void> {
    return this.#context.removeOwn('jobs');
  }
}

function jobOf(name: string, prefix: string): NewObject {
  const containers = [{ name: 'main', image: 'busybox', command: ['true'] }];
  const template = { spec: { restartPolicy: 'Never', terminationGracePeriodSeconds: 1, containers } };
  const metadata = { name, labels: { stress: prefix } };
  return { apiVersion: 'batch/v1', kind: 'Job', metadata, spec: { completions, parallelism, template } };
}
