/** Groups the Node objects of a cluster that spans several machines by their machine, for the cluster's status. */
import type { KubernetesObject } from '../../kubernetes/api/kubernetes-object.ts';
import { machineLabel } from '../../kubernetes/kinds/node/machine-label.ts';
import { hasCondition } from '../api/waits.ts';
import type { MachineStatus } from './core/cluster-status.ts';
import type { AbsentMachine } from './core/problems.ts';

export function machinesOf(nodes: readonly KubernetesObject[]): readonly MachineStatus[] {
  const machines = new Map<string, MachineStatus>();
  for (const node of nodes) {
    const address = node.metadata.labels?.[machineLabel] ?? '';
    const { nodes: count, readyNodes } = machines.get(address) ?? { nodes: 0, readyNodes: 0 };
    const isReady = hasCondition(node, 'Ready');
    machines.set(address, { address, nodes: count + 1, readyNodes: readyNodes + Number(isReady) });
  }
  return [...machines.values()].filter(({ address }) => address !== '');
}

/** Returns the machines with nodes that are not Ready, without the nodes `own` of this one. */
export function absentMachines(nodes: readonly KubernetesObject[], own: ReadonlySet<string>): readonly AbsentMachine[] {
  const absent = new Map<string, string[]>();
  for (const node of nodes) {
    const { name = '', labels: { [machineLabel]: address } = {} } = node.metadata;
    if (address === undefined || own.has(name) || hasCondition(node, 'Ready')) continue;
    absent.set(address, [...(absent.get(address) ?? []), name]);
  }
  return [...absent].map(([address, names]) => ({ address, nodes: names }));
}

/** Returns which machine does not take part completely, or null. */
export function machineTrouble(machines: readonly MachineStatus[] | null): string | null {
  const missing = machines?.find(({ nodes, readyNodes }) => readyNodes < nodes);
  if (missing === undefined) return null;
  const { address, nodes, readyNodes } = missing;
  return `${nodes - readyNodes} of ${nodes} nodes of the machine ${address} are not Ready`;
}
