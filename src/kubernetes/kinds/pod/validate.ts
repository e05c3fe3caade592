/** Validates pods and pod templates. Models kubernetes pkg/apis/core/validation/validation.go ValidatePodSpec. */

import { at, child, type FieldError, forbiddenField, invalid, required, tooLong } from '../../api/field-error.ts';
import { checkAddress, checkLabel, checkQualifiedName, checkSearchDomain, checkSubdomain } from '../../api/names.ts';
import { nameOf } from '../../api/object-meta.ts';
import { validateLabels } from '../../api/selectors/label-selector.ts';
import { checkedChoice, checkedName, requiredChoice } from '../field-checks.ts';
import { validateAnnotations } from '../object-meta-rules.ts';
import type { Pod, PodSpec, PodTemplateSpec } from './types.ts';
import { validatePodAnnotations } from './validate-annotations.ts';
import { validatePodClaims } from './validate-claims.ts';
import { validateContainers } from './validate-containers.ts';
import { validateOperatingSystem } from './validate-os.ts';
import { validatePodResources } from './validate-pod-resources.ts';
import { validateResources } from './validate-resources.ts';
import { validateScheduling } from './validate-scheduling.ts';
import { validatePodSecurity } from './validate-security.ts';
import { validateVolumes } from './validate-volumes.ts';

const deadlineSecondsMax = 2 ** 31 - 1;

export const preemptionPolicies = ['PreemptLowerPriority', 'Never'];
const nameserversMax = 3;
const searchesMax = 32;
/** The limit of Linux. */
const hostNameBytesMax = 64;

const searchesLengthMax = 2048;

export function validatePod(pod: Pod): FieldError[] {
  const { metadata, spec } = pod;
  const errors = validatePodAnnotations(metadata.annotations, spec, 'metadata.annotations');
  errors.push(...validatePodSpec(spec, 'spec', nameOf(pod)));
  if (spec.serviceAccountName !== undefined) return errors;
  for (const [index, { projected }] of (spec.volumes ?? []).entries()) {
    for (const [position, { serviceAccountToken }] of (projected?.sources ?? []).entries()) {
      if (serviceAccountToken === undefined) continue;
      const path = `spec.volumes[${index}].projected.sources[${position}].serviceAccountToken`;
      errors.push(forbiddenField(path, 'must not be specified when serviceAccountName is not set'));
    }
  }
  return errors;
}

/** Validates the rules that only apply to new pods. Models ValidatePodCreate. */
export function validatePodCreate({ spec }: Pod): FieldError[] {
  const errors: FieldError[] = [];
  if ((spec.ephemeralContainers ?? []).length > 0) {
    errors.push(forbiddenField('spec.ephemeralContainers', 'cannot be set on create'));
  }
  if ((spec.nodeName ?? '') !== '' && (spec.schedulingGates ?? []).length > 0) {
    errors.push(forbiddenField('spec.nodeName', 'cannot be set until all schedulingGates have been cleared'));
  }
  return errors;
}

/** Validates the template of a controller whose pods run until they are deleted. `kind` is its name in messages. */
export function validateLastingTemplate(template: PodTemplateSpec, path: string, kind: string): FieldError[] {
  return [...validatePodTemplate(template, path), ...validateLasting(template, path, kind)];
}

/** Checks only that the pods of a template do not end by themselves. */
export function validateLasting(template: PodTemplateSpec, path: string, kind: string): FieldError[] {
  const errors = checkedChoice(child(path, 'spec.restartPolicy'), template.spec.restartPolicy, ['Always']);
  if (template.spec.activeDeadlineSeconds === undefined) return errors;
  const detail = `activeDeadlineSeconds in ${kind} is not Supported`;
  return [...errors, forbiddenField(child(path, 'spec.activeDeadlineSeconds'), detail)];
}

export function validatePodTemplate(template: PodTemplateSpec, path: string): FieldError[] {
  const errors = validateLabels(template.metadata?.labels ?? {}, child(path, 'labels'));
  errors.push(...validateAnnotations(template.metadata?.annotations ?? {}, child(path, 'annotations')));
  const spec = child(path, 'spec');
  if ((template.spec.ephemeralContainers ?? []).length > 0) {
    const detail = 'ephemeral containers not allowed in pod template';
    errors.push(forbiddenField(child(spec, 'ephemeralContainers'), detail));
  }
  errors.push(...validatePodAnnotations(template.metadata?.annotations, template.spec, child(path, 'annotations')));
  return errors.concat(validatePodSpec(template.spec, spec, null));
}

