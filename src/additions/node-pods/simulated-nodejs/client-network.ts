/**
 * The simulated network as a client in a test uses it to connect to pods. The test's code runs outside of the
 * simulation, so each of its calls enters the simulation as an event, and is subject to the faults that apply to that
 * client.
 */
import { AsyncResource } from 'node:async_hooks';
import type { ClientSockets } from '../../../kubernetes/ports/simulated-pods.ts';
import { awaitImmediate } from '../../../platform/nodejs/scopes/finite-work.ts';
import { deliverAfter } from '../../../platform/nodejs/scopes/real-work.ts';
import { currentSimulation } from '../../../platform/nodejs/scopes/scope.ts';
import { namesOf } from './net/names.ts';
import { ProcessNetwork } from './net/process-network.ts';

/** A client finds names as a pod in the namespace `default` does. */
const files: Readonly<Record<string, string>> = {
  '/etc/hosts': '127.0.0.1 localhost',
  '/etc/resolv.conf': 'search default.svc.cluster.local svc.cluster.local cluster.local\noptions ndots:5',
};

/** `hold` lets virtual time pass while a socket is in use. */
export function clientNetwork(open: ClientSockets, hold: () => () => void): ProcessNetwork {
  let send: ReturnType<ClientSockets> | undefined;
  const receive: Parameters<ClientSockets>[0] = (event) => {
    const simulated = currentSimulation();
    if (simulated === undefined) return;
    deliverAfter(simulated, null, () => {
      network.receive(event);
      if (network.usesHttp2) awaitImmediate(simulated);
    });
  };
  const network: ProcessNetwork = new ProcessNetwork({
    send: (command) => (send ??= open(AsyncResource.bind(receive)))(command),
    hold,
    names: () => namesOf(network, (path) => files[path] ?? ''),
  });
  return network;
}
