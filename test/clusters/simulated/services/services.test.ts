/** Connections to Services in simulated clusters: endpoints are chosen as for real programs. */
import { afterEach, expect, test } from 'vitest';
import { Cluster } from '../../../../src/index.ts';
import type { Service } from '../../../../src/kubernetes/kinds/service/types.ts';
import { type Outcome, ServiceClient } from '../../../../src/lab/common/service-client.ts';

let cluster: Cluster;

afterEach(() => cluster.stop());

async function start(nodes: number, replicas: number): Promise<void> {
  cluster = await Cluster.start({ masters: 1, nodes, simulated: { seed: 7 } });
  const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'main', image: 'web:1' }] } };
  const strategy = { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } };
  const spec = { replicas, selector: { matchLabels: { app: 'web' } }, template, strategy };
  await cluster.api.create({ apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec });
  const service = { selector: { app: 'web' }, ports: [{ name: 'http', port: 80 }] };
  await cluster.api.create({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec: service });
  await cluster.waitFor('deployment/web', 'Available');
  await cluster.waitFor(
    'deployment/web',
    ({ status }) => (status as { readyReplicas?: number }).readyReplicas === replicas,
  );
}

test("requests to a Service's name or address are balanced over all its pods", async () => {
  await start(2, 3);
  const client = new ServiceClient(cluster, 'node-1');
  const outcomes: Outcome[] = [];
  for (let each = 0; each < 60; each += 1) outcomes.push(await client.get('default/web', 'http'));
  expect(new Set(outcomes.map((outcome) => (outcome.type === 'replied' ? outcome.pod : outcome))).size).toBe(3);
  const { spec } = (await cluster.api.get('service/web')) as unknown as { spec: { clusterIP: string } };
  expect((await client.get(spec.clusterIP, 80)).type).toBe('replied');
  expect(await client.get(spec.clusterIP, 81)).toMatchObject({
    type: 'refused',
    message: expect.stringContaining('no Service'),
  });
  expect(await client.get('default/db', 80)).toEqual({ type: 'refused', message: 'there is no Service default/db' });
});

test('a load balancer takes connections from its source ranges alone', async () => {
  await start(1, 1);
  const spec = { type: 'LoadBalancer', loadBalancerSourceRanges: ['10.1.0.0/16'] };
  await cluster.api.patch('service/web', { spec });
  const addressesOf = ({ status }: { status?: unknown }): readonly { ip: string }[] =>
    (status as Service['status'] & { loadBalancer: { ingress?: { ip: string }[] } }).loadBalancer.ingress ?? [];
  await cluster.waitFor('service/web', (service) => addressesOf(service).length > 0);
  const { ip = '' } = addressesOf(await cluster.api.get('service/web'))[0] ?? {};
  const client = new ServiceClient(cluster, 'node-0');
  expect((await client.choose(ip, 80, '10.1.2.3')).type).toBe('chosen');
  const message = 'loadBalancerSourceRanges of the Service leave out 10.2.0.1';
  expect(await client.choose(ip, 80, '10.2.0.1')).toEqual({ type: 'refused', message });
  expect((await client.choose('default/web', 80, '10.2.0.1')).type).toBe('chosen');
});

test('the node proxy is idle until its first request', async () => {
  await start(2, 2);
  await cluster.sleep(5_000);
  const inputsOf = async (node: string): Promise<number | undefined> => {
    const report = cluster.inspection.universe?.thread(node)?.host.inspect();
    return report?.actors.find(({ path }) => path === `${node}/proxy`)?.inputs;
  };
  await new ServiceClient(cluster, 'node-1').get('default/web', 80);
  expect(await inputsOf('node-0')).toBeLessThan(3);
  expect(await inputsOf('node-1')).toBeGreaterThan(3);
});

test('a rolling replacement and a node failure lose only a request in flight on that node', async () => {
  await start(3, 3);
  const client = new ServiceClient(cluster, 'node-0');
  const outcomes: Outcome[] = [];
  const state = { isOver: false };
  const asking = (async () => {
    while (!state.isOver) {
      outcomes.push(await client.get('default/web', 80));
      await cluster.sleep(3);
    }
  })();
  const containers = [{ name: 'main', image: 'web:2' }];
  await cluster.api.patch('deployment/web', { spec: { template: { spec: { containers } } } }, { type: 'strategic' });
  await cluster.waitFor('deployment/web', ({ status }) => {
    const { updatedReplicas, replicas } = status as { updatedReplicas?: number; replicas?: number };
    return updatedReplicas === 3 && replicas === 3;
  });
  await cluster.kill('node-2');
  await cluster.sleep(3_000);
  state.isOver = true;
  await asking;
  expect(outcomes.length).toBeGreaterThan(200);
  const lost = outcomes.filter(({ type }) => type !== 'replied');
  // The client has one request under way at a time. One that a pod of the dead node was answering has nobody to answer
  // it.
  expect(lost.length).toBeLessThanOrEqual(1);
  for (const each of lost) expect(each).toMatchObject({ message: 'the stream from node-2/kubelet ended: peerFailed' });
});