/** `podName` is null for a template. Fields that are set when pods are created can be missing there. */
function validatePodSpec(spec: PodSpec, path: string, podName: string | null): FieldError[] {
  const allVolumes = spec.volumes ?? [];
  const { errors, volumes } = validateVolumes(allVolumes, child(path, 'volumes'), podName);
  const facts = { isPod: podName !== null, volumes, allVolumes };
  errors.push(...validatePodClaims(spec, path), ...validateContainers(spec, path, facts));
  errors.push(...validatePodResources(spec, child(path, 'resources')));
  errors.push(...checkedChoice(child(path, 'restartPolicy'), spec.restartPolicy, ['Always', 'OnFailure', 'Never']));
  errors.push(
    ...checkedChoice(child(path, 'dnsPolicy'), spec.dnsPolicy, [
      'ClusterFirstWithHostNet',
      'ClusterFirst',
      'Default',
      'None',
    ]),
  );
  const deadline = spec.activeDeadlineSeconds;
  if (deadline !== undefined && (deadline < 1 || deadline > deadlineSecondsMax)) {
    const detail = `must be between 1 and ${deadlineSecondsMax}, inclusive`;
    errors.push(invalid(child(path, 'activeDeadlineSeconds'), deadline, detail));
  }
  errors.push(...validateLabels(spec.nodeSelector ?? {}, child(path, 'nodeSelector')));
  for (const [name, value] of [
    ['serviceAccountName', spec.serviceAccountName],
    ['nodeName', spec.nodeName],
    ['priorityClassName', spec.priorityClassName],
  ] as const) {
    if (value !== undefined) errors.push(...checkedName(child(path, name), value, checkSubdomain));
  }
  return errors.concat(
    validateHostNames(spec, path),
    validateScheduling(spec, path),
    validatePodSecurity(spec, path),
    validateDns(spec, path),
    spec.hostAliases === undefined ? [] : validateHostAliases(spec.hostAliases, child(path, 'hostAliases')),
    validateRest(spec, path),
    validateOperatingSystem(spec, path),
  );
}

function validateHostNames(spec: PodSpec, path: string): FieldError[] {
  const errors = (['hostname', 'subdomain'] as const).flatMap((name) => {
    const value = spec[name];
    return value === undefined ? [] : checkedName(child(path, name), value, checkLabel);
  });
  const { hostnameOverride } = spec;
  if (hostnameOverride === undefined) return errors;
  const fieldPath = child(path, 'hostnameOverride');
  errors.push(...checkedName(fieldPath, hostnameOverride, checkSubdomain));
  if (hostnameOverride.length > hostNameBytesMax) errors.push(tooLong(fieldPath, hostNameBytesMax));
  for (const name of ['hostNetwork', 'setHostnameAsFQDN'] as const) {
    if (spec[name] === true) errors.push(forbiddenField(fieldPath, `may not be specified when ${name} is true`));
  }
  return errors;
}

function validateDns({ dnsConfig, dnsPolicy }: PodSpec, path: string): FieldError[] {
  if (dnsConfig === undefined && dnsPolicy !== 'None') return [];
  const fieldPath = child(path, 'dnsConfig');
  const { nameservers = [], searches = [], options = [] } = dnsConfig ?? {};
  if (dnsConfig === undefined) return [required(fieldPath, 'must provide `dnsConfig` when `dnsPolicy` is None')];
  if (dnsPolicy === 'None' && nameservers.length === 0) {
    return [
      required(child(fieldPath, 'nameservers'), 'must provide at least one DNS nameserver when `dnsPolicy` is None'),
    ];
  }
  const errors: FieldError[] = [];
  if (nameservers.length > nameserversMax) {
    const detail = `must not have more than ${nameserversMax} nameservers`;
    errors.push(invalid(child(fieldPath, 'nameservers'), nameservers, detail));
  }
  for (const [index, address] of nameservers.entries()) {
    errors.push(...checkedName(at(child(fieldPath, 'nameservers'), index), address, checkAddress));
  }
  if (searches.length > searchesMax) {
    errors.push(invalid(child(fieldPath, 'searches'), searches, `must not have more than ${searchesMax} search paths`));
  }
  if (searches.join(' ').length > searchesLengthMax) {
    const detail = `must not have more than ${searchesLengthMax} characters (including spaces) in the search list`;
    errors.push(invalid(child(fieldPath, 'searches'), searches, detail));
  }
  for (const [index, domain] of searches.entries()) {
    if (domain === '.') continue;
    errors.push(...checkedName(at(child(fieldPath, 'searches'), index), domain.replace(/\.$/, ''), checkSearchDomain));
  }
  for (const [index, { name = '' }] of options.entries()) {
    if (name === '') errors.push(required(at(child(fieldPath, 'options'), index), 'must not be empty'));
  }
  return errors;
}

function validateHostAliases(aliases: NonNullable<PodSpec['hostAliases']>, path: string): FieldError[] {
  return aliases.flatMap(({ ip, hostnames = [] }, index) => [
    ...checkedName(child(at(path, index), 'ip'), ip, checkAddress),
    ...hostnames.flatMap((name, position) =>
      checkedName(at(child(at(path, index), 'hostnames'), position), name, checkSubdomain),
    ),
  ]);
}

function validateRest(spec: PodSpec, path: string): FieldError[] {
  const errors: FieldError[] = [];
  for (const [index, { conditionType = '' }] of (spec.readinessGates ?? []).entries()) {
    const fieldPath = child(at(child(path, 'readinessGates'), index), 'conditionType');
    errors.push(...checkedName(fieldPath, conditionType, checkQualifiedName));
  }
  if (spec.runtimeClassName !== undefined) {
    errors.push(...checkedName(child(path, 'runtimeClassName'), spec.runtimeClassName, checkSubdomain));
  }
  if (spec.overhead !== undefined) {
    errors.push(...validateResources({ limits: spec.overhead }, child(path, 'overhead')));
  }
  if (spec.preemptionPolicy !== undefined) {
    errors.push(...requiredChoice(child(path, 'preemptionPolicy'), spec.preemptionPolicy, preemptionPolicies));
  }
  return errors;
}
