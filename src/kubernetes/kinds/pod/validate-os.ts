/** The fields that a pod for Linux or Windows cannot have. Models kubernetes pkg/apis/core/validation validateOS. */

import { child, type FieldError, forbiddenField, notSupported, required } from '../../api/field-error.ts';
import { allContainers } from './all-containers.ts';
import type { PodSpec } from './types.ts';

const linuxFieldsOfSpec = ['hostUsers', 'hostPID', 'hostIPC', 'shareProcessNamespace'] as const;
const linuxFieldsOfContexts: ReadonlySet<string> = new Set([
  'allowPrivilegeEscalation',
  'appArmorProfile',
  'capabilities',
  'fsGroup',
  'fsGroupChangePolicy',
  'privileged',
  'procMount',
  'readOnlyRootFilesystem',
  'runAsGroup',
  'runAsUser',
  'seLinuxChangePolicy',
  'seLinuxOptions',
  'seccompProfile',
  'supplementalGroups',
  'supplementalGroupsPolicy',
  'sysctls',
]);

export function validateOperatingSystem(spec: PodSpec, path: string): FieldError[] {
  if (spec.os === undefined) return [];
  const { name } = spec.os;
  if (name === '') return [required(child(path, 'os.name'))];
  const contextFields = (isWanted: (field: string) => boolean): string[] =>
    [{ container: spec, path }, ...allContainers(spec, path)].flatMap((holder) =>
      Object.keys(holder.container.securityContext ?? {})
        .filter(isWanted)
        .map((field) => child(holder.path, `securityContext.${field}`)),
    );
  if (name === 'linux') {
    const fieldPaths = contextFields((field) => field === 'windowsOptions');
    return fieldPaths.map((fieldPath) => forbiddenField(fieldPath, 'windows options cannot be set for a linux pod'));
  }
  if (name !== 'windows') return [notSupported(child(path, 'os'), name, ['linux', 'windows'])];
  return [
    ...linuxFieldsOfSpec.filter((field) => spec[field] !== undefined).map((field) => child(path, field)),
    ...contextFields((field) => linuxFieldsOfContexts.has(field)),
  ].map((fieldPath) => forbiddenField(fieldPath, 'cannot be set for a windows pod'));
}
