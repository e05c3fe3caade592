/**
 * Extended resources that pods request by name and number, like cpu, and that the devices of a DeviceClass can provide.
 * Models kubernetes pkg/apis/core/v1/helper IsExtendedResourceName and pkg/scheduler/util/utils.go
 * IsDRAExtendedResourceName.
 */

import { nameOf } from '../../api/object-meta.ts';
import type { DeviceClass } from '../deviceclass/types.ts';
import type { Pod } from '../pod/types.ts';
import { isExtendedResource } from '../resource-checks.ts';

/** Every DeviceClass also provides the resource with this prefix and its own name. */
const implicitPrefix = 'deviceclass.resource.kubernetes.io/';

/** Returns whether a DeviceClass can provide a resource with this name. */
export function isForDevices(name: string): boolean {
  return name.startsWith(implicitPrefix) || isExtendedResource(name);
}

/** Returns the names of the resources that a DeviceClass provides. */
export function resourcesOf(deviceClass: DeviceClass): readonly string[] {
  const { extendedResourceName } = deviceClass.spec ?? {};
  return [
    `${implicitPrefix}${nameOf(deviceClass)}`,
    ...(extendedResourceName === undefined ? [] : [extendedResourceName]),
  ];
}

/** Returns whether a pod has ResourceClaims, or may get one for an extended resource that it requests. */
export function mayUseDevices({ spec }: Pod): boolean {
  if (spec.resourceClaims !== undefined) return true;
  const containers = spec.initContainers === undefined ? spec.containers : [...spec.initContainers, ...spec.containers];
  return containers.some(({ resources }) => Object.keys(resources?.requests ?? {}).some(isForDevices));
}
