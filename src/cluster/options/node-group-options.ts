/** Checks the option `nodeGroups` and fills in defaults. */

import { argumentProblem, type Check, exactFields, listOf, wholeNumber } from '../../base/argument-checks.ts';
import { groupLabel, type NodeGroup } from '../../control-plane/controllers/nodeautoscaler/plan-nodes.ts';
import { defaultNodeCapacity } from '../../node/kubelet/node/node-object.ts';
import { clusterOptions } from './core/table.ts';
import { labelMap, labelValue, resourceList } from './machines.ts';

/** A group of nodes. Nodes are added when pods cannot be scheduled, and removed when they are idle. */
export interface NodeGroupOptions {
  /** Lower-case. The nodes have it in the label `threemaster.dev/node-group`. */
  readonly name: string;
  readonly min: number;
  readonly max: number;
  /** Resources of each node, as in the status of a Node. Default: 4 CPUs, 16Gi, 110 pods. */
  readonly capacity?: Readonly<Record<string, string>>;
  readonly labels?: Readonly<Record<string, string>>;
  /** The value of the label `topology.kubernetes.io/zone`. */
  readonly zone?: string;
}

const size = wholeNumber(0, 1_000);
export const nodeGroupsShape: Check = listOf(
  exactFields(
    { name: clusterOptions.name.check, min: size, max: size },
    { capacity: resourceList, labels: labelMap, zone: labelValue },
  ),
);

/** Returns the checked groups, or the first error as one line. */
export function checkNodeGroups(groups: readonly NodeGroupOptions[]): readonly NodeGroup[] | string {
  const wrong = argumentProblem('nodeGroups', nodeGroupsShape, groups);
  if (wrong !== null) return wrong;
  const checked: NodeGroup[] = [];
  for (const { name, min, max, capacity, labels, zone } of groups) {
    if (checked.some((each) => each.name === name)) return `duplicate node group ${name}`;
    if (min > max) return `min of node group ${name} must not be above its max, but ${min} is above ${max}`;
    const zoned = zone === undefined ? {} : { 'topology.kubernetes.io/zone': zone };
    checked.push({
      name,
      min,
      max,
      capacity: { ...defaultNodeCapacity, ...capacity },
      labels: { ...labels, ...zoned, [groupLabel]: name },
    });
  }
  return checked;
}
