/**
 * Validates all containers of a pod: the rules for each type of container, and values that must be unique among them.
 * Models kubernetes pkg/apis/core/validation validateContainers, validateInitContainers and
 * validateEphemeralContainers.
 */

import {
  at,
  child,
  duplicate,
  type FieldError,
  forbiddenField,
  invalid,
  notFoundValue,
  required,
} from '../../api/field-error.ts';
import type { Container, EphemeralContainer, PodSpec } from './types.ts';
import { type PodFacts, validateContainer } from './validate-container.ts';
import { validateProbes } from './validate-probes.ts';
import { validateResizePolicy } from './validate-resize.ts';
import { validateRestartRules } from './validate-restart-rules.ts';

const graceSecondsDefault = 30;
const initForbidden = 'may not be set for init containers without restartPolicy=Always';
const ephemeralForbidden = 'cannot be set for an Ephemeral Container';
/** Fields that init containers cannot have, except for sidecars. */
const lastingFields = ['lifecycle', 'livenessProbe', 'readinessProbe', 'startupProbe'] as const;
const ephemeralForbiddenFields = [
  ...lastingFields,
  'ports',
  'resizePolicy',
  'restartPolicy',
  'restartPolicyRules',
] as const;

export function validateContainers(spec: PodSpec, path: string, facts: PodFacts): FieldError[] {
  const graceSeconds = spec.terminationGracePeriodSeconds ?? graceSecondsDefault;
  const names = new Set<string>();
  const containers = spec.containers ?? [];
  const errors = containers.length === 0 ? [required(child(path, 'containers'))] : [];
  for (const list of ['containers', 'initContainers', 'ephemeralContainers'] as const) {
    for (const [index, container] of (spec[list] ?? []).entries()) {
      const fieldPath = at(child(path, list), index);
      errors.push(
        ...validateContainer(container, fieldPath, list === 'ephemeralContainers' ? { ...facts, isPod: true } : facts),
      );
      if (container.resizePolicy !== undefined) {
        errors.push(
          ...validateResizePolicy(container, child(fieldPath, 'resizePolicy'), spec.restartPolicy ?? 'Always'),
        );
      }
      if (names.has(container.name)) errors.push(duplicate(child(fieldPath, 'name'), container.name));
      if (list !== 'initContainers' || container.name !== '') names.add(container.name);
      if (list === 'ephemeralContainers') errors.push(...validateEphemeral(container, fieldPath, spec));
      else if (list === 'initContainers') errors.push(...validateInit(container, fieldPath, graceSeconds));
      else
        errors.push(
          ...validateProbes(container, fieldPath, graceSeconds),
          ...validateRestartRules(container, fieldPath),
        );
      // Init containers run one after the other, so they can use the same ports.
      if (list === 'initContainers') errors.push(...validateHostPorts([container], child(path, list)));
    }
    // The empty name of an init container is a duplicate only for ephemeral containers.
    for (const { name } of spec[list] ?? []) names.add(name);
  }
  if (spec.hostNetwork === true) {
    errors.push(...validateHostNetworkPorts(containers, child(path, 'containers'), facts.isPod));
  }
  return errors.concat(validateHostPorts(containers, child(path, 'containers')));
}

function validateInit(container: Container, path: string, graceSeconds: number): FieldError[] {
  const errors = validateRestartRules(container, path);
  if (container.restartPolicy === 'Always') return errors.concat(validateProbes(container, path, graceSeconds));
  for (const name of lastingFields) {
    if (container[name] !== undefined) errors.push(forbiddenField(child(path, name), initForbidden));
  }
  return errors;
}

function validateEphemeral(container: EphemeralContainer, path: string, spec: PodSpec): FieldError[] {
  const errors: FieldError[] = ephemeralForbiddenFields
    .filter((name) => container[name] !== undefined)
    .map((name) => forbiddenField(child(path, name), ephemeralForbidden));
  if (Object.keys(container.resources ?? {}).length > 0) {
    errors.push(forbiddenField(child(path, 'resources'), ephemeralForbidden));
  }
  const target = container.targetContainerName ?? '';
  const others = [...(spec.containers ?? []), ...(spec.initContainers ?? [])];
  if (target !== '' && !others.some(({ name }) => name === target)) {
    errors.push(notFoundValue(child(path, 'targetContainerName'), target));
  }
  for (const [index, mount] of (container.volumeMounts ?? []).entries()) {
    for (const name of ['subPath', 'subPathExpr'] as const) {
      if ((mount[name] ?? '') === '') continue;
      errors.push(forbiddenField(child(at(child(path, 'volumeMounts'), index), name), ephemeralForbidden));
    }
  }
  return errors;
}

/**
 * Validates the ports of a pod in the node's network namespace. There, hostPort and containerPort must be equal. A
 * template can omit hostPort.
 */
function validateHostNetworkPorts(containers: readonly Container[], path: string, isPod: boolean): FieldError[] {
  return containers.flatMap(({ ports = [] }, index) =>
    ports.flatMap(({ hostPort = 0, containerPort }, position) => {
      if (hostPort === containerPort || (hostPort === 0 && !isPod)) return [];
      const detail = 'must match `containerPort` when `hostNetwork` is true';
      return [invalid(child(at(child(at(path, index), 'ports'), position), 'hostPort'), hostPort, detail)];
    }),
  );
}

/** Checks that the containers of a pod do not use the same host port twice. */
function validateHostPorts(containers: readonly Container[], path: string): FieldError[] {
  const errors: FieldError[] = [];
  const taken = new Set<string>();
  for (const [index, { ports }] of containers.entries()) {
    for (const [position, { hostPort = 0, hostIP = '', protocol = 'TCP' }] of (ports ?? []).entries()) {
      if (hostPort === 0) continue;
      const key = `${protocol}/${hostIP}/${hostPort}`;
      if (taken.has(key)) errors.push(duplicate(child(at(child(at(path, index), 'ports'), position), 'hostPort'), key));
      taken.add(key);
    }
  }
  return errors;
}
