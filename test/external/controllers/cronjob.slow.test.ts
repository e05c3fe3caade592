/**
 * Cron schedules and time zones mean the same as in the real kube-apiserver and kube-controller-manager.
 * `RECORD=yes` writes their responses to the file that test/control-plane/controllers/cron-answers.test.ts reads.
 */
import { writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { expect, test } from 'vitest';
import {
  answerOfJob,
  type CronCase,
  cronCases,
  cronJobOf,
  noJob,
  ourAnswer,
  recordedAnswersFile,
} from '../../support/cases/cron-cases.ts';
import { findProgram } from '../../support/installed.ts';
import { writeKubeconfig } from '../differential/access.ts';
import { namespace, patchTypes, type Tree } from '../differential/request.ts';
import { Server } from '../differential/server.ts';

const manager = findProgram(
  resolve(process.env['PEERS'] ?? '/PEERS', 'kubernetes/bin/kube-controller-manager'),
  'export PEERS=$(.ci/peers)',
);
const batch = `/apis/batch/v1/namespaces/${namespace}`;
const patience = { timeout: 100_000, interval: 200 };

/** Resolves with the errors of validation, or with null. The CronJob is suspended until it has its status. */
async function create(real: Server, cronCase: CronCase, name: string): Promise<string | null> {
  const { spec, status, ...rest } = cronJobOf(cronCase, name);
  const made = await real.send({
    method: 'POST',
    path: `${batch}/cronjobs`,
    body: { ...rest, spec: { ...spec, suspend: true } },
  });
  if (made.code !== 201) return made.body.details.causes.map(({ message }: Tree) => message).join('; ');
  const patch = { method: 'PATCH', headers: { 'Content-Type': patchTypes.merge } } as const;
  await real.send({ ...patch, path: `${batch}/cronjobs/${name}/status`, body: { status } });
  await real.send({ ...patch, path: `${batch}/cronjobs/${name}`, body: { spec: { suspend: false } } });
  return null;
}

/** Resolves with the Jobs once the controller's only worker has passed all CronJobs that exist now. */
async function jobsAfterSync(real: Server, marker: string): Promise<Tree[]> {
  const jobs = async (): Promise<Tree[]> => (await real.send({ method: 'GET', path: `${batch}/jobs` })).body.items;
  await create(real, { schedule: '@daily', lastScheduleTime: '2020-01-01T00:00:00Z' }, marker);
  await expect.poll(async () => (await jobs()).some((job) => ownerOf(job) === marker), patience).toBe(true);
  return jobs();
}

function ownerOf(job: Tree): string {
  return job.metadata.ownerReferences[0].name;
}

test.runIf(manager)(
  'each schedule gets the errors or the Job that it gets in Kubernetes',
  { timeout: 400_000 },
  async () => {
    const assets = dirname(String(manager));
    await using real = await Server.start(assets, []);
    real.run(assets, 'kube-controller-manager', [
      `--kubeconfig=${writeKubeconfig(real.folder, real.port)}`,
      '--controllers=cronjob-controller',
      '--concurrent-cron-job-syncs=1',
      '--leader-elect=false',
      '--secure-port=0',
      '--kube-api-qps=500',
      '--kube-api-burst=500',
    ]);
    await jobsAfterSync(real, 'first');
    const cases = cronCases(Date.now());
    const sent = [];
    for (const [index, cronCase] of cases.entries()) {
      sent.push({ cronCase, fromMs: Date.now(), errors: await create(real, cronCase, `case${index}`) });
    }
    await jobsAfterSync(real, 'second');
    // A CronJob that changes while the worker has it returns to the end of the queue.
    const jobs = await jobsAfterSync(real, 'third');
    const endMs = Date.now();
    const rows = sent.map(({ cronCase, fromMs, errors }, index) => {
      const job = jobs.find((each) => ownerOf(each) === `case${index}`);
      const answer = errors ?? (job === undefined ? noJob : answerOfJob(job));
      // The real controller has read its clock at some time between `fromMs` and `endMs`.
      let nowMs = fromMs;
      while (nowMs < endMs && ourAnswer(cronCase, nowMs) !== answer) nowMs += 1_000;
      return { ...cronCase, nowMs, answer };
    });
    if (process.env['RECORD'] === 'yes') {
      writeFileSync(recordedAnswersFile, `[\n${rows.map((row) => JSON.stringify(row)).join(',\n')}\n]\n`);
    }
    const ours = rows.map(({ nowMs, answer: _real, ...cronCase }) => ({
      ...cronCase,
      nowMs,
      answer: ourAnswer(cronCase, nowMs),
    }));
    expect(ours).toEqual(rows);
    expect(jobs.length).toBeGreaterThan(cases.length / 3);
  },
);
