/**
 * Defines the roles (the actor types) that each type of thread can run in a simulated cluster. The actors are the same
 * as on real threads, but their ports, through which they do I/O, are simulated. They all run on the thread of the
 * user's program.
 */

import { must, unreachable } from '../../src/base/assert.ts';
import { openNoAudit } from '../../src/kubernetes/ports/audit-port.ts';
import { openNoDocuments } from '../../src/kubernetes/ports/document-port.ts';
import { openSimulatedAuthority } from '../../src/kubernetes/simulated-ports/simulated-authority.ts';
import { openSimulatedCrypto } from '../../src/kubernetes/simulated-ports/simulated-crypto.ts';
import { openSimulatedExtensions } from '../../src/kubernetes/simulated-ports/simulated-extensions.ts';
import { openSimulatedPasswords } from '../../src/kubernetes/simulated-ports/simulated-passwords.ts';
import type { SimulatedCode, SimulatedRoles } from '../../src/kubernetes/simulated-ports/simulated-roles.ts';
import { openSimulatedWebhooks } from '../../src/kubernetes/simulated-ports/simulated-webhooks.ts';
import type { NodeAdditions } from '../../src/node/containers/node-additions.ts';
import { defineRole, type Role } from '../../src/runtime/actor/role.ts';
import type { Universe } from '../../src/runtime/sim/universe.ts';
import { apiServerMachine } from '../apiserver/step-machine.ts';
import { simulatedBalancerActor } from '../balancer/simulated-balancer.ts';
import { controllerActor } from '../controllers/controller.ts';
import { controllersActor } from '../controllers/controllers.ts';
import { dnsActor } from '../dns/dns.ts';
import { etcdMachine } from '../etcd/step-machine.ts';
import { gatewayMachine } from '../gateway/step-machine.ts';
import { kubeletRole, nodeRuntimeRole } from '../kubelet/main.ts';
import { proxyActor } from '../proxy/proxy.ts';
import { schedulerActor } from '../scheduler/scheduler.ts';
import { storeMachine } from '../store/step-machine.ts';

export function rolesWith(additions: NodeAdditions): SimulatedRoles {
  return (entry, universe, code) => rolesOf(additions, entry, universe, code);
}

function rolesOf(additions: NodeAdditions, entry: string, universe: Universe, code: SimulatedCode): readonly Role[] {
  const { modules, webhooks, extensions, pods } = code;
  switch (entry) {
    case 'store':
      return [
        defineRole({
          name: 'store',
          machine: storeMachine,
          ports: { disk: (emit, self) => universe.disk(self.path).open(emit) },
        }),
      ];
    case 'api':
      return [
        ...(pods ? [defineRole({ name: 'gateway', machine: gatewayMachine, ports: { http: pods.openListener } })] : []),
        defineRole({
          name: 'apiserver',
          machine: apiServerMachine,
          ports: {
            audit: openNoAudit,
            crypto: openSimulatedCrypto,
            documents: openNoDocuments,
            webhooks: openSimulatedWebhooks(webhooks, universe),
            extensions: openSimulatedExtensions(extensions, universe),
          },
        }),
      ];
    case 'control':
      return [
        defineRole({ name: 'controllers', actor: controllersActor }),
        defineRole({
          name: 'controller',
          actor: controllerActor,
          ports: { certificates: openSimulatedAuthority },
        }),
        defineRole({
          name: 'scheduler',
          actor: schedulerActor,
          ports: { modules },
        }),
      ];
    case 'node':
      return [
        nodeRuntimeRole(additions, pods?.openPrograms),
        kubeletRole,
        defineRole({ name: 'proxy', actor: proxyActor }),
      ];
    case 'etcd': {
      const grpcServer = must(pods, "a simulation that serves etcd's API has a network").openEtcd;
      return [
        defineRole({ name: 'etcd', machine: etcdMachine, ports: { grpcServer, passwords: openSimulatedPasswords } }),
      ];
    }
    case 'master':
      return ['store', 'api', 'control'].flatMap((part) => rolesOf(additions, part, universe, code));
    case 'serving-master':
      return ['master', 'etcd'].flatMap((part) => rolesOf(additions, part, universe, code));
    case 'balancer':
      return [
        defineRole({ name: 'balancer', actor: simulatedBalancerActor }),
        ...(pods ? [defineRole({ name: 'dns', actor: dnsActor, ports: { names: pods.openNames } })] : []),
      ];
    case 'masters':
      return ['master', 'balancer'].flatMap((part) => rolesOf(additions, part, universe, code));
    default:
      return unreachable(entry as never);
  }
}
