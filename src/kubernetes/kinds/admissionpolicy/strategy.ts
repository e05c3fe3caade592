/**
 * The rules for creating and changing admission policies and their bindings. Models kubernetes
 * pkg/registry/admissionregistration.
 */
import { setDefault } from '../../api/json/json.ts';
import { clientMetadata, type RestStrategy } from '../rest-strategy.ts';
import { setMatchDefaults } from './defaults.ts';
import type { MutatingAdmissionPolicy, PolicyBinding, PolicySpec, ValidatingAdmissionPolicy } from './types.ts';
import {
  validateMutatingBinding,
  validateMutatingPolicy,
  validatePolicyStatus,
  validateValidatingBinding,
  validateValidatingPolicy,
} from './validate.ts';

export const validatingPolicyStrategy: RestStrategy<ValidatingAdmissionPolicy> = {
  hasGeneration: true,
  needsVersion: true,
  allowsAnyFinalizer: true,
  keptByStatus: clientMetadata,
  setDefaults: ({ spec }) => setPolicyDefaults(spec),
  validate: validateValidatingPolicy,
  validateStatusUpdate: validatePolicyStatus,
};

export const mutatingPolicyStrategy: RestStrategy<MutatingAdmissionPolicy> = {
  hasGeneration: true,
  needsVersion: true,
  allowsAnyFinalizer: true,
  setDefaults: ({ spec }) => setPolicyDefaults(spec),
  validate: validateMutatingPolicy,
};

export const validatingBindingStrategy: RestStrategy<PolicyBinding> = {
  hasGeneration: true,
  needsVersion: true,
  allowsAnyFinalizer: true,
  setDefaults: ({ spec }) => setMatchDefaults(spec?.matchResources),
  validate: validateValidatingBinding,
};

export const mutatingBindingStrategy: RestStrategy<PolicyBinding> = {
  hasGeneration: true,
  needsVersion: true,
  allowsAnyFinalizer: true,
  setDefaults: ({ spec }) => setMatchDefaults(spec?.matchResources),
  validate: validateMutatingBinding,
};

function setPolicyDefaults(spec: PolicySpec | undefined): void {
  if (spec === undefined) return;
  setDefault(spec, 'failurePolicy', 'Fail');
  setMatchDefaults(spec.matchConstraints);
}
