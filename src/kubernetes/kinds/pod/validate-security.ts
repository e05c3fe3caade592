/**
 * Validation of security contexts. Models kubernetes pkg/apis/core/validation ValidateSecurityContext and
 * validatePodSecurityContext.
 */

import { at, child, duplicate, type FieldError, forbiddenField, invalid, required } from '../../api/field-error.ts';
import { checkIdentity, checkSysctlName } from '../../api/names.ts';
import { checkedChoice, checkedDescent, requiredName } from '../field-checks.ts';
import { allContainers } from './all-containers.ts';
import type { AppArmorProfile, PodSecurityContext, SeccompProfile, SecurityContext } from './security-types.ts';
import type { PodSpec } from './types.ts';
import { validateHostProcesses, validateWindowsOptions } from './validate-windows.ts';

/** The sysctls of each namespace that a pod can share with its node. They can be written with dots or slashes. */
const namespacedSysctls = [
  ['hostNetwork', /^net[./]/],
  ['hostIPC', /^(kernel[./](sem$|shm|msg)|fs[./]mqueue[./])/],
] as const;
const profileTypes = ['Localhost', 'RuntimeDefault', 'Unconfined'];

export function validatePodSecurity(spec: PodSpec, path: string): FieldError[] {
  const errors: FieldError[] = [];
  if (spec.hostPID === true && spec.shareProcessNamespace === true) {
    const detail = 'ShareProcessNamespace and HostPID cannot both be enabled';
    errors.push(invalid(child(path, 'securityContext.shareProcessNamespace'), true, detail));
  }
  errors.push(...validateHostUsers(spec, path), ...validateHostProcesses(spec, path));
  errors.push(...validateProcMounts(spec, path));
  const { securityContext } = spec;
  // Defaults give nearly every pod an empty security context.
  if (securityContext === undefined || Object.keys(securityContext).length === 0) return errors;
  return errors.concat(validateContext(securityContext, spec, child(path, 'securityContext')));
}

/**
 * Validates a pod with its own user namespace. It cannot use the network or process namespaces of the node. The
 * spelling of the paths is that of Kubernetes.
 */
function validateHostUsers(spec: PodSpec, path: string): FieldError[] {
  if (spec.hostUsers !== false) return [];
  const detail = 'when `hostUsers` is false';
  const shared = { hostNetwork: spec.hostNetwork, HostPID: spec.hostPID, HostIPC: spec.hostIPC };
  return [
    ...Object.entries(shared).flatMap(([name, isShared]) => (isShared === true ? child(path, name) : [])),
    ...allContainers(spec, path).flatMap((placed) =>
      placed.container.volumeDevices === undefined ? [] : child(placed.path, 'volumeDevices'),
    ),
  ].map((fieldPath) => forbiddenField(fieldPath, detail));
}

/** Only a pod with its own user namespace can see all files of /proc. */
function validateProcMounts(spec: PodSpec, path: string): FieldError[] {
  if (spec.hostUsers === false) return [];
  return allContainers(spec, path)
    .filter(({ container }) => container.securityContext?.procMount === 'Unmasked')
    .map((placed) =>
      invalid(
        child(placed.path, 'securityContext.procMount'),
        'Unmasked',
        '`hostUsers` must be false to use `Unmasked`',
      ),
    );
}

export function validateContainerSecurity(context: SecurityContext, path: string): FieldError[] {
  const errors = [
    ...checkedIdentity(child(path, 'runAsUser'), context.runAsUser),
    ...checkedIdentity(child(path, 'runAsGroup'), context.runAsGroup),
    ...checkedChoice(child(path, 'procMount'), context.procMount, ['Default', 'Unmasked']),
    ...validateProfiles(context, path),
  ];
  if (context.allowPrivilegeEscalation !== false) return errors;
  if (context.privileged === true) {
    const detail = 'cannot set `allowPrivilegeEscalation` to false and `privileged` to true';
    errors.push(invalid(path, context, detail));
  }
  if (context.capabilities?.add?.some((capability) => capability === 'CAP_SYS_ADMIN') === true) {
    const detail = 'cannot set `allowPrivilegeEscalation` to false and `capabilities.Add` CAP_SYS_ADMIN';
    errors.push(invalid(path, context, detail));
  }
  return errors;
}

