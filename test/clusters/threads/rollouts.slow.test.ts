/** On threads, the profile `kubernetes` ends pods as Kubernetes does. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { temporaryProject } from '../../platform/io/user-modules/projects.ts';
import { servers, sigtermCases, sigtermOutcome, sigtermProject, web } from '../../support/cases/rollout-cases.ts';

/** Logs its first reply, and the failures after it. */
const client = `for (let isServed = false; ; await new Promise((resolve) => setTimeout(resolve, 5))) {
  const request = fetch('http://web', { headers: { connection: 'close' } }).then((response) => response.text());
  const failure = await request.then(() => null, (error) => error.cause.code);
  if (isServed ? failure !== null : failure === null) console.log(failure ?? 'served');
  isServed ||= failure === null;
}`;

test('SIGTERM acts as in a Linux container, and only a preStop sleep saves the requests of a rollout', async () => {
  const folder = temporaryProject({ ...sigtermProject, 'web.mjs': servers.closing, 'client.mjs': client });
  const images = Object.fromEntries(['app', 'web', 'client'].map((name) => [name, join(folder, `${name}.mjs`)]));
  await using cluster = await Cluster.start({ profile: 'kubernetes', masters: 1, nodes: 1, runtime: 'worker', images });
  const cases = sigtermCases.filter(({ name }) =>
    ['plain', 'raised-again', 'shared', 'sh', 'npm', 'npm-exec'].includes(name),
  );
  const outcomes = await Promise.all(cases.map((each) => sigtermOutcome(cluster, 'app', each)));
  expect(outcomes).toEqual(cases.map(({ outcome }) => outcome));

  const readinessProbe = { tcpSocket: { port: 80 }, periodSeconds: 1 };
  const log = () => cluster.podLog('pod/client');
  await cluster.apply(web({ readinessProbe, lifecycle: { preStop: { sleep: { seconds: 3 } } } }));
  const containers = [{ name: 'client', image: 'client' }];
  await cluster.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'client' }, spec: { containers } });
  await cluster.waitFor('deployment/web', 'Available');
  await expect.poll(log, { timeout: 30_000 }).toBe('served\n');
  // The old pods of this rollout still have the hook, and those of the next one do not.
  await cluster.apply(web({ readinessProbe }));
  await cluster.settled();
  expect(await log()).toBe('served\n');
  const { faults } = await cluster.faults.run({ steps: [{ rollout: 'deployment/web' }] });
  expect(faults).toMatchObject([{ targets: ['deployment/web'], prevented: null }]);
  expect(await log()).toContain('ECONNREFUSED');
}, 240_000);
