/** Checks the option `machines`. */
import {
  accepting,
  anything,
  type Check,
  complaint,
  exactFields,
  listOf,
  object,
  oneOf,
  recordOf,
  text,
  trueOrFalse,
} from '../../base/argument-checks.ts';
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

const taint = exactFields(
  { key: word, effect: oneOf('NoSchedule', 'PreferNoSchedule', 'NoExecute') },
  { value: text(), timeAdded: anything },
);

const fields: Readonly<Record<keyof MachineProfile, Check>> = {
  capacity: resourceList,
  allocatable: resourceList,
  labels: recordOf(text()),
  taints: listOf(taint),
  architecture: word,
  kernelVersion: word,
  osImage: word,
  zone: word,
  isVirtual: trueOrFalse,
  staticPods: listOf(object('a Pod')),
  runtime: oneOf(...runtimeHandlers),
};

export const machinesShape: Check = listOf(exactFields({}, fields));

/** Returns the first error in the profiles as one line, or null if they are valid. */
export function checkMachines(machines: readonly MachineProfile[]): string | null {
  return complaint('machines', machinesShape, machines);
}

/** Returns whether some nodes simulate the pods that have no RuntimeClass. */
export function simulatesPods(options: {
  readonly runtime: RuntimeHandler;
  readonly machines: readonly MachineProfile[];
}): boolean {
  const profiles: readonly MachineProfile[] = options.machines.length === 0 ? [{}] : options.machines;
  return profiles.some(({ runtime = options.runtime }) => runtime === 'simulated');
}
