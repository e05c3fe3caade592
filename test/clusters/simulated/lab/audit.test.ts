/** The search of a service audits the cluster only when a run has failed, and still blames the right one. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { recordTrial } from '../../../../src/lab/engine/recorded-trial.ts';
import { searchInline } from '../../../../src/lab/fuzz/inline-search.ts';
import type { OwnWorkload } from '../../../../src/lab.ts';
import { loadSimulatedRoles, replaceSimulatedRoles } from '../../../../src/platform/cluster/load-simulated-roles.ts';
import { temporaryProject } from '../../../platform/io/user-modules/projects.ts';

const readOwnWrite: OwnWorkload = async ({ cluster, random }) => {
  const key = `order/${random.uint32()}`;
  await cluster.store.put(key, 'paid');
  for (const master of cluster.masters()) assert(await cluster.store.get(key, { replica: `${master}/store` }));
};
const service = {
  kubernetes: false,
  serveEtcd: true,
  masters: 3,
  seconds: 1,
  workloads: [{ run: readOwnWrite, rate: 30 }],
};

async function runOf(options: object, trustsCluster: boolean) {
  const trial = { seed: 1, subject: 'workloads', module: null, options, steps: [] } as const;
  const { trace, verdict } = await recordTrial({ trial, trustsCluster }, () => service);
  return { trace, isAudited: verdict.text.includes('agree with the committed log') };
}

test('a run is the same without the audit', async () => {
  const { trace } = await runOf({}, true);
  expect([await runOf({}, true), await runOf({}, false)]).toEqual([
    { trace, isAudited: false },
    { trace, isAudited: true },
  ]);
});

test.each([{ wholeCluster: true }, { bugs: ['old-owner'] }, { serveEtcd: false }, { workloads: ['locks'] }])(
  'a test with %j keeps the audit',
  async (options) => expect(await runOf(options, true)).toMatchObject({ isAudited: true }),
);

test('a bug of the cluster that makes a service fail is reported as one of the cluster', async () => {
  onTestFinished(replaceSimulatedRoles(loadSimulatedRoles(['stale-follower'])));
  const folder = temporaryProject({});
  const search = { name: 'orders', makeTest: () => service, runs: 20, seed: 1, folder, page: join(folder, 'page') };
  const report = await searchInline({ ...search, signal: new AbortController().signal });
  expect(report).toContain('VIOLATED  cluster: all replicas, answers and watches agree with the committed log');
  expect(report).not.toContain('deterministic');
});
