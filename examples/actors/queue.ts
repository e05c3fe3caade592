/** A work queue must do each job that it has accepted. */
import assert from 'node:assert/strict';
import type { LabTest, OwnWorkload } from 'threemaster/lab';
import worker from './worker.ts';

export function queue(hasBug: boolean): LabTest {
  const accepted: string[] = [];
  const submit: OwnWorkload = async ({ cluster, random }) => {
    const name = `job-${random.uint32()}`;
    await cluster.api.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, labels: { queue: 'jobs' } } });
    accepted.push(name);
  };
  return {
    nodes: 0,
    controllers: [],
    scheduler: false,
    async setup(cluster) {
      for (const name of ['worker-0', 'worker-1']) await cluster.spawn(name, worker, { args: { hasBug } });
    },
    workloads: [{ run: submit, rate: 5 }],
    settleMs: 60_000,
    async check({ api }) {
      const done = new Set((await api.list('secrets')).map(({ metadata }) => metadata.name));
      for (const job of accepted) assert(done.has(job), `${job} was never done`);
    },
  };
}

export default queue(true);
