/**
 * Validates how a container uses volumes. Models kubernetes pkg/apis/core/validation ValidateVolumeMounts and
 * ValidateVolumeDevices.
 */

import { at, child, type FieldError, forbiddenField, invalid, notFoundValue } from '../../api/field-error.ts';
import { checkedChoice, checkedDescent, requiredText } from '../field-checks.ts';
import type { Container, VolumeMount } from './types.ts';
import type { Volume } from './volume-types.ts';

const propagations = ['Bidirectional', 'HostToContainer', 'None'];
const recursionModes = ['Disabled', 'Enabled', 'IfPossible'];

/** `volumes` are the valid volumes of the pod, by name. */
export function validateMounts(container: Container, path: string, volumes: ReadonlyMap<string, Volume>): FieldError[] {
  const errors: FieldError[] = [];
  const devices = new Map((container.volumeDevices ?? []).map(({ name, devicePath }) => [name, devicePath]));
  const devicePaths = new Set(devices.values());
  const mountPaths = new Set<string>();
  for (const [index, mount] of (container.volumeMounts ?? []).entries()) {
    const { name = '', mountPath = '' } = mount;
    const namePath = child(at(path, index), 'name');
    const pathField = child(at(path, index), 'mountPath');
    errors.push(...requiredText(namePath, name));
    if (!volumes.has(name)) errors.push(notFoundValue(namePath, name));
    errors.push(...requiredText(pathField, mountPath));
    if (mountPaths.has(mountPath)) errors.push(invalid(pathField, mountPath, 'must be unique'));
    mountPaths.add(mountPath);
    if (devices.has(name)) errors.push(invalid(namePath, name, 'must not already exist in volumeDevices'));
    if (devicePaths.has(mountPath)) {
      errors.push(invalid(pathField, mountPath, 'must not already exist as a path in volumeDevices'));
    }
    errors.push(...validateSubPath(mount, path, index), ...validateMountModes(mount, container, path));
  }
  return errors;
}

/** Most errors do not name the index of the mount, as in Kubernetes. */
function validateSubPath({ subPath = '', subPathExpr = '' }: VolumeMount, path: string, index: number): FieldError[] {
  const errors = subPath === '' ? [] : checkedDescent(child(path, 'subPath'), subPath);
  if (subPathExpr === '') return errors;
  if (subPath !== '') {
    const detail = 'subPathExpr and subPath are mutually exclusive';
    errors.push(invalid(child(at(path, index), 'subPathExpr'), subPathExpr, detail));
  }
  return errors.concat(checkedDescent(child(path, 'subPathExpr'), subPathExpr));
}

function validateMountModes(mount: VolumeMount, { securityContext }: Container, path: string): FieldError[] {
  const { mountPropagation, recursiveReadOnly, readOnly } = mount;
  const propagationPath = child(path, 'mountPropagation');
  const recursionPath = child(path, 'recursiveReadOnly');
  const errors = checkedChoice(propagationPath, mountPropagation, propagations);
  if (mountPropagation === 'Bidirectional' && securityContext?.privileged !== true) {
    const detail = 'Bidirectional mount propagation is available only to privileged containers';
    errors.push(forbiddenField(propagationPath, detail));
  }
  errors.push(...checkedChoice(recursionPath, recursiveReadOnly, recursionModes));
  if (recursiveReadOnly !== 'Enabled' && recursiveReadOnly !== 'IfPossible') return errors;
  if (readOnly !== true) errors.push(forbiddenField(recursionPath, 'may only be specified when readOnly is true'));
  if ((mountPropagation ?? 'None') !== 'None') {
    errors.push(forbiddenField(recursionPath, 'may only be specified when mountPropagation is None or not specified'));
  }
  return errors;
}

export function validateDevices(
  container: Container,
  path: string,
  volumes: ReadonlyMap<string, Volume>,
): FieldError[] {
  const errors: FieldError[] = [];
  const mounts = new Map((container.volumeMounts ?? []).map(({ name, mountPath }) => [name, mountPath]));
  const mountPaths = new Set(mounts.values());
  const names = new Set<string>();
  const devicePaths = new Set<string>();
  for (const [index, { name = '', devicePath = '' }] of (container.volumeDevices ?? []).entries()) {
    const namePath = child(at(path, index), 'name');
    const pathField = child(at(path, index), 'devicePath');
    const volume = volumes.get(name);
    errors.push(...requiredText(namePath, name));
    if (names.has(name)) errors.push(invalid(namePath, name, 'must be unique'));
    if (name !== '') names.add(name);
    if (volume === undefined) errors.push(notFoundValue(namePath, name));
    else if (volume.persistentVolumeClaim === undefined && volume.ephemeral === undefined) {
      const detail = 'can only use volume source type of PersistentVolumeClaim or Ephemeral for block mode';
      errors.push(invalid(namePath, name, detail));
    }
    errors.push(...requiredText(pathField, devicePath));
    if (devicePaths.has(devicePath)) errors.push(invalid(pathField, devicePath, 'must be unique'));
    if (devicePath.split('/').includes('..'))
      errors.push(invalid(pathField, devicePath, "can not contain backsteps ('..')"));
    else devicePaths.add(devicePath);
    if (mounts.has(name)) errors.push(invalid(namePath, name, 'must not already exist in volumeMounts'));
    if (mountPaths.has(devicePath)) {
      errors.push(invalid(pathField, devicePath, 'must not already exist as a path in volumeMounts'));
    }
  }
  return errors;
}
