/**
 * Validates the annotations of pods that Kubernetes itself reads. Models kubernetes pkg/apis/core/validation
 * ValidatePodSpecificAnnotations.
 */

import { at, child, type FieldError, forbiddenField, invalid } from '../../api/field-error.ts';
import { quoted } from '../../api/json/json.ts';
import { annotationsOf, type StringMap } from '../../api/object-meta.ts';
import { checkedDescent } from '../field-checks.ts';
import { allContainers } from './all-containers.ts';
import type { Pod, PodSpec } from './types.ts';

export const mirrorAnnotation = 'kubernetes.io/config.mirror';
export const deletionCostAnnotation = 'controller.kubernetes.io/pod-deletion-cost';
const appArmorPrefix = 'container.apparmor.security.beta.kubernetes.io/';
const seccompKey =
  /^(seccomp\.security\.alpha\.kubernetes\.io\/pod$|container\.seccomp\.security\.alpha\.kubernetes\.io\/)/;
const localPrefix = 'localhost/';

/** Returns undefined if `text` is not a 32-bit integer. */
export function parseDeletionCost(text: string): number | undefined {
  return /^(0|-\d+|[1-9]\d*)$/.test(text) && (Number(text) | 0) === Number(text) ? Number(text) : undefined;
}

export function validatePodAnnotations(annotations: StringMap = {}, spec: PodSpec, path: string): FieldError[] {
  return Object.entries(annotations).flatMap(([key, value]) => {
    if (key === mirrorAnnotation && spec.nodeName === undefined) {
      return [invalid(at(path, key), value, 'must set spec.nodeName if mirror pod annotation is set')];
    }
    if (key === deletionCostAnnotation && parseDeletionCost(value) === undefined) {
      return [invalid(at(path, key), value, 'must be a 32bit integer')];
    }
    if (seccompKey.test(key)) return validateSeccomp(value, child(path, key));
    return key.startsWith(appArmorPrefix) ? validateAppArmor(key, value, spec, at(path, key)) : [];
  });
}

export function validatePodAnnotationsUpdate(pod: Pod, old: Pod): FieldError[] {
  const next = annotationsOf(pod);
  const before = annotationsOf(old);
  return Object.keys({ ...before, ...next }).flatMap((key) => {
    const what = key === mirrorAnnotation ? 'mirror pod annotation' : 'AppArmor annotations';
    if (next[key] === before[key] || (key !== mirrorAnnotation && !key.startsWith(appArmorPrefix))) return [];
    const change = before[key] === undefined ? 'add' : 'remove or update';
    return [forbiddenField(at('metadata.annotations', key), `may not ${change} ${what}`)];
  });
}

function validateSeccomp(profile: string, path: string): FieldError[] {
  if (profile.startsWith(localPrefix)) return checkedDescent(path, profile.slice(localPrefix.length));
  const isKnown = ['runtime/default', 'docker/default', 'unconfined'].includes(profile);
  return isKnown ? [] : [invalid(path, profile, 'must be a valid seccomp profile')];
}

function validateAppArmor(key: string, profile: string, spec: PodSpec, path: string): FieldError[] {
  const name = key.slice(appArmorPrefix.length);
  const hasContainer = allContainers(spec, '').some(({ container }) => container.name === name);
  const errors = hasContainer ? [] : [invalid(path, name, 'container not found')];
  if (['', 'runtime/default', 'unconfined'].includes(profile) || profile.startsWith(localPrefix)) return errors;
  return [...errors, invalid(path, profile, `invalid AppArmor profile name: ${quoted(profile)}`)];
}
