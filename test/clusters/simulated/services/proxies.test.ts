/** The messages of proxies to the port that listens for Services and to each other, and their events for users. */
import { expect, test } from 'vitest';
import { proxyActor } from '../../../../actors/proxy/proxy.ts';
import type { ProxyArgs } from '../../../../src/cluster/actor-args/proxy.ts';
import {
  endpointSliceResource,
  eventResource,
  nodeResource,
  podResource,
  serviceResource,
} from '../../../../src/control-plane/controllers/resources.ts';
import type { ForwardCommand, ForwardEvent } from '../../../../src/kubernetes/ports/forward-port.ts';
import type { Route } from '../../../../src/kubernetes/ports/routes.ts';
import { defineRole } from '../../../../src/runtime/actor/role.ts';
import { service, slice } from '../../../node/network/services.ts';
import { SimulatedCluster } from '../controllers/simulated-cluster.ts';

/** A proxy on a thread of its own, whose port only notes what it is to do. */
class ProxyStand {
  readonly commands: ForwardCommand[] = [];
  happen: (event: ForwardEvent) => void = () => {};
  readonly thread: string;
  readonly path: string;

  constructor(cluster: SimulatedCluster, thread: string, place: Partial<ProxyArgs>) {
    const { universe, masters } = cluster;
    this.thread = thread;
    this.path = `${thread}/proxy`;
    const forward = (emit: (event: unknown) => void) => {
      this.happen = emit;
      return { handle: (command: unknown) => void this.commands.push(command as ForwardCommand), close: () => {} };
    };
    const dialer = () => ({ handle: () => {}, close: () => {} });
    universe.startThread(thread, [defineRole({ name: 'proxy', actor: proxyActor, ports: { forward, dialer } })]);
    for (const master of masters) universe.connect(`${master}/api`, [`${master}/apiserver`], thread, [this.path]);
    const apiServers = masters.map((master) => `${master}/apiserver`);
    const args = { apiServers, nodeName: '', zone: '', nodeAddress: '127.0.0.1', hasAddresses: true, ...place };
    universe.thread(thread)?.host.start({ path: this.path, role: 'proxy', args, incarnation: 1 });
  }

  /** `HOST:PORT > ENDPOINTS`, of all that it was told, the last word for each address. */
  routes(): string[] {
    const routes = new Map<string, Route>();
    for (const command of this.commands) {
      if (command.type !== 'setRoutes') continue;
      if (command.changes.isWhole) routes.clear();
      for (const route of command.changes.set) routes.set(`${route.host}:${route.port}`, route);
      for (const key of command.changes.removed) routes.delete(key.split(' ')[1] ?? '');
    }
    return [...routes].map(([key, { endpoints }]) => `${key} > ${endpoints.map(({ host }) => host).join(' ')}`);
  }
}

test('the proxy of a node listens while there are node ports, and until then watches nothing', () => {
  const cluster = new SimulatedCluster(1, 1);
  const { universe } = cluster;
  const machine = new ProxyStand(cluster, 'machine', {});
  const node = new ProxyStand(cluster, 'node-0', { nodeName: 'node-0', nodeAddress: '127.1.0.1' });
  universe.connect('machine', [machine.path], 'node-0', [node.path]);
  cluster.create(nodeResource, { apiVersion: 'v1', kind: 'Node', metadata: { name: 'node-0' } });
  const ports = [{ port: 80, nodePort: 30_080, targetPort: 8_080 }];
  const made = cluster.create(serviceResource, service({ type: 'ClusterIP', clusterIP: '', ports: [{ port: 80 }] }));
  const { clusterIP } = made.spec as { clusterIP: string };
  cluster.create(endpointSliceResource, slice([{ ip: '127.64.0.2' }]));
  universe.runFor(500);
  expect(machine.routes()).toContain(`${clusterIP}:80 > 127.64.0.2`);
  expect(node.commands).toEqual([]);
  cluster.patch(serviceResource, 'web', { spec: { type: 'NodePort', ports } });
  universe.runFor(500);
  expect(node.routes()).toEqual(['127.1.0.1:30080 > 127.64.0.2']);
  cluster.remove(serviceResource, 'web');
  universe.runFor(500);
  expect(node.routes()).toEqual([]);
});

