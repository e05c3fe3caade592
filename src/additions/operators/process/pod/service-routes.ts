/**
 * Routes the Services that select an operator's pod to the local process that runs in its place, so that API servers
 * reach its webhooks. Each such Service gets an EndpointSlice that points to a relay in this process.
 */

import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import type { ApiClient } from '../../../../cluster/api/api-client.ts';
import { nameOf, namespaceOf } from '../../../../kubernetes/api/object-meta.ts';
import type { Deployment } from '../../../../kubernetes/kinds/deployment/strategy.ts';
import { serviceNameLabel } from '../../../../kubernetes/kinds/endpointslice/labels.ts';
import type { Service } from '../../../../kubernetes/kinds/service/types.ts';
import { system } from '../../../../platform/system/system.ts';
import { selects } from '../../core/backends.ts';
import { type Installation, workloadsWithProgram } from '../../core/installation.ts';

/** Takes a connection for a `targetPort`. The workload is null for an operator without one. */
type Pass = (socket: Socket, target: string | number, workload: Deployment | null) => void;

/**
 * An endpoint must not have the address 127.0.0.1. On a machine with no other loopback address, the endpoint gets an
 * address that the machine does not have, for which API servers connect to 127.0.0.1 instead.
 */
const { address, host } = system.hasLoopbackNetwork
  ? { address: '127.1.0.1', host: '127.1.0.1' }
  : { address: '192.0.2.1', host: '127.0.0.1' };

export class ServiceRoutes {
  readonly #api: ApiClient;
  readonly #installation: Installation;
  readonly #pass: Pass;
  readonly #servers: Server[] = [];

  constructor(api: ApiClient, installation: Installation, pass: Pass) {
    this.#api = api;
    this.#installation = installation;
    this.#pass = pass;
  }

  /** Gives a new Service an EndpointSlice, if it leads to a program. */
  async add(service: Service): Promise<void> {
    const workload = this.#workloadOf(service);
    if (workload === undefined) return;
    const listening = (service.spec.ports ?? []).map(async ({ name = '', port, targetPort = port }) => {
      const server = createServer({ pauseOnConnect: true }, (socket) => this.#pass(socket, targetPort, workload));
      this.#servers.push(server);
      await once(server.listen(0, host), 'listening');
      return { name, port: (server.address() as AddressInfo).port };
    });
    const labels = { [serviceNameLabel]: nameOf(service) };
    await this.#api.apply({
      apiVersion: 'discovery.k8s.io/v1',
      kind: 'EndpointSlice',
      metadata: { name: `${nameOf(service)}-program`, namespace: namespaceOf(service), labels },
      addressType: 'IPv4',
      endpoints: [{ addresses: [address], targetRef: { kind: 'Pod', name: 'program' }, conditions: { ready: true } }],
      ports: await Promise.all(listening),
    });
  }

  close(): void {
    for (const server of this.#servers) server.close();
  }

  #workloadOf(service: Service): Deployment | null | undefined {
    const { operator, namespace, hosts } = this.#installation;
    const selected = workloadsWithProgram(this.#installation).find(({ workload }) =>
      selects(service, workload, namespace),
    );
    const isCalled = hosts.includes(`${nameOf(service)}.${namespaceOf(service)}.svc`);
    return selected?.workload ?? (operator === null && isCalled ? null : undefined);
  }
}
