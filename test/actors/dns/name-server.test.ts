/**
 * The actor of the name server with a scripted port and API: the address at which it listens and its reports about
 * that, the start of its watches, and its answers before they are complete.
 */
import { concat, defer, merge, NEVER, of } from 'rxjs';
import { expect, test } from 'vitest';
import { dnsActor } from '../../../actors/dns/dns.ts';
import { utf8, utf8Text } from '../../../src/base/bytes.ts';
import type { DnsArgs } from '../../../src/cluster/actor-args/dns.ts';
import type { NameServerCommand, NameServerEvent } from '../../../src/kubernetes/ports/name-server-port.ts';
import type { ApiServerProtocol, ResourceRequest } from '../../../src/kubernetes/protocol/apiserver.ts';
import type { BalancerProtocol } from '../../../src/kubernetes/protocol/balancer.ts';
import type { Actor } from '../../../src/runtime/actor/actor.ts';
import type { OpenPort } from '../../../src/runtime/actor/port.ts';
import { defineRole } from '../../../src/runtime/actor/role.ts';
import { publishes, replies } from '../../../src/runtime/actor/serving.ts';
import { Universe } from '../../../src/runtime/sim/universe.ts';
import { service } from '../../node/network/dns/directory-builder.ts';

const address = '127.200.0.10';
const place = { serviceAddress: address, address, port: 10_053 };

class Named {
  readonly universe = new Universe({ seed: 1 });
  readonly commands: NameServerCommand[] = [];
  readonly watched: string[] = [];
  readonly written: ResourceRequest[] = [];
  /** Ports that cannot be had. */
  readonly taken: Set<number>;
  hasApi = true;
  #emit: (event: NameServerEvent) => void = () => {};

  constructor(taken: readonly number[] = [], args: Partial<DnsArgs> = {}) {
    this.taken = new Set(taken);
    const names: OpenPort = (emit) => {
      this.#emit = emit as (event: NameServerEvent) => void;
      return { handle: (command) => this.#handle(command as NameServerCommand), close: () => {} };
    };
    this.#start('dns', defineRole({ name: 'dns', actor: dnsActor, ports: { names } }), {
      apiServers: ['api'],
      balancer: 'balancer',
      ...place,
      ...args,
    });
    this.#start('api', defineRole({ name: 'api', actor: this.#api }));
    const reply = { host: '127.0.0.1', port: 6_443, ready: ['master-0'] };
    const balancer: Actor = (inputs$) => replies<BalancerProtocol, 'address'>(inputs$, 'address', () => of(reply));
    this.#start('balancer', defineRole({ name: 'balancer', actor: balancer }));
    for (const other of ['api', 'balancer']) this.universe.connect('dns', ['dns'], other, [other]);
    this.universe.runFor(50);
  }

  ask(name: string): void {
    this.#emit({ type: 'asked', query: this.commands.length, question: { name, type: 'A' } });
  }

  /** What it has answered, as codes and addresses. */
  answered(): readonly unknown[] {
    return this.commands.flatMap((command) =>
      command.type === 'answer' ? [command.answer.answers[0]?.data ?? command.answer.code] : [],
    );
  }

  ports(): readonly number[] {
    return this.commands.flatMap((command) => (command.type === 'listen' ? [command.port] : []));
  }

  #start(path: string, role: ReturnType<typeof defineRole>, args: unknown = null): void {
    this.universe.startThread(path, [role]);
    this.universe.thread(path)?.host.start({ path, role: role.name, args, incarnation: 1 });
  }

  #handle(command: NameServerCommand): void {
    this.commands.push(command);
    if (command.type !== 'listen') return;
    const { host, port } = command;
    if (this.taken.has(port)) this.#emit({ type: 'failed', host, port, message: 'EACCES' });
    else this.#emit({ type: 'listening', host, port });
  }

  readonly #api: Actor = (inputs$) => {
    const metadata = { resourceVersion: '9', annotations: { 'k8s.io/initial-events-end': 'true' } };
    const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'default' } };
    const objects: Readonly<Record<string, object>> = {
      namespaces: namespace,
      services: service('default/web', { clusterIP: '10.96.1.1' }),
    };
    const lines = (resource: string): Uint8Array =>
      utf8(
        [objects[resource], { metadata }]
          .flatMap((object, index) =>
            object === undefined ? [] : [{ type: index === 0 ? 'ADDED' : 'BOOKMARK', object }],
          )
          .map((event) => `${JSON.stringify(event)}\n`)
          .join(''),
      );
    const opened$ = publishes<ApiServerProtocol, 'open'>(inputs$, 'open', ({ request }) =>
      defer(() => {
        const { resource } = request as ResourceRequest;
        this.watched.push(resource);
        if (!this.hasApi) return NEVER;
        const head = { type: 'head', status: 200, contentType: 'application/json', headers: {} } as const;
        return concat(of(head, { type: 'chunk', bytes: lines(resource) } as const), NEVER);
      }),
    );
    const written$ = replies<ApiServerProtocol, 'call'>(inputs$, 'call', (request) => {
      this.written.push(request as ResourceRequest);
      return of({
        status: 200,
        contentType: 'application/json',
        bytes: utf8('{"metadata":{}}'),
        warnings: [],
        headers: {},
      });
    });
    return merge(opened$, written$);
  };
}

test('listens on two ports, publishes the well-known one, and starts no watch before the first query', () => {
  const named = new Named();
  expect(named.ports()).toEqual([53, 10_053]);
  const bodies = named.written.map(({ resource, body }) => [resource, JSON.parse(utf8Text(body?.bytes as Uint8Array))]);
  const ports = [
    { name: 'dns', port: 53, protocol: 'UDP' },
    { name: 'dns-tcp', port: 53, protocol: 'TCP' },
  ];
  expect(bodies).toMatchObject([
    ['endpointslices', { endpoints: [{ addresses: [address] }], ports }],
    ['endpoints', { subsets: [{ addresses: [{ ip: address }], ports }] }],
  ]);
  expect(named.watched).toEqual([]);
  named.ask('web.default.svc.cluster.local');
  named.ask('none.default.svc.cluster.local');
  named.universe.runFor(50);
  expect(named.watched.toSorted()).toEqual(['endpointslices', 'namespaces', 'services']);
  expect(named.answered()).toEqual(['10.96.1.1', 'NXDOMAIN']);
});

test('publishes the other port if port 53 is unavailable', () => {
  const named = new Named([53]);
  const [slice] = named.written.map(({ body }) => JSON.parse(utf8Text(body?.bytes as Uint8Array)));
  expect(slice.ports).toMatchObject([{ port: 10_053 }, { port: 10_053 }]);
});

test('retries a port in use until it is free', () => {
  const named = new Named([10_053]);
  named.universe.runFor(1_500);
  named.taken.clear();
  named.universe.runFor(5_000);
  expect(named.ports()).toEqual([53, 10_053, 10_053, 10_053]);
});

test('where the machine lacks the address, it leaves port 53 and the API alone', () => {
  const named = new Named([], { address: '127.0.0.1' });
  expect(named.ports()).toEqual([10_053]);
  expect(named.written).toEqual([]);
});

test('while no API server answers, questions wait a few seconds', () => {
  const named = new Named();
  named.hasApi = false;
  named.ask('web.default.svc.cluster.local');
  named.universe.runFor(3_000);
  expect(named.answered()).toEqual([]);
  named.universe.runFor(1_100);
  expect(named.answered()).toEqual(['SERVFAIL']);
});
