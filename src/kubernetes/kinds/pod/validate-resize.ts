/**
 * Validates a resize of a pod. It can change the requests and limits for cpu and memory of containers and sidecars. It
 * cannot change the quality of service class.
 * Models kubernetes pkg/apis/core/validation/validation.go ValidatePodResize and validateResizePolicy.
 */

import { at, child, duplicate, type FieldError, forbiddenField, invalid } from '../../api/field-error.ts';
import { equalSemantic } from '../../api/json/json.ts';
import { Features } from '../features/features.ts';
import { requiredChoice } from '../field-checks.ts';
import type { ResourceList } from '../resource-list.ts';
import { qosClassOf } from './qos.ts';
import { hasOwnResources } from './requests.ts';
import type { Container, Pod, ResourceRequirements } from './types.ts';
import { mirrorAnnotation } from './validate-annotations.ts';

const resizable: ReadonlySet<string> = new Set(['cpu', 'memory']);
const restartPolicies = ['NotRequired', 'RestartContainer'];

type Lists = 'containers' | 'initContainers';

/** Returns the errors in a resize of `old` to `wanted`, which differs from it only in the fields of a resize. */
export function validateResize(wanted: Pod, old: Pod): FieldError[] {
  const errors: FieldError[] = [];
  const quality = old.status?.qosClass ?? qosClassOf(old);
  if (quality !== qosClassOf(wanted)) {
    errors.push(invalid('spec', quality, 'Pod QOS Class may not change as a result of resizing'));
  }
  const running = old.status?.containerStatuses?.find(({ state }) => state?.running !== undefined);
  if (running !== undefined && running.resources === undefined) {
    errors.push(forbiddenField('spec', 'Pod running on node without support for resize'));
  }
  const reordered = [...orderErrors(wanted, old, 'containers'), ...orderErrors(wanted, old, 'initContainers')];
  if (reordered.length > 0) return errors.concat(reordered);
  return errors.concat(resourceErrors(wanted, old, 'initContainers'), resourceErrors(wanted, old, 'containers'));
}

/** Returns why a pod cannot be resized at all, or null. */
export function refusalOfResize({ metadata, spec }: Pod, features: Features): string | null {
  if (hasOwnResources(spec) && !features.isEnabled('InPlacePodLevelResourcesVerticalScaling')) {
    return 'pods with pod-level resources cannot be resized';
  }
  if (metadata.annotations?.[mirrorAnnotation] !== undefined) return 'static pods cannot be resized';
  return spec.os?.name === 'windows' ? 'windows pods cannot be resized' : null;
}

function orderErrors(wanted: Pod, old: Pod, field: Lists): FieldError[] {
  const next = wanted.spec[field] ?? [];
  const before = old.spec[field] ?? [];
  const path = child('spec', field);
  if (next.length !== before.length) return [forbiddenField(path, `${field} may not be added or removed on resize`)];
  return before.flatMap(({ name }, index) =>
    next[index]?.name === name
      ? []
      : [forbiddenField(child(at(path, index), 'name'), `${field} may not be renamed or reordered on resize`)],
  );
}

function resourceErrors(wanted: Pod, old: Pod, field: Lists): FieldError[] {
  const next = wanted.spec[field] ?? [];
  return (old.spec[field] ?? []).flatMap((before, index) => {
    const container = next[index] ?? before;
    if (field === 'initContainers' && before.restartPolicy !== 'Always') {
      const detail = 'resources for non-sidecar init containers are immutable';
      return equalSemantic(container, before) ? [] : [forbiddenField('spec', detail)];
    }
    const { resources = {}, resizePolicy } = container;
    const path = at(child('spec', field), index);
    const errors = [
      ...removed(resources.requests, before.resources?.requests, child(path, 'resources.requests'), 'requests'),
      ...removed(resources.limits, before.resources?.limits, child(path, 'resources.limits'), 'limits'),
    ];
    const isKept =
      equalSemantic(fixedPart(resources), fixedPart(before.resources ?? {})) &&
      equalSemantic(resizePolicy, before.resizePolicy);
    const which = field === 'containers' ? '' : ' for sidecar containers';
    return isKept ? errors : [...errors, forbiddenField('spec', `only cpu and memory resources${which} are mutable`)];
  });
}

function removed(
  next: ResourceList = {},
  before: ResourceList = {},
  path: string,
  field: 'requests' | 'limits',
): readonly FieldError[] {
  const isLess = Object.keys(before).some((name) => !Object.hasOwn(next, name));
  return isLess ? [forbiddenField(path, `resource ${field} cannot be removed`)] : [];
}

/** Returns the part of the resources that a resize cannot change. */
function fixedPart({ requests, limits, claims }: ResourceRequirements): object {
  const kept = (list: ResourceList = {}): object | undefined => {
    const names = Object.entries(list).filter(([name]) => !resizable.has(name));
    return names.length === 0 ? undefined : Object.fromEntries(names);
  };
  return { requests: kept(requests), limits: kept(limits), claims };
}

/** Validates `resizePolicy`, which says whether a resize restarts the container. */
export function validateResizePolicy({ resizePolicy = [] }: Container, path: string, podPolicy: string): FieldError[] {
  const names = new Set<string>();
  return resizePolicy.flatMap(({ resourceName, restartPolicy }, index) => {
    const errors = names.has(resourceName) ? [duplicate(at(path, index), resourceName)] : [];
    names.add(resourceName);
    errors.push(
      ...requiredChoice(path, resourceName, [...resizable]),
      ...requiredChoice(path, restartPolicy, restartPolicies),
    );
    if (podPolicy === 'Never' && restartPolicy !== 'NotRequired') {
      errors.push(invalid(path, restartPolicy, "must be 'NotRequired' when `restartPolicy` is 'Never'"));
    }
    return errors;
  });
}
