/** Helm with the chart in the folder `chart`, from the installation to the removal. */
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { findClient, runClient } from './clients.ts';

const folder = findClient('helm');

test.skipIf(folder === null)('Helm installs, upgrades, tests, rolls back and uninstalls a release', async () => {
  await using cluster = await Cluster.start({ masters: 1, nodes: 1 });
  const variables = { KUBECONFIG: cluster.kubeconfigPath, HOME: dirname(cluster.kubeconfigPath) };
  const helm = async (command: string): Promise<string> =>
    (await runClient(join(folder ?? '', 'bin/helm'), [...command.split(' '), '--timeout=60s'], variables)).join('\n');
  const shop = (): Promise<unknown> => cluster.api.get('deployment/shop');

  await helm('install shop ./chart --wait');
  expect(await shop()).toMatchObject({ status: { readyReplicas: 1 } });
  expect(await cluster.api.get('job/shop-migrate')).toMatchObject({ status: { succeeded: 1 } });
  expect(await helm('test shop --logs')).toMatch(/Phase: +Succeeded[^]*the shop is open/);

  await helm('upgrade shop ./chart --wait --set replicas=2,state=closed');
  expect(await shop()).toMatchObject({ status: { readyReplicas: 2 } });
  await expect(helm('test shop')).rejects.toThrow(/shop-check.*[Ff]ailed/);
  await expect(helm('upgrade shop ./chart --set migration=broken')).rejects.toThrow('pre-upgrade hooks failed');

  await helm('rollback shop 1 --wait');
  expect(await shop()).toMatchObject({ spec: { replicas: 1 } });
  await helm('uninstall shop --wait');
  await expect(shop()).rejects.toThrow('not found');
});
