/**
 * Validates webhook configurations. Models kubernetes pkg/apis/admissionregistration/validation/validation.go.
 */

import { duplicatesIn } from '../../../base/repeats.ts';
import { at, child, duplicate, type FieldError, invalid, notSupported, required } from '../../api/field-error.ts';
import { equalSemantic } from '../../api/json/json.ts';
import { checkDns1035Label, checkSubdomain } from '../../api/names.ts';
import { validateLabelSelector } from '../../api/selectors/label-selector.ts';
import { admissionVariables } from '../admissionpolicy/expressions.ts';
import {
  failurePolicies,
  matchPolicies,
  reinvocationPolicies,
  validateMatchConditions,
  validateRule,
} from '../admissionpolicy/validate-match.ts';
import { checkedChoice } from '../field-checks.ts';
import type { AdmissionWebhook, WebhookConfiguration } from './types.ts';
import { validateClientConfig } from './validate-client.ts';

const harmless = ['None', 'NoneOnDryRun'];
const sideEffectClasses = ['None', 'NoneOnDryRun', 'Some', 'Unknown'];
const reviewVersions = ['v1', 'v1beta1'];
const timeoutSecondsMax = 30;

/** The rules that an update does not have to follow, because the stored configuration does not follow them either. */
interface Tolerance {
  readonly sideEffects: readonly string[];
  readonly allowsUnknownReviews: boolean;
  readonly allowsSameNames: boolean;
  readonly former: readonly AdmissionWebhook[];
}

const strict: Tolerance = {
  sideEffects: harmless,
  allowsUnknownReviews: false,
  allowsSameNames: false,
  former: [],
};

export function validateWebhooks({ webhooks = [] }: WebhookConfiguration, old?: WebhookConfiguration): FieldError[] {
  const tolerance = old === undefined ? strict : toleranceFor(old.webhooks ?? []);
  const names = new Set<string>();
  return webhooks.flatMap((webhook, index) => {
    const path = at('webhooks', index);
    const { name, matchConditions = [] } = webhook;
    const errors = [
      ...validateWebhook(webhook, tolerance.sideEffects, path),
      ...validateReviewVersions(
        webhook.admissionReviewVersions ?? [],
        tolerance,
        child(path, 'admissionReviewVersions'),
      ),
    ];
    if (!equalSemantic(matchConditions, tolerance.former[index]?.matchConditions)) {
      const known = admissionVariables({ hasParams: false });
      errors.push(...validateMatchConditions(matchConditions, child(path, 'matchConditions'), known));
    }
    if (names.has(name) && !tolerance.allowsSameNames) errors.push(duplicate(child(path, 'name'), name));
    if (name !== '') names.add(name);
    return errors;
  });
}

function toleranceFor(former: readonly AdmissionWebhook[]): Tolerance {
  const isHarmless = former.every(({ sideEffects = '' }) => harmless.includes(sideEffects));
  return {
    sideEffects: isHarmless ? harmless : sideEffectClasses,
    allowsUnknownReviews: former.some(({ admissionReviewVersions: versions = [] }) => !isAnyKnown(versions)),
    allowsSameNames: new Set(former.map(({ name }) => name)).size < former.length,
    former,
  };
}

function validateWebhook(webhook: AdmissionWebhook, sideEffectsAllowed: readonly string[], path: string): FieldError[] {
  const { name, rules = [], failurePolicy, matchPolicy, sideEffects, timeoutSeconds = 1, reinvocationPolicy } = webhook;
  const { namespaceSelector = {}, objectSelector = {}, clientConfig } = webhook;
  const errors = [
    ...validateName(name, child(path, 'name')),
    ...rules.flatMap((rule, index) => validateRule(rule, at(child(path, 'rules'), index))),
    ...checkedChoice(child(path, 'failurePolicy'), failurePolicy, failurePolicies),
    ...checkedChoice(child(path, 'matchPolicy'), matchPolicy, matchPolicies),
  ];
  const fieldPath = child(path, 'sideEffects');
  if (sideEffects === undefined)
    errors.push(required(fieldPath, `must specify one of ${sideEffectsAllowed.join(', ')}`));
  else if (!sideEffectsAllowed.includes(sideEffects))
    errors.push(notSupported(fieldPath, sideEffects, sideEffectsAllowed));
  if (timeoutSeconds < 1 || timeoutSeconds > timeoutSecondsMax) {
    const problem = `the timeout value must be between 1 and ${timeoutSecondsMax} seconds`;
    errors.push(invalid(child(path, 'timeoutSeconds'), timeoutSeconds, problem));
  }
  return [
    ...errors,
    ...validateLabelSelector(namespaceSelector, child(path, 'namespaceSelector')),
    ...validateLabelSelector(objectSelector, child(path, 'objectSelector')),
    ...checkedChoice(child(path, 'reinvocationPolicy'), reinvocationPolicy, reinvocationPolicies),
    ...validateClientConfig(clientConfig, child(path, 'clientConfig')),
  ];
}

function validateName(name: string, path: string): FieldError[] {
  if (name === '') return [required(path)];
  const problems = checkSubdomain(name);
  if (problems.length > 0) return [invalid(path, name, problems.join(','))];
  if (name.split('.').length >= 3) return [];
  return [invalid(path, name, 'should be a domain with at least three segments separated by dots')];
}

function isAnyKnown(versions: readonly string[]): boolean {
  return versions.length === 0 || versions.some((version) => reviewVersions.includes(version));
}

function validateReviewVersions(
  versions: readonly string[],
  { allowsUnknownReviews }: Tolerance,
  path: string,
): FieldError[] {
  const known = reviewVersions.join(', ');
  if (versions.length === 0) return [required(path, `must specify one of ${known}`)];
  const repeated = duplicatesIn(versions);
  const errors = versions.flatMap((version, index) => {
    if (repeated.has(index)) return [invalid(at(path, index), version, 'duplicate version')];
    return checkDns1035Label(version).map((problem) => invalid(at(path, index), version, problem));
  });
  if (isAnyKnown(versions) || allowsUnknownReviews) return errors;
  return [...errors, invalid(path, versions, `must include at least one of ${known}`)];
}
