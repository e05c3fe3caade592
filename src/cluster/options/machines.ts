/** Checks the option `machines`, which lists the properties of the nodes, such as their capacity, labels and taints. */

import {
  accepting,
  anything,
  argumentProblem,
  type Check,
  exactFields,
  listOf,
  object,
  oneOf,
  recordOf,
  trueOrFalse,
  withSchema,
} from '../../base/argument-checks.ts';
import { checkLabelValue, checkQualifiedName } from '../../kubernetes/api/names.ts';
import { parseQuantity } from '../../kubernetes/api/quantity.ts';
import { type RuntimeHandler, runtimeHandlers } from '../../kubernetes/protocol/runtime-handlers.ts';
import type { NodeDescription } from '../../node/kubelet/node/node-object.ts';

/**
 * The properties of a machine, as the Node object reports them and the scheduler uses them. Resources in `capacity` are
 * added to the default capacity.
 */
export type MachineProfile = Partial<Omit<NodeDescription, 'name' | 'address'>> & {
  /** How pods without a RuntimeClass run on this node. Default: the option `runtime` of the cluster. */
  readonly runtime?: RuntimeHandler;
};

const word = accepting('a non-empty string', (value) => typeof value === 'string' && value !== '', {
  type: 'string',
  minLength: 1,
});

export const resourceList: Check = recordOf(
  accepting(
    'a quantity such as "4" or "16Gi"',
    (value) => typeof value === 'string' && parseQuantity(value) !== undefined,
    { type: 'string' },
  ),
);

/** Accepts the strings that a rule of the API accepts. Otherwise the node could not register. */
function following(expected: string, rule: (value: string) => readonly string[]): Check {
  return accepting(expected, (value) => typeof value === 'string' && rule(value).length === 0, { type: 'string' });
}

const syntax = "up to 63 letters, digits, '-', '_' and '.', with a letter or a digit at each end";
export const labelValue: Check = following(`a label value (${syntax})`, checkLabelValue);
const labelKey = following(`a key (an optional prefix such as example.com/, then ${syntax})`, checkQualifiedName);
const labelValues = recordOf(labelValue);

export const labelMap: Check = withSchema(labelValues.schema, (value) => {
  const problem = labelValues(value);
  const wrongKey = problem === null ? Object.keys(value as object).find((key) => labelKey(key) !== null) : undefined;
  const keyProblem = wrongKey === undefined ? null : labelKey(wrongKey);
  return keyProblem === null ? problem : { ...keyProblem, at: `[${JSON.stringify(wrongKey)}]` };
});

const taintList = listOf(
  exactFields(
    { key: labelKey, effect: oneOf('NoSchedule', 'PreferNoSchedule', 'NoExecute') },
    { value: labelValue, timeAdded: anything },
  ),
);
const distinctTaints = accepting('taints that differ in their key or effect', (value) => {
  const list = value as readonly { readonly key: string; readonly effect: string }[];
  return new Set(list.map(({ key, effect }) => `${key}:${effect}`)).size === list.length;
});
const taints = withSchema(taintList.schema, (value) => taintList(value) ?? distinctTaints(value));
/** The value of a label that must not be empty. */
const labelWord = withSchema(word.schema, (value) => word(value) ?? labelValue(value));

const fields: Readonly<Record<keyof MachineProfile, Check>> = {
  capacity: resourceList,
  allocatable: resourceList,
  labels: labelMap,
  taints,
  architecture: labelWord,
  kernelVersion: word,
  osImage: word,
  zone: labelWord,
  isVirtual: trueOrFalse,
  staticPods: listOf(object('a Pod')),
  runtime: oneOf(...runtimeHandlers),
};

export const machinesShape: Check = listOf(exactFields({}, fields));

/** Returns the first error in the profiles as one line, or null if they are valid. */
export function checkMachines(machines: readonly MachineProfile[]): string | null {
  return argumentProblem('machines', machinesShape, machines);
}

/** Returns whether some nodes simulate the pods that have no RuntimeClass. */
export function simulatesPods(options: {
  readonly runtime: RuntimeHandler;
  readonly machines: readonly MachineProfile[];
}): boolean {
  const profiles: readonly MachineProfile[] = options.machines.length === 0 ? [{}] : options.machines;
  return profiles.some(({ runtime = options.runtime }) => runtime === 'simulated');
}
