/**
 * Goal: etcd's runbooks have the same outcome on three masters as on three members of a real etcd. Method: both get the
 * same commands. The steps that differ must be exactly the rows of the table "Runbooks" in docs/reference/etcd-api.md.
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { repositoryText } from '../../../scripts/repository-text.ts';
import { findPackaged } from '../../support/installed.ts';
import { hasEtcd } from './etcd-servers.ts';
import { Administrator } from './runbooks/administrator.ts';
import { type Deploy, deployEtcd, deployMasters } from './runbooks/deployments.ts';
import { type Runbook, runbooks, writeKeys } from './runbooks/runbooks.ts';

const hasPrograms = hasEtcd && findPackaged('curl') !== null;

const listed = (/## Runbooks\n[^#]*/.exec(repositoryText('docs/reference/etcd-api.md'))?.[0].match(/^\|.*/gm) ?? [])
  .slice(2)
  .map((line) => {
    const [, runbook, step, etcd, masters, reason] = line.split('|').map((cell) => cell.trim());
    return { runbook, reason, difference: `${step} | ${etcd} | ${masters}` };
  });

async function follow(runbook: Runbook, deploy: Deploy): Promise<ReadonlyMap<string, string>> {
  const admin = new Administrator(deploy, await mkdtemp(join(tmpdir(), 'threemaster-runbook-')));
  onTestFinished(async () => {
    await admin[Symbol.asyncDispose]();
    await rm(admin.folder, { recursive: true });
  });
  await admin.start();
  await writeKeys(admin);
  await runbook(admin);
  return admin.outcomes;
}

test.runIf(hasPrograms).each(Object.entries(runbooks))('%s', { timeout: 300_000 }, async (name, runbook) => {
  const runs = [follow(runbook, deployEtcd), follow(runbook, deployMasters)] as const;
  // If one run fails, the other must not start members after the test has ended.
  await Promise.allSettled(runs);
  const [etcd, masters] = await Promise.all(runs);
  const differences = [...etcd]
    .filter(([step, outcome]) => masters.get(step) !== outcome)
    .map(([step, outcome]) => `${step} | ${outcome} | ${masters.get(step)}`);
  const expected = listed.filter((row) => row.runbook === name).map(({ difference }) => difference);
  expect(differences.toSorted()).toEqual(expected.toSorted());
});

test('each listed difference has a runbook and a reason', () => {
  expect(listed.filter(({ runbook = '', reason }) => !(runbook in runbooks) || !reason)).toEqual([]);
});
