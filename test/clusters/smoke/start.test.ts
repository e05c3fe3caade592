/** The first use of the README, on real threads: start a cluster. */
import { AppsV1Api, KubeConfig } from '@kubernetes/client-node';
import { expect, test, vi } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { CommandLine } from '../../support/command.ts';

interface Status {
  readonly leader: string | null;
}

test('the CLI starts a cluster, which gets another leader after a kill, and deletes it', async () => {
  await using command = new CommandLine();
  const { stdout: started } = await command.run('start --detach --masters 3 --nodes 1');
  expect(started).toMatch(/^cluster default is ready .*: 3 masters.*Objects will not be kept after a stop/s);
  const leader = async (): Promise<string | null> => {
    const { stdout } = await command.run('status --output json');
    return (JSON.parse(stdout) as Status).leader;
  };
  const first = await vi.waitUntil(leader, { timeout: 20_000 });
  expect(await command.run(`kill ${first}`)).toMatchObject({ code: 0 });
  await expect.poll(leader).not.toBeOneOf([first, null]);
  expect(await command.run('delete')).toMatchObject({ code: 0 });
  expect(await command.json('list')).toEqual({ clusters: [] });
});

test('a Deployment is scaled over HTTPS and runs, after the leading master has died', async () => {
  await using cluster = await Cluster.start({ masters: 3, nodes: 2 });
  const labels = { app: 'web' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web' }] } };
  const spec = { replicas: 1, selector: { matchLabels: labels }, template };
  await cluster.apply({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec });
  await cluster.waitFor('deployment/web', 'Available');
  await (await cluster.leader()).kill();

  const config = new KubeConfig();
  config.loadFromFile(cluster.kubeconfigPath);
  const apps = config.makeApiClient(AppsV1Api);
  const web = { name: 'web', namespace: 'default' };
  const body = { metadata: web, spec: { replicas: 3 } };
  await vi.waitFor(() => apps.replaceNamespacedDeploymentScale({ ...web, body }), { timeout: 20_000 });
  await expect.poll(() => apps.readNamespacedDeployment(web)).toMatchObject({ status: { readyReplicas: 3 } });
});