function validateContext(context: PodSecurityContext, spec: PodSpec, path: string): FieldError[] {
  return [
    ...checkedIdentity(child(path, 'fsGroup'), context.fsGroup),
    ...checkedIdentity(child(path, 'runAsUser'), context.runAsUser),
    ...checkedIdentity(child(path, 'runAsGroup'), context.runAsGroup),
    ...(context.supplementalGroups ?? []).flatMap((group, index) =>
      checkedIdentity(at(child(path, 'supplementalGroups'), index), group),
    ),
    ...validateSysctls(context.sysctls ?? [], spec, child(path, 'sysctls')),
    ...checkedChoice(child(path, 'fsGroupChangePolicy'), context.fsGroupChangePolicy, ['Always', 'OnRootMismatch']),
    ...checkedChoice(child(path, 'supplementalGroupsPolicy'), context.supplementalGroupsPolicy, ['Merge', 'Strict']),
    // `MountOption` belongs to the feature SELinuxMount, which is off in a kube-apiserver with default settings.
    ...checkedChoice(child(path, 'seLinuxChangePolicy'), context.seLinuxChangePolicy, ['Recursive']),
    ...validateProfiles(context, path),
  ];
}

function validateSysctls(sysctls: readonly { readonly name: string }[], spec: PodSpec, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const names = new Set<string>();
  for (const [index, { name = '' }] of sysctls.entries()) {
    const fieldPath = child(at(path, index), 'name');
    const nameErrors = requiredName(fieldPath, name, checkSysctlName);
    errors.push(...nameErrors);
    if (nameErrors.length === 0 && names.has(name)) errors.push(duplicate(fieldPath, name));
    names.add(name);
    for (const [field, pattern] of namespacedSysctls) {
      if (spec[field] === true && pattern.test(name))
        errors.push(invalid(fieldPath, name, `may not be specified when '${field}' is true`));
    }
  }
  return errors;
}

function validateProfiles(
  { windowsOptions, ...context }: Pick<PodSecurityContext, 'seccompProfile' | 'appArmorProfile' | 'windowsOptions'>,
  path: string,
): FieldError[] {
  return [
    ...(windowsOptions === undefined ? [] : validateWindowsOptions(windowsOptions, child(path, 'windowsOptions'))),
    ...validateProfile(context.seccompProfile, child(path, 'seccompProfile'), 'seccomp'),
    ...validateProfile(context.appArmorProfile, child(path, 'appArmorProfile'), 'AppArmor'),
  ];
}

function validateProfile(
  profile: SeccompProfile | AppArmorProfile | undefined,
  path: string,
  system: 'seccomp' | 'AppArmor',
): FieldError[] {
  if (profile === undefined) return [];
  const { type = '', localhostProfile } = profile;
  const fieldPath = child(path, 'localhostProfile');
  const field = system === 'seccomp' ? 'seccompProfile' : 'appArmorProfile';
  const errors =
    type === ''
      ? [required(child(path, 'type'), `type is required when ${field} is set`)]
      : checkedChoice(child(path, 'type'), type, profileTypes);
  if (type !== 'Localhost') {
    if (localhostProfile === undefined || (system === 'AppArmor' && errors.length > 0)) return errors;
    const shown = system === 'seccomp' ? profile : localhostProfile;
    return [...errors, invalid(fieldPath, shown, `can only be set when ${system} type is Localhost`)];
  }
  if (localhostProfile === undefined || (system === 'AppArmor' && localhostProfile === '')) {
    return [required(fieldPath, `must be set when ${system} type is Localhost`)];
  }
  if (system === 'seccomp') return checkedDescent(fieldPath, localhostProfile);
  return localhostProfile.trim() === localhostProfile
    ? []
    : [invalid(fieldPath, localhostProfile, 'must not be padded with whitespace')];
}

/** Validates a user id or group id. An absent one is valid. */
export function checkedIdentity(path: string, value: number | undefined): FieldError[] {
  return value === undefined ? [] : checkIdentity(value).map((problem) => invalid(path, value, problem));
}
