/**
 * The rules for creating and changing CSIStorageCapacities: how much space a storage driver has for new volumes of one
 * StorageClass, on some nodes.
 * Models kubernetes pkg/registry/storage/csistoragecapacity and ValidateCSIStorageCapacity{,Update}.
 */
import { type FieldError, invalid } from '../../api/field-error.ts';
import { checkSubdomain } from '../../api/names.ts';
import type { KubeObject } from '../../api/object-meta.ts';
import { parseQuantity } from '../../api/quantity.ts';
import { type LabelSelectorSpec, validateLabelSelector } from '../../api/selectors/label-selector.ts';
import { checkedImmutable, checkedName, negativeProblem } from '../field-checks.ts';
import type { RestStrategy } from '../rest-strategy.ts';

export interface CSIStorageCapacity extends KubeObject {
  readonly nodeTopology?: LabelSelectorSpec;
  readonly storageClassName: string;
  readonly capacity?: string;
  readonly maximumVolumeSize?: string;
}

export const csiStorageCapacityStrategy: RestStrategy<CSIStorageCapacity> = {
  needsVersion: true,
  validate: ({ nodeTopology = {}, storageClassName, capacity }) => [
    ...validateLabelSelector(nodeTopology, 'nodeTopology'),
    ...checkedName('storageClassName', storageClassName, checkSubdomain),
    ...checkedCapacity(capacity),
  ],
  /** The capacity only applies to this topology and StorageClass, so they cannot change. */
  validateUpdate: (next, old) => [
    ...checkedImmutable('nodeTopology', next.nodeTopology, old.nodeTopology),
    ...checkedImmutable('storageClassName', next.storageClassName, old.storageClassName),
  ],
};

function checkedCapacity(capacity: string | undefined): FieldError[] {
  const quantity = capacity === undefined ? undefined : parseQuantity(capacity);
  return quantity !== undefined && quantity.nanos < 0n ? [invalid('capacity', capacity, negativeProblem)] : [];
}
