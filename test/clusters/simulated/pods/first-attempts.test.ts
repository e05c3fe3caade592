/** What the lab says when the manifests or the code of a repository do not run at once. */
import { expect, test } from 'vitest';
import { stress } from '../../../../src/lab.ts';
import { deploy, server, service, withImages } from './services.ts';

const run = (web: string, options: object = {}) =>
  stress({
    ...withImages({ web }),
    simulated: { seed: 1 },
    seconds: 1,
    setup: (cluster) => deploy(cluster, 'web'),
    workloads: [{ rate: 5, run: () => fetch('http://web', { signal: AbortSignal.timeout(300) }) }],
    ...options,
  });
const needsSecret = { envFrom: [{ secretRef: { name: 'keys' } }] };

test('an unknown kind does not hide the obstacles of later manifests', async () => {
  const setup = async (cluster) => {
    await cluster.apply({ apiVersion: 'example.com/v1', kind: 'Monitor', metadata: { name: 'web' } });
    await deploy(cluster, 'web', needsSecret);
  };
  await expect(run(server(), { setup })).rejects.toThrow(/skipKinds: \['Monitor'\].*Secret "keys" does not exist/s);
});

test('a container that is not simulated needs no Secret', async () => {
  const setup = async (cluster) => {
    await cluster.apply(service('exporter', needsSecret));
    await cluster.waitFor('pod/exporter', 'Ready');
    await deploy(cluster, 'web');
  };
  const { outcome, text } = await run(server(), { setup, notSimulated: { containers: ['exporter'] } });
  expect(outcome, text).toBe('ok');
});

test('a crash at a limit of the simulation is undecided, and no violation', async () => {
  const { outcome, text } = await run(
    server(`if (count === 2) spawn('ls')`, `import { spawn } from 'node:child_process'`),
  );
  expect(outcome, text).toBe('unknown');
  expect(text).toMatch(/pod\/web, container web\n.*cannot use/);
});

test('a workload with a single request may leave the time after a fault to its check', async () => {
  const once = (reply?: Promise<unknown>) => [{ rate: 20, run: () => (reply ??= fetch('http://web')) }];
  const faults = { steps: [{ at: '500ms', pause: 'pod/web', for: '100ms' }] };
  expect((await run(server(), { faults, workloads: once(), check: () => fetch('http://web') })).outcome).toBe('ok');
  expect((await run(server(), { faults, workloads: once() })).text).toMatch(/^UNKNOWN.*stopped sending/s);
});

test('a workload that never succeeds gets the logs of the pods', async () => {
  const { text } = await run(server(`return console.log('no database yet')`));
  expect(text).toMatch(/^UNKNOWN.*no database yet/s);
});