test('a machine listens once at a port of a distant pod, whether a Service names it or the pod declares it', () => {
  const cluster = new SimulatedCluster(1, 1);
  const { universe } = cluster;
  const address = '10.0.0.1';
  const proxy = new ProxyStand(cluster, 'machine', { machine: { address, passagePort: 9 } });
  const join = (name: string, machine: string, podCIDR: string): void => {
    const metadata = { name, labels: { 'threemaster.dev/machine': machine } };
    cluster.create(nodeResource, { apiVersion: 'v1', kind: 'Node', metadata, spec: { podCIDR } });
    universe.runFor(500);
  };
  const podIP = '127.64.1.2';
  const named = { namespace: 'default', name: 'web' };
  const containers = [{ name: 'web', image: 'nginx', ports: [{ containerPort: 8_080 }, { containerPort: 9_090 }] }];
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: named, spec: { nodeName: 'node-1000', containers } };
  cluster.create(podResource, pod);
  const report = (status: object): void => {
    const call = { verb: 'patch', resource: podResource, subresource: 'status', patch: 'merge' } as const;
    expect(cluster.call({ ...call, ...named, body: { status } }).status).toBe(200);
    universe.runFor(500);
  };
  report({ phase: 'Running', podIP });
  join('node-0', address, '127.64.0.0/24');
  const distant = (): readonly string[] =>
    proxy
      .routes()
      .filter((route) => route.startsWith(podIP))
      .toSorted();
  expect(distant()).toEqual([]);
  join('node-1000', '10.0.0.2', '127.64.1.0/24');
  const both = [`${podIP}:8080 > ${podIP}`, `${podIP}:9090 > ${podIP}`];
  expect(distant()).toEqual(both);

  cluster.create(serviceResource, service({ type: 'ClusterIP', clusterIP: '' }));
  cluster.create(endpointSliceResource, slice([{ ip: podIP, node: 'node-1000' }]));
  universe.runFor(500);
  expect(distant()).toEqual(both);
  report({ phase: 'Succeeded' });
  expect(distant()).toEqual(both.slice(0, 1));
  cluster.remove(serviceResource, 'web');
  universe.runFor(500);
  expect(distant()).toEqual([]);
});

test('a port in use is reported once and retried', () => {
  const cluster = new SimulatedCluster(1, 1);
  const { universe } = cluster;
  const machine = new ProxyStand(cluster, 'machine', {});
  const made = cluster.create(serviceResource, service({ clusterIP: '' }));
  cluster.create(endpointSliceResource, slice([{ ip: '127.64.0.2' }]));
  universe.runFor(500);
  const address = `tcp ${(made.spec as { clusterIP: string }).clusterIP}:80`;
  const retries = (): number => machine.commands.filter(({ type }) => type === 'retry').length;
  for (const expected of [1, 2]) {
    machine.happen({ type: 'failed', address, code: 'EADDRINUSE' });
    universe.runFor(6_000);
    expect(retries()).toBe(expected);
  }
  const told = cluster.list(eventResource).map((event) => event as unknown as { reason: string; count: number });
  expect(told.filter(({ reason }) => reason === 'CannotListen').map(({ count }) => count)).toEqual([1]);
});

interface ObjectEvent {
  readonly reason: string;
  readonly message: string;
  readonly involvedObject: { readonly name: string };
}

test('a taken port of a health check and a port of SCTP have an event on their Service', () => {
  const cluster = new SimulatedCluster(1, 1);
  const { universe } = cluster;
  const machine = new ProxyStand(cluster, 'machine', {});
  const node = new ProxyStand(cluster, 'node-0', { nodeName: 'node-0', nodeAddress: '127.1.0.1' });
  universe.connect('machine', [machine.path], 'node-0', [node.path]);
  cluster.create(nodeResource, { apiVersion: 'v1', kind: 'Node', metadata: { name: 'node-0' } });
  const ports = [
    { name: 'tcp', port: 80 },
    { name: 'sctp', port: 82, protocol: 'SCTP' as const },
  ];
  const spec = { type: 'LoadBalancer', externalTrafficPolicy: 'Local', clusterIP: '', ports } as const;
  const made = cluster.create(serviceResource, service(spec));
  const { clusterIP, healthCheckNodePort } = made.spec as { clusterIP: string; healthCheckNodePort: number };
  universe.runFor(500);
  node.happen({ type: 'failed', address: `http 127.1.0.1:${healthCheckNodePort}`, code: 'EADDRINUSE' });
  universe.runFor(500);
  cluster.patch(serviceResource, 'web', { metadata: { labels: { changed: 'yes' } } });
  universe.runFor(500);
  const events = cluster.list(eventResource).map((event) => event as unknown as ObjectEvent);
  const told = events.filter(({ reason }) => reason === 'CannotListen');
  expect(told.map(({ involvedObject }) => involvedObject.name)).toEqual(['web', 'web']);
  expect(told.map(({ message }) => message).toSorted()).toEqual([
    expect.stringContaining(`${clusterIP}:82 (SCTP) carries nothing`),
    expect.stringContaining(
      `127.1.0.1:${healthCheckNodePort}, the healthCheckNodePort, cannot report to load balancers`,
    ),
  ]);
});
