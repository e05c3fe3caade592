/** What the manifests of a pod state is enforced in simulation. */
import { expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import { checkLookupsUnderPolicies } from '../../../support/cases/egress-cases.ts';
import { deploy, server, service, withImages } from './services.ts';

const simulated = { seed: 1 };

test('a pod can look up names only if its egress policy allows DNS', () => checkLookupsUnderPolicies({ simulated }));

test('an exec probe expands the plain values of env, as they are written', async () => {
  await using cluster = await Cluster.start({ ...withImages({ web: server() }), simulated });
  const env = [
    { name: 'PORT', value: '80' },
    { name: 'NESTED', value: '$(PORT)' },
    { name: 'NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
  ];
  const command = ['sh', '-c', 'echo "$0"; false', '$(PORT) $(NESTED) [$(NAME)] $(OTHER) $$(PORT)'];
  await cluster.apply(service('web', { env, readinessProbe: { exec: { command }, periodSeconds: 1 } }));
  await expect(cluster.waitFor('pod/web', 'Ready', { timeoutMs: 5_000 })).rejects.toThrow(
    '80 $(PORT) [] $(OTHER) $(PORT)',
  );
});

test('a connection to a Unix socket fails with an event', async () => {
  const tries = `import { connect } from 'node:net';
    connect('/run/log.sock').on('error', ({ message }) => console.log(message)).write('hello');`;
  await using cluster = await Cluster.start({ ...withImages({ web: server('', tries) }), simulated });
  await deploy(cluster, 'web');
  expect(await cluster.podLog('pod/web')).toBe('connect ENOENT /run/log.sock\n');
});

test('the log of a container from before the restart of its node is reported as gone', async () => {
  await using cluster = await Cluster.start({ ...withImages({ web: server() }), simulated });
  await deploy(cluster, 'web');
  await cluster.restart('node-0');
  await cluster.waitFor('pod/web', ({ status }) => status.containerStatuses[0].restartCount === 1);
  await expect(cluster.podLog('pod/web', { previous: true })).rejects.toThrow('the node no longer has that container');
});
