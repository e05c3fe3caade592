/**
 * The rules for creating and changing CSINodes. Models kubernetes pkg/registry/storage/csinode and
 * ValidateCSINode{,Update}.
 */

import { duplicatesIn } from '../../../base/repeats.ts';
import { at, child, duplicate, type FieldError, invalid, required } from '../../api/field-error.ts';
import { checkQualifiedName } from '../../api/names.ts';
import type { KubeObject } from '../../api/object-meta.ts';
import { checkedImmutable, checkedName, checkedNonNegative } from '../field-checks.ts';
import type { RestStrategy } from '../rest-strategy.ts';
import { checkedDriverName } from '../storage-checks.ts';

/** CSINode: the storage drivers of a node. */
export interface CSINode extends KubeObject {
  readonly spec?: { readonly drivers?: readonly CSINodeDriver[] };
}

interface CSINodeDriver {
  readonly name: string;
  readonly nodeID?: string;
  readonly topologyKeys?: readonly string[];
  /** How many volumes of the driver the node can have. Default: no limit. */
  readonly allocatable?: { readonly count?: number };
}

const nodeIdBytesMax = 256;

export const csiNodeStrategy: RestStrategy<CSINode> = {
  needsVersion: true,
  validate: ({ spec }) => validateDrivers(spec?.drivers ?? []),
  /** A driver can only change its number of volumes, if a gate allows it. For other fields it must register again. */
  validateUpdate({ spec }, { spec: old }, features) {
    const fixed = features.isEnabled('MutableCSINodeAllocatableCount') ? withoutCount : (driver: object) => driver;
    const former = new Map((old?.drivers ?? []).map((driver) => [driver.name, driver]));
    return (spec?.drivers ?? []).flatMap((driver) => {
      const before = former.get(driver.name);
      return before === undefined ? [] : checkedImmutable('spec.drivers', fixed(driver), fixed(before));
    });
  },
};

function withoutCount({ allocatable: _allocatable, ...driver }: CSINodeDriver): Omit<CSINodeDriver, 'allocatable'> {
  return driver;
}

function validateDrivers(drivers: readonly CSINodeDriver[]): FieldError[] {
  const names = new Set<string>();
  return drivers.flatMap((driver, index) => {
    const path = at('spec.drivers', index);
    const { name, nodeID = '', allocatable, topologyKeys = [] } = driver;
    const errors = checkedDriverName(child(path, 'name'), name);
    if (nodeID === '') errors.push(required(child(path, 'nodeID')));
    if (nodeID.length > nodeIdBytesMax) {
      errors.push(invalid(child(path, 'nodeID'), nodeID, `must be ${nodeIdBytesMax} characters or less`));
    }
    errors.push(...checkedNonNegative(child(child(path, 'allocatable'), 'count'), allocatable?.count));
    if (names.has(name)) errors.push(duplicate(child(path, 'name'), name));
    names.add(name);
    return errors.concat(validateKeys(topologyKeys, path));
  });
}

function validateKeys(keys: readonly string[], path: string): FieldError[] {
  const repeated = duplicatesIn(keys);
  return keys.flatMap((key, index) => [
    ...(key === '' ? [required(path)] : []),
    ...(repeated.has(index) ? [duplicate(path, key)] : []),
    ...checkedName(path, key, checkQualifiedName),
  ]);
}
