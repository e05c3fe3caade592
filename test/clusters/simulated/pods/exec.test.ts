/** `cluster.exec` in simulation. */
import { expect, test } from 'vitest';
import { Cluster, type ClusterOptions } from '../../../../src/index.ts';
import { temporaryProject } from '../../../platform/io/user-modules/projects.ts';
import { checkExec, deployForExec, execProject } from '../../../support/cases/exec-cases.ts';

async function start(options: ClusterOptions = {}): Promise<Cluster> {
  const real = { runtime: 'worker', images: { app: temporaryProject(execProject) } } as const;
  const mode = options.runtime === 'simulated' ? options : { ...real, ...options };
  const cluster = await Cluster.start({ masters: 1, nodes: 1, simulated: { seed: 1 }, ...mode });
  await deployForExec(cluster, {});
  return cluster;
}

test('a command runs in its container', async () => {
  await using cluster = await start();
  await checkExec(cluster);
});

test('a run with concurrent commands repeats', async () => {
  const hashes = [];
  while (hashes.length < 2) {
    await using cluster = await start({ notSimulated: { exec: ['app'] } });
    const migrate = () => cluster.exec('deployment/app', ['npm', 'run', 'migrate']);
    const [first, second] = await Promise.all([migrate(), migrate(), cluster.sleep(5_000)]);
    expect([first.stdout, second.stdout]).toEqual(Array(2).fill(expect.stringContaining('test []\n')));
    hashes.push(cluster.traceHash());
  }
  expect(hashes[0]).toBe(hashes[1]);
});

test.for<[string, (cluster: Cluster) => Promise<unknown>, object]>([
  ['its node is killed', (cluster) => cluster.kill('node-0'), { status: { code: 504 } }],
  ['its API server is killed', (cluster) => cluster.kill('master-0/apiserver'), { status: { code: 504 } }],
  ['its pod is deleted', (cluster) => cluster.api.scale('deployment/app', 0), { name: 'ExecError', exitCode: 137 }],
  ['the cluster stops', (cluster) => cluster.stop(), { message: expect.stringContaining('has been stopped') }],
])('a command fails at once if %s', async ([, disturb, expected]) => {
  await using cluster = await start();
  const ended = cluster.exec('deployment/app', ['node', 'server.js']).catch((error) => error);
  await cluster.sleep(2_000);
  const startMs = cluster.nowMs();
  await disturb(cluster);
  expect(await ended).toMatchObject(expected);
  expect(cluster.nowMs() - startMs).toBeLessThan(10_000);
});

test.for<[ClusterOptions, string]>([
  [{ runtime: 'simulated' }, 'which is fake and runs no code'],
  [{ notSimulated: { containers: ['app'] } }, 'remove it from notSimulated.containers'],
])('a container that runs no code is refused with %j', async ([options, text]) => {
  await using cluster = await start(options);
  await expect(cluster.exec('deployment/app', ['true'])).rejects.toMatchObject({
    name: 'ClusterOptionsError',
    message: expect.stringContaining(text),
  });
});

test('bad input is refused', async () => {
  await using cluster = await start();
  for (const command of ['npm run migrate', [], [1], undefined])
    await expect(cluster.exec('deployment/app', command)).rejects.toThrow(/must be a program and its arguments/);
  await expect(cluster.exec('pod/none', ['true'])).rejects.toMatchObject({ status: { reason: 'NotFound' } });
  await expect(cluster.exec('secret/app', ['true'])).rejects.toThrow('secret/app has no running pod');
});
