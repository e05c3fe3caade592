/** `cluster.exec` in the runtimes on threads that need no privileges. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { temporaryProject } from '../../platform/io/user-modules/projects.ts';
import { checkExec, deployForExec, execProject } from '../../support/cases/exec-cases.ts';

test('a command runs in a worker', async () => {
  const images = { app: temporaryProject(execProject) };
  await using cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'worker', images });
  await deployForExec(cluster, {});
  await checkExec(cluster);
  expect((await cluster.exec('deployment/app', ['npm', 'run', 'migrate'])).stdout).toContain('test []\n');
}, 120_000);

test('a command runs as a process', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 1, runtime: 'process' });
  const folder = temporaryProject(execProject);
  const run = (script: string) => [process.execPath, join(folder, script)];
  await deployForExec(cluster, { command: run('server.js') });
  await checkExec(cluster, run);
}, 120_000);
