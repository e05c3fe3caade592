/** `cluster.apply` and Events without outside programs. external/kubectl/apply.test.ts compares with kubectl. */
import { expect, test } from 'vitest';
import { Cluster } from '../../src/index.ts';

const simulated = { seed: 1 };
const object = (kind, name, rest, apiVersion = 'v1') => ({ apiVersion, kind, metadata: { name }, ...rest });
const quota = (hard) => object('ResourceQuota', 'limits', { spec: { hard } });
const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'main', image: 'web' }] } };
const workload = (kind, replicas) =>
  object(kind, 'web', { spec: { replicas, selector: { matchLabels: { app: 'web' } }, template } }, 'apps/v1');

test('apply keeps what others have added, and tells ports with one number apart', async () => {
  await using cluster = await Cluster.start({ nodes: 0, simulated });
  await cluster.apply(workload('Deployment', 0));
  const sidecar = { spec: { template: { spec: { containers: [{ name: 'sidecar', image: 'proxy' }] } } } };
  await cluster.api.patch('deployment/web', sidecar, { type: 'strategic' });
  const [{ object: deployment }] = await cluster.apply(workload('Deployment', 0));
  expect(deployment.spec.template.spec.containers.map(({ name }) => name).sort()).toEqual(['main', 'sidecar']);

  for (const [protocols, change] of [
    [['TCP'], 'created'],
    [['TCP', 'UDP'], 'configured'],
    [['TCP', 'UDP'], 'unchanged'],
    [['UDP'], 'configured'],
  ]) {
    const ports = protocols.map((protocol) => ({ name: protocol.toLowerCase(), port: 53, protocol }));
    const applied = await cluster.apply(object('Service', 'dns', { spec: { ports } }));
    expect(applied).toMatchObject([{ change, object: { spec: { ports } } }]);
  }
});

test('manifests can follow a ResourceQuota that counts them', async () => {
  const service = (name) => object('Service', name, { spec: { ports: [{ port: 80 }] } });
  await using cluster = await Cluster.start({ nodes: 0, apply: [quota({ services: '2' }), service('a')], simulated });
  await expect(cluster.apply(service('b'))).rejects.toThrow('exceeded quota');
  await cluster.apply([quota({ services: '3' }), service('b')]);
});

test('Events report the requests of a controller that succeed and those that fail, even after a deletion', async () => {
  await using cluster = await Cluster.start({ nodes: 0, apply: quota({ pods: '30' }), simulated });
  const events = async () =>
    (await cluster.api.list('events', { namespace: 'default' })).filter(
      ({ involvedObject }) => involvedObject.name === 'web',
    );
  const reasons = async () => [...new Set((await events()).map(({ reason }) => reason))].sort();
  await cluster.apply(workload('ReplicaSet', 40));
  await cluster.sleep(5_000);
  expect(await reasons()).toEqual(['FailedCreate', 'SuccessfulCreate']);
  for (const { metadata } of await events()) await cluster.api.delete(`event/${metadata.name}`);
  await cluster.sleep(60_000);
  expect(await reasons()).toEqual(['FailedCreate']);
});
