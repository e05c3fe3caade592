/**
 * Defines the names of members (`master-0`, `node-1`) and the paths of their actors (`master-0/store`), which are the
 * addresses of messages.
 */

import type { ApiServerRef } from '../../kubernetes/protocol/apiserver.ts';
import type { BalancerProtocol } from '../../kubernetes/protocol/balancer.ts';
import type { EtcdProtocol } from '../../kubernetes/protocol/etcd.ts';
import type { GatewayProtocol } from '../../kubernetes/protocol/gateway.ts';
import type { MembershipProtocol } from '../../kubernetes/protocol/membership.ts';
import type { RegistryProtocol } from '../../kubernetes/protocol/registry.ts';
import { type ActorPath, actorAt } from '../../runtime/actor/protocol.ts';
import type { StoreRef } from '../../store/protocol/store.ts';
import type { ReplicaId } from '../../store/raft/message.ts';
import { controllersElection } from '../actor-args/controllers.ts';
import type { NodeNumbers } from './core/node-list.ts';

/** All servers listen on the loopback address. */
export const listenHost = '127.0.0.1';

/** The keys in the store for the leader elections of controllers and scheduler. */
export const electionKeys = {
  controllers: controllersElection,
  scheduler: '/threemaster/elections/scheduler',
} as const;

/** The thread of the program. */
export const ownThread = 'main';
/** The bridge, which is the actor that sends and receives messages on behalf of the user's program. */
export const bridgePath = actorAt<MembershipProtocol>('main/bridge');

export const balancerPath = actorAt<BalancerProtocol>('balancer');

export const registryPath = actorAt<RegistryProtocol>('registry');

export const nameServerPath = 'machine/dns';

export const tunnelPath = 'machine/passage';

export function nodeName(index: number): string {
  return `node-${index}`;
}

/** Returns the number in the name of a node. */
export function nodeIndex(name: string): number {
  return Number(name.slice('node-'.length));
}

/** The masters and nodes of a machine are numbered from these multiples of the machine's number. */
const mastersPerMachine = 10;
const nodesPerMachine = 1_000;

/** Returns the numbers of the first master and the first node of a machine. */
export function firstOfMachine(machine: number): { readonly master: number; readonly node: number } {
  return { master: machine * mastersPerMachine, node: machine * nodesPerMachine };
}

/** The network of the nodes has addresses for this many. */
const nodeNumbersMax = 64_000;

/** Returns the numbers that the nodes of a machine can have. `bind` is null if there can be no other machines. */
export function nodeNumbersOf({ machine, bind }: { machine: number; bind: string | null }): NodeNumbers {
  const first = firstOfMachine(machine).node;
  return { first, end: bind === null ? nodeNumbersMax : first + nodesPerMachine };
}

/** Returns the number of the machine whose masters these are; 0 if there are none yet. */
export function machineOf(roster: { readonly next: number } | null): number {
  return Math.floor(((roster?.next ?? 1) - 1) / mastersPerMachine);
}

export function storePath(master: string): StoreRef {
  return actorAt(`${master}/store`);
}

export function apiServerPath(master: string): ApiServerRef {
  return actorAt(`${master}/apiserver`);
}

export function gatewayPath(master: string): ActorPath<GatewayProtocol> {
  return actorAt(`${master}/gateway`);
}

export function controllersPath(master: string): string {
  return `${master}/controllers`;
}

export function schedulerPath(master: string): string {
  return `${master}/scheduler`;
}

export function etcdPath(master: string): ActorPath<EtcdProtocol> {
  return actorAt(`${master}/etcd`);
}

/**
 * Returns the replica id of a master: 1 for master-0, 2 for master-1. Names of masters are never reused, so ids are
 * not, either.
 */
export function replicaIdOf(master: string): ReplicaId {
  return (Number(master.slice('master-'.length)) + 1) as ReplicaId;
}

/** A restore or a recovery leaves these keys out: their holders have ended, so nobody has to wait for their leases. */
export function isElectionOfMasters(key: string): boolean {
  return key === electionKeys.controllers || key === electionKeys.scheduler;
}
