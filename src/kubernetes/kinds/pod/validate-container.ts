/**
 * Validates one container of any type. Models kubernetes pkg/apis/core/validation/validation.go
 * validateContainerCommon.
 */

import { at, child, duplicate, type FieldError, invalid, required } from '../../api/field-error.ts';
import { checkLabel, checkPortName, checkPortNumber } from '../../api/names.ts';
import { checkedChoice, checkedName, checkedPort, requiredName } from '../field-checks.ts';
import type { Container, ContainerPort } from './types.ts';
import { validateEnvironment, validateEnvironmentSources } from './validate-environment.ts';
import { type VolumeNames, validateFileKeys } from './validate-file-keys.ts';
import { validateDevices, validateMounts } from './validate-mounts.ts';
import { validateResources } from './validate-resources.ts';
import { validateContainerSecurity } from './validate-security.ts';

const protocols = ['SCTP', 'TCP', 'UDP'];
export const pullPolicies = ['Always', 'IfNotPresent', 'Never'];

/** The properties of the pod that are needed to validate its containers. */
export interface PodFacts extends VolumeNames {
  /** False for a pod template. */
  readonly isPod: boolean;
}

export function validateContainer(container: Container, path: string, facts: PodFacts): FieldError[] {
  const errors = requiredName(child(path, 'name'), container.name, checkLabel);
  const image = container.image ?? '';
  if (image === '') errors.push(required(child(path, 'image')));
  else if (facts.isPod && image.trim() !== image) {
    errors.push(invalid(child(path, 'image'), image, 'must not have leading or trailing whitespace'));
  }
  const policies = ['File', 'FallbackToLogsOnError'];
  errors.push(
    ...checkedChoice(child(path, 'terminationMessagePolicy'), container.terminationMessagePolicy, policies),
    ...validateLists(container, path, facts),
    ...checkedChoice(child(path, 'imagePullPolicy'), container.imagePullPolicy, pullPolicies),
    ...validateResources(container.resources ?? {}, child(path, 'resources')),
  );
  if (container.securityContext !== undefined) {
    errors.push(...validateContainerSecurity(container.securityContext, child(path, 'securityContext')));
  }
  return errors;
}

/** Validates the lists of a container. Absent lists are skipped for speed, because most containers have few of them. */
function validateLists(container: Container, path: string, facts: PodFacts): FieldError[] {
  const { ports, env, envFrom, volumeMounts, volumeDevices } = container;
  const errors: FieldError[] = [];
  if (ports !== undefined) errors.push(...validatePorts(ports, child(path, 'ports')));
  if (env !== undefined) {
    errors.push(...validateEnvironment(env, child(path, 'env')), ...validateFileKeys(env, child(path, 'env'), facts));
  }
  if (envFrom !== undefined) errors.push(...validateEnvironmentSources(envFrom, child(path, 'envFrom')));
  if (volumeMounts !== undefined) errors.push(...validateMounts(container, child(path, 'volumeMounts'), facts.volumes));
  if (volumeDevices !== undefined) {
    errors.push(...validateDevices(container, child(path, 'volumeDevices'), facts.volumes));
  }
  return errors;
}

function validatePorts(ports: readonly ContainerPort[], path: string): FieldError[] {
  const errors: FieldError[] = [];
  const names = new Set<string>();
  for (const [index, port] of ports.entries()) {
    const fieldPath = at(path, index);
    if (port.name !== undefined && port.name !== '') {
      const nameErrors = checkedName(child(fieldPath, 'name'), port.name, checkPortName);
      errors.push(...nameErrors);
      if (nameErrors.length === 0 && names.has(port.name)) errors.push(duplicate(child(fieldPath, 'name'), port.name));
      names.add(port.name);
    }
    if (port.containerPort === undefined || port.containerPort === 0)
      errors.push(required(child(fieldPath, 'containerPort')));
    else errors.push(...checkedPort(child(fieldPath, 'containerPort'), port.containerPort));
    const hostPort = port.hostPort ?? 0;
    if (hostPort !== 0) {
      errors.push(
        ...checkPortNumber(hostPort).map((problem) => invalid(child(fieldPath, 'hostPort'), hostPort, problem)),
      );
    }

    errors.push(...checkedChoice(child(fieldPath, 'protocol'), port.protocol, protocols));
  }
  return errors;
}
