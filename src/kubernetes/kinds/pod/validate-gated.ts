/**
 * The rules of a pod spec that depend on the flags of the API server. The other rules are those of the newest release
 * with its default gates; this file adds errors to their result, and removes those that a feature gate allows.
 * Models the PodValidationOptions of kubernetes pkg/api/pod/util.go.
 */

import { at, child, type FieldError, forbiddenField, invalid, notSupported } from '../../api/field-error.ts';
import { checkSubdomain } from '../../api/names.ts';
import type { Features } from '../features/features.ts';
import { checkedChoice, requiredName } from '../field-checks.ts';
import { allContainers } from './all-containers.ts';
import type { Container, PodSpec } from './types.ts';
import { validateCertificateSources } from './validate-certificate-sources.ts';

const realTimeSignals = [
  ...Array.from({ length: 15 }, (_, index) => `RTMIN+${index + 1}`),
  ...Array.from({ length: 14 }, (_, index) => `RTMAX-${index + 1}`),
];
const linuxSignals = `ABRT ALRM BUS CHLD CLD CONT FPE HUP ILL INT IO IOT KILL PIPE POLL PROF PWR QUIT RTMAX RTMIN SEGV
  STKFLT STOP SYS TERM TRAP TSTP TTIN TTOU URG USR1 USR2 VTALRM WINCH XCPU XFSZ`.split(/\s+/);
const stopSignals: ReadonlyMap<string, readonly string[]> = new Map([
  ['linux', [...linuxSignals, ...realTimeSignals].map((name) => `SIG${name}`).toSorted()],
  ['windows', ['SIGKILL', 'SIGTERM']],
]);

/** Returns the errors of an object whose pod spec is at `path`. `errors` are those that it has with default flags. */
export function withGatedRules(errors: FieldError[], spec: PodSpec, path: string, features: Features): FieldError[] {
  const all = errors.length === 0 ? [] : errors.filter((error) => !isAllowed(error, spec, path, features));
  for (const placed of allContainers(spec, path)) {
    all.push(...validateContainer(placed.container, placed.path, spec, features));
  }
  if (!features.allowsPrivileged && hasHostProcess(spec)) {
    all.push(forbiddenField(path, 'hostProcess containers are disallowed by cluster policy'));
  }
  if (features.isEnabled('TaintTolerationComparisonOperators')) all.push(...validateComparisons(spec, path));
  if (spec.schedulingGroup !== undefined) {
    const { podGroupName = '' } = spec.schedulingGroup;
    all.push(...requiredName(child(path, 'schedulingGroup.podGroupName'), podGroupName, checkSubdomain));
  }
  return all.concat(validateCertificateSources(spec.volumes ?? [], child(path, 'volumes')));
}

/** Returns whether an error does not apply with the given gates. */
function isAllowed({ field, body }: FieldError, spec: PodSpec, path: string, features: Features): boolean {
  if (field === child(path, 'securityContext.seLinuxChangePolicy')) {
    return features.isEnabled('SELinuxMount') && body.startsWith('Unsupported value: "MountOption"');
  }
  if (field === child(path, 'hostNetwork') && spec.hostUsers === false) {
    return features.isEnabled('UserNamespacesHostNetworkSupport') && body.includes('`hostUsers`');
  }
  // Without the gate, the policy has a stricter rule of its own.
  if (/ontainers\[\d+\]\.restartPolicy$/.test(field) && body.startsWith('Unsupported')) {
    return !features.isEnabled('ContainerRestartRules');
  }
  const isComparison = field.startsWith(child(path, 'tolerations')) && /^Unsupported value: "[LG]t"/.test(body);
  return isComparison && features.isEnabled('TaintTolerationComparisonOperators');
}

function validateContainer(container: Container, path: string, spec: PodSpec, features: Features): FieldError[] {
  const { securityContext, lifecycle, restartPolicy, restartPolicyRules = [] } = container;
  const errors: FieldError[] = [];
  if (restartPolicy !== undefined && !features.isEnabled('ContainerRestartRules')) {
    const fieldPath = child(path, 'restartPolicy');
    if (spec.initContainers?.includes(container)) errors.push(...checkedChoice(fieldPath, restartPolicy, ['Always']));
    if (spec.containers?.includes(container))
      errors.push(forbiddenField(fieldPath, 'may not be set for non-init containers'));
  }
  if (securityContext?.privileged === true && !features.allowsPrivileged) {
    errors.push(forbiddenField(child(path, 'securityContext.privileged'), 'disallowed by cluster policy'));
  }
  if (lifecycle?.stopSignal !== undefined) {
    errors.push(...checkedSignal(child(path, 'lifecycle.stopSignal'), lifecycle.stopSignal, spec));
  }
  for (const [index, { action }] of restartPolicyRules.entries()) {
    if (action !== 'RestartAllContainers' || features.isEnabled('RestartAllContainersOnContainerExits')) continue;
    errors.push(notSupported(child(at(child(path, 'restartPolicyRules'), index), 'action'), action, ['Restart']));
  }
  return errors;
}

function checkedSignal(path: string, signal: string, { os }: PodSpec): FieldError[] {
  if (os === undefined) return [forbiddenField(path, 'may not be set for containers with empty `spec.os.name`')];
  const supported = stopSignals.get(os.name);
  return supported === undefined || supported.includes(signal) ? [] : [notSupported(path, signal, supported)];
}

function hasHostProcess(spec: PodSpec): boolean {
  const ofPod = spec.securityContext?.windowsOptions?.hostProcess;
  return allContainers(spec, '').some(
    ({ container }) => container.securityContext?.windowsOptions?.hostProcess ?? ofPod,
  );
}

/** The operators `Lt` and `Gt` compare whole numbers. */
function validateComparisons({ tolerations = [] }: PodSpec, path: string): FieldError[] {
  return tolerations.flatMap(({ operator = '', value = '' }, index) => {
    if (!['Lt', 'Gt'].includes(operator) || /^(0|-?[1-9]\d*)$/.test(value)) return [];
    const fieldPath = child(at(child(path, 'tolerations'), index), 'value');
    return [invalid(fieldPath, value, 'must be a valid decimal integer in canonical form')];
  });
}
