/** With the default settings, fake pods answer through Services and Ingresses, and say that they are simulated. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { Cluster } from '../../../src/index.ts';
import { has } from '../../support/needs.ts';
import { bodyAt, webManifest } from './web-clients.ts';

const patience = { timeout: 20_000 };
let cluster: Cluster;
let published = '';

beforeAll(async () => {
  cluster = await Cluster.start({ masters: 1, nodes: 2 });
  await cluster.apply(webManifest('simulated container web'));
  await cluster.waitFor('deployment/web', ({ status }) => status?.readyReplicas === 2);
  published = await publish('web');
});

afterAll(() => cluster?.stop());

async function publish(service: string): Promise<string> {
  return `127.0.0.1:${(await cluster.publish(service)).port}`;
}

/** Returns the responses that all pods of the Deployment give. */
async function expectedBodies(): Promise<string[]> {
  const pods = await cluster.api.list('pods', { selector: 'app=web' });
  return pods.map(({ metadata }) => `simulated container web of pod default/${metadata.name}: GET /\n`).toSorted();
}

async function expectAllPods(address: string): Promise<void> {
  const bodies = new Set<string>();
  const bodiesSoFar = async (): Promise<string[]> => [...bodies.add(await bodyAt(address))].toSorted();
  await expect.poll(bodiesSoFar, patience).toEqual(expect.arrayContaining(await expectedBodies()));
}

test('a published port and an Ingress balance requests over all pods', async () => {
  await expectAllPods(published);
  const { status } = await cluster.waitFor(
    'ingress/web',
    (each) => each.status?.loadBalancer?.ingress?.[0]?.ports?.length === 2,
  );
  const [{ ip, ports }] = status.loadBalancer.ingress;
  await expectAllPods(`${ip}:${ports[0].port}`);
});

test.runIf(has('loopbackNetwork'))('a node port balances requests over all pods', async () => {
  const [{ spec }, { status }] = await Promise.all([cluster.api.get('service/web'), cluster.api.get('node/node-1')]);
  await expectAllPods(`${status.addresses[0].address}:${spec.ports[0].nodePort}`);
});

test('a program of the machine that listens at the target port of all addresses is not taken for a pod', async () => {
  const other = createServer((_request, response) => response.end('not a pod')).listen(0, '0.0.0.0');
  onTestFinished(() => void other.close());
  await once(other, 'listening');
  const ports = [{ port: 8_000, targetPort: (other.address() as AddressInfo).port }];
  const spec = { selector: { app: 'web' }, ports };
  await cluster.api.create({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'shadowed' }, spec });
  await expectAllPods(await publish('shadowed'));
});

test('a real program reaches them by a cluster IP, a headless Service and an external name', async () => {
  await cluster.waitFor('pod/client', ({ status }) => status?.phase === 'Succeeded');
});

test('the events of a pod say that it is simulated, and name the flag for real programs', async () => {
  const notes = async (): Promise<unknown[]> => (await cluster.api.list('events')).map(({ message }) => message);
  await expect.poll(notes, patience).toContainEqual(expect.stringMatching(/"nginx".*fake.*--runtime worker/));
});

test('a rolling update loses no request', async () => {
  const bodies = new Set<string>();
  const update = new AbortController();
  const clients = Array.from({ length: 4 }, async () => {
    while (!update.signal.aborted) bodies.add(await bodyAt(published));
  });
  await cluster.api.patch('deployment/web', { spec: { template: { metadata: { labels: { version: '2' } } } } });
  await cluster
    .waitFor(
      'deployment/web',
      ({ status }) => status.observedGeneration === 2 && status.replicas === 2 && status.updatedReplicas === 2,
    )
    .finally(() => update.abort());
  await Promise.all(clients);
  expect([...bodies].filter((body) => !body.startsWith('simulated container web'))).toEqual([]);
  expect(bodies.size).toBeGreaterThan(2);
});
