/** Lets a CronJob run twice, and suspends it. Run it with `threemaster lab fuzz`, or pass it to `exploreCrashes`. */
import assert from 'node:assert/strict';
import type { LabTest } from 'threemaster/lab';
import { crdOf } from './crds.ts';
import controller, { scheduledAt } from './cronjob.ts';

const reference = 'cronjob.example.com/report';
const pod = { restartPolicy: 'Never', containers: [{ name: 'report', image: 'busybox', command: ['sleep', '2'] }] };
const spec = {
  schedule: '* * * * *',
  successfulJobsHistoryLimit: 1,
  jobTemplate: { spec: { template: { spec: pod } } },
};

/** The scheduled time of each Job that has ever existed. */
let runs: string[] = [];

export default {
  cluster: { nodes: 1 },
  controller,
  setup: (cluster) => cluster.apply(crdOf('CronJob')),
  async scenario(cluster) {
    runs = [];
    cluster.api.watch$('jobs').subscribe(({ type, object }) => {
      if (type === 'added') runs.push(object.metadata.annotations?.[scheduledAt] ?? '');
    });
    await cluster.apply({ apiVersion: 'example.com/v1', kind: 'CronJob', metadata: { name: 'report' }, spec });
    await cluster.waitFor(reference, () => new Set(runs).size >= 2, { timeoutMs: 600_000 });
    await cluster.api.patch(reference, { spec: { suspend: true } });
  },
  async check({ api }) {
    assert.deepEqual(runs, [...new Set(runs)], 'a run was started twice');
    assert.equal((await api.list('jobs')).length, 1, 'the history has the wrong length');
    assert.deepEqual((await api.get(reference)).status, { active: [], lastScheduleTime: runs.at(-1) });
  },
} satisfies LabTest;
