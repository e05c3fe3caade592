/** Validates a write to the status of a pod. Models kubernetes pkg/apis/core/validation ValidatePodStatusUpdate. */

import { parseSloppyAddress } from '../../../base/ip-address.ts';
import { duplicatesIn } from '../../../base/repeats.ts';
import {
  at,
  child,
  duplicate,
  type FieldError,
  forbiddenField,
  internalFieldError,
  invalid,
} from '../../api/field-error.ts';
import { checkQualifiedName, checkSubdomain } from '../../api/names.ts';
import { checkedLegacyAddress, isOneForEachFamily } from '../address-checks.ts';
import { Features } from '../features/features.ts';
import { checkedImmutable, checkedName } from '../field-checks.ts';
import { allContainers } from './all-containers.ts';
import type { Container, ContainerStatus, Pod, PodSpec, PodStatus } from './types.ts';
import { validatePodAnnotations, validatePodAnnotationsUpdate } from './validate-annotations.ts';
import { checkedIdentity } from './validate-security.ts';

const negative = 'must be a non-negative integer';
const statusLists = [
  ['containerStatuses', 'containers'],
  ['initContainerStatuses', 'initContainers'],
  ['ephemeralContainerStatuses', 'ephemeralContainers'],
] as const;

export function validatePodStatusUpdate(pod: Pod, old: Pod, features: Features): FieldError[] {
  const status = pod.status ?? {};
  const former = old.status ?? {};
  const errors = validatePodAnnotationsUpdate(pod, old);
  errors.push(...validatePodAnnotations(pod.metadata.annotations, pod.spec, 'metadata.annotations'));
  for (const [index, { type, observedGeneration = 0 }] of (status.conditions ?? []).entries()) {
    if (observedGeneration < 0) {
      errors.push(invalid(`status.conditions[${index}].observedGeneration`, observedGeneration, negative));
    }
    errors.push(...checkedName(`status.conditions[${index}].Type`, type, checkQualifiedName));
  }
  if (status.nominatedNodeName !== undefined && status.nominatedNodeName !== former.nominatedNodeName) {
    errors.push(...checkedName('status.nominatedNodeName', status.nominatedNodeName, checkSubdomain));
    if (pod.spec.nodeName !== undefined && features.isEnabled('ClearingNominatedNodeNameAfterBinding')) {
      errors.push(
        forbiddenField('status.nominatedNodeName', 'may not be set on pods that are already bound to a node'),
      );
    }
  }
  if ((status.observedGeneration ?? 0) < 0) {
    errors.push(invalid('status.observedGeneration', status.observedGeneration, negative));
  }
  errors.push(...checkedImmutable('status.qosClass', status.qosClass, former.qosClass));
  return errors.concat(
    validateTransitions(pod.spec, status, former),
    validateClaimStatuses(pod.spec, status),
    validateUsers(pod.spec, status),
    validateAddresses(status, features),
  );
}

/** A container that has ended for good must not run again. */
function validateTransitions(spec: PodSpec, status: PodStatus, former: PodStatus): FieldError[] {
  return statusLists.flatMap(([statuses, containers]) =>
    (former[statuses] ?? []).flatMap(({ name, state }, index) => {
      const exitCode = state?.terminated?.exitCode;
      const isRevived = (next: ContainerStatus): boolean => next.name === name && next.state?.terminated === undefined;
      if (exitCode === undefined || !status[statuses]?.some(isRevived)) return [];
      const container = spec[containers]?.find((each) => each.name === name);
      if (containers !== 'ephemeralContainers' && mayRestart(container, spec, exitCode)) return [];
      return [forbiddenField(`status.${statuses}[${index}].state`, 'may not be transitioned to non-terminated state')];
    }),
  );
}

function mayRestart(container: Container | undefined, spec: PodSpec, exitCode: number): boolean {
  // A rule of any container can restart all of them.
  if (allContainers(spec, '').some((placed) => placed.container.restartPolicyRules !== undefined)) return true;
  return [container?.restartPolicy, spec.restartPolicy].some(
    (policy) => policy === 'Always' || (policy === 'OnFailure' && exitCode !== 0),
  );
}

function validateUsers({ os }: PodSpec, status: PodStatus): FieldError[] {
  return statusLists.flatMap(([statuses]) =>
    (status[statuses] ?? []).flatMap(({ user }, index) => {
      if (user?.linux === undefined) return [];
      const path = `status.${statuses}[${index}].user.linux`;
      if (os?.name === 'windows') return [forbiddenField(path, 'cannot be set for a windows pod')];
      const { uid, gid, supplementalGroups = [] } = user.linux;
      return [
        ...checkedIdentity(child(path, 'uid'), uid),
        ...checkedIdentity(child(path, 'gid'), gid),
        ...supplementalGroups.flatMap((group, position) =>
          checkedIdentity(`${path}.supplementalGroups[${position}]`, group),
        ),
      ];
    }),
  );
}

function validateClaimStatuses(
  { resourceClaims = [] }: PodSpec,
  { resourceClaimStatuses = [] }: PodStatus,
): FieldError[] {
  const claims = new Set(resourceClaims.map(({ name }) => name));
  const repeated = duplicatesIn(resourceClaimStatuses.map(({ name }) => name));
  return resourceClaimStatuses.flatMap(({ name, resourceClaimName }, index) => {
    const path = `status.resourceClaimStatuses[${index}].name`;
    return [
      ...(claims.has(name) ? [] : [invalid(path, name, 'must match the name of an entry in `spec.resourceClaims`')]),
      ...(repeated.has(index) ? [duplicate(path, name)] : []),
      ...(resourceClaimName === undefined ? [] : checkedName(path, resourceClaimName, checkSubdomain)),
    ];
  });
}

function unknownFamily(path: string, addresses: readonly string[]): FieldError[] {
  const index = addresses.findIndex((address) => parseSloppyAddress(address) === undefined);
  if (addresses.length < 2 || index === -1) return [];
  return [
    internalFieldError(path, `failed to check for dual stack with error:invalid IP[${index}]: ${addresses[index]}`),
  ];
}

function validateAddresses({ podIPs = [], hostIP = '', hostIPs = [] }: PodStatus, features: Features): FieldError[] {
  const errors = Object.entries({ podIPs, hostIPs }).flatMap(([name, list]) => {
    const path = child('status', name);
    const addresses = list.map(({ ip }) => ip);
    return [
      ...addresses.flatMap((address, index) => checkedLegacyAddress(at(path, index), address, features)),
      ...unknownFamily(path, addresses),
      ...(isOneForEachFamily(addresses)
        ? []
        : [invalid(path, list, 'may specify no more than one IP for each IP family')]),
    ];
  });
  const [first] = hostIPs;
  if (first === undefined || first.ip === hostIP) return errors;
  return [...errors, invalid('status.hostIPs[0].ip', first.ip, 'must be equal to `hostIP`')];
}
