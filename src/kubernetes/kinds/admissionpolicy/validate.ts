/**
 * Validates admission policies and their bindings. Models kubernetes
 * pkg/apis/admissionregistration/validation/validation.go.
 */

import { utf8 } from '../../../base/bytes.ts';
import { duplicatesIn } from '../../../base/repeats.ts';
import {
  at,
  child,
  duplicate,
  type FieldError,
  forbiddenField,
  invalid,
  notSupported,
  required,
} from '../../api/field-error.ts';
import { parseApiVersion } from '../../api/group-version.ts';
import { checkDns1035Label, checkPathSegment, checkQualifiedName, checkSubdomain } from '../../api/names.ts';
import { validateLabelSelector } from '../../api/selectors/label-selector.ts';
import { checkedConditions } from '../condition-checks.ts';
import { checkedChoice, checkedName, requiredText } from '../field-checks.ts';
import { admissionVariables, type Declared } from './expressions.ts';
import type { MatchResources } from './match-types.ts';
import { compileVariables } from './policy-variables.ts';
import type {
  AuditAnnotation,
  MutatingAdmissionPolicy,
  Mutation,
  ParamKind,
  ParamRef,
  PolicyBinding,
  PolicySpec,
  PolicyVariable,
  ValidatingAdmissionPolicy,
  Validation,
} from './types.ts';
import {
  failurePolicies,
  reinvocationPolicies,
  validateExpression,
  validateMatchConditions,
  validateMatchResources,
} from './validate-match.ts';

const mutatedOperations = ['CREATE', 'UPDATE'];
const patchTypes = ['ApplyConfiguration', 'JSONPatch'];
const actions = ['Audit', 'Deny', 'Warn'];
const reasons = ['Forbidden', 'Invalid', 'RequestEntityTooLarge'];
const annotationsMax = 20;
const annotationBytesMax = 5 * 1024;
const reserved = new Set(
  (
    'true false null in as break const continue else for function if import let loop package namespace return var void ' +
    'while'
  ).split(' '),
);

export function validateValidatingPolicy({ metadata, spec = {} }: ValidatingAdmissionPolicy): FieldError[] {
  const { validations = [], auditAnnotations = [] } = spec;
  const { errors, declared } = validatePolicy(spec);
  if (validations.length === 0 && auditAnnotations.length === 0) {
    const detail = 'validations or auditAnnotations must contain at least one item';
    return [...errors, required('spec.validations', detail), required('spec.auditAnnotations', detail)];
  }
  for (const [index, validation] of validations.entries()) {
    errors.push(...validateValidation(validation, at('spec.validations', index), declared));
  }
  if (auditAnnotations.length > annotationsMax) {
    const detail = `must not have more than ${annotationsMax} auditAnnotations`;
    errors.push(invalid('spec.auditAnnotations', auditAnnotations, detail));
  }
  const repeated = duplicatesIn(auditAnnotations.map(({ key }) => key));
  for (const [index, annotation] of auditAnnotations.entries()) {
    const fieldPath = at('spec.auditAnnotations', index);
    errors.push(...validateAnnotation(annotation, fieldPath, metadata.name ?? '', declared));
    if (repeated.has(index)) {
      errors.push(duplicate(child(fieldPath, 'key'), annotation.key));
    }
  }
  return errors;
}

export function validatePolicyStatus({ status }: ValidatingAdmissionPolicy): FieldError[] {
  const errors = (status?.typeChecking?.expressionWarnings ?? []).flatMap(({ warning, fieldRef }, index) => {
    const path = at('status.typeChecking.expressionWarnings', index);
    return [
      ...requiredText(child(path, 'warning'), warning),
      ...requiredText(child(path, 'fieldRef'), fieldRef?.trim()),
    ];
  });
  return [...errors, ...checkedConditions('status.conditions', status?.conditions ?? [])];
}

export function validateMutatingPolicy({ spec = {} }: MutatingAdmissionPolicy): FieldError[] {
  const { mutations = [], reinvocationPolicy = '' } = spec;
  const { errors, declared } = validatePolicy(spec);
  errors.push(...validateMutatedOperations(spec.matchConstraints, 'spec.matchConstraints'));
  if (mutations.length === 0) errors.push(required('spec.mutations', 'mutations must contain at least one item'));
  for (const [index, mutation] of mutations.entries()) {
    errors.push(...validateMutation(mutation, at('spec.mutations', index), declared));
  }
  if (reinvocationPolicy === '') errors.push(required('spec.reinvocationPolicy'));
  else errors.push(...checkedChoice('spec.reinvocationPolicy', reinvocationPolicy, reinvocationPolicies));
  return errors;
}

export function validateValidatingBinding(binding: PolicyBinding): FieldError[] {
  const given = binding.spec?.validationActions ?? [];
  const path = 'spec.validationActions';
  const errors = validateBinding(binding);
  const repeated = duplicatesIn(given);
  for (const [index, action] of given.entries()) {
    if (!actions.includes(action)) errors.push(notSupported(at(path, index), action, actions));
    if (repeated.has(index)) errors.push(duplicate(at(path, index), action));
  }
  if (given.includes('Deny') && given.includes('Warn')) {
    const reason =
      'repeating the same validation failure information in the API response and headers serves no purpose';
    errors.push(invalid(path, given, `must not contain both Deny and Warn (${reason})`));
  }
  if (given.length === 0) errors.push(required(path, 'at least one validation action is required'));
  return errors;
}

export function validateMutatingBinding(binding: PolicyBinding): FieldError[] {
  const { matchResources } = binding.spec ?? {};
  return [...validateBinding(binding), ...validateMutatedOperations(matchResources, 'spec.matchResources')];
}

function validatePolicy(spec: PolicySpec): { readonly errors: FieldError[]; readonly declared: Declared } {
  const { failurePolicy, paramKind, matchConstraints, matchConditions = [], variables = [] } = spec;
  const errors =
    failurePolicy === undefined
      ? [required('spec.failurePolicy')]
      : checkedChoice('spec.failurePolicy', failurePolicy, failurePolicies);
  if (paramKind !== undefined) errors.push(...validateParamKind(paramKind, 'spec.paramKind'));
  if (matchConstraints === undefined) errors.push(required('spec.matchConstraints'));
  else {
    errors.push(...validateMatchResources(matchConstraints, 'spec.matchConstraints'));
    if ((matchConstraints.resourceRules ?? []).length === 0) {
      errors.push(required('spec.matchConstraints.resourceRules'));
    }
  }
  const conditions = admissionVariables({ hasParams: paramKind !== undefined });
  errors.push(...validateMatchConditions(matchConditions, 'spec.matchConditions', conditions));
  const { inOrder, declared } = compileVariables(spec);
  for (const [index, variable] of variables.entries()) {
    const fieldPath = at('spec.variables', index);
    errors.push(...validateVariable(variable, fieldPath));
    const compiled = inOrder[index];
    if (variable.expression.trim() !== '' && compiled?.type === 'malformed') {
      errors.push(invalid(child(fieldPath, 'expression'), variable.expression, compiled.message));
    }
  }
  return { errors, declared };
}

function validateVariable({ name, expression }: PolicyVariable, path: string): FieldError[] {
  const errors: FieldError[] = [];
  if (name.trim() === '') errors.push(required(child(path, 'name'), 'name is not specified'));
  else if (!/^[_a-zA-Z]\w*$/.test(name) || reserved.has(name)) {
    errors.push(invalid(child(path, 'name'), name, 'must be a valid CEL identifier'));
  }
  if (expression.trim() === '') errors.push(required(child(path, 'expression'), 'expression is not specified'));
  return errors;
}

function validateParamKind({ apiVersion = '', kind = '' }: ParamKind, path: string): FieldError[] {
  const fieldPath = child(path, 'apiVersion');
  const version = parseApiVersion(apiVersion);
  const errors: FieldError[] = [];
  if (apiVersion === '') errors.push(required(fieldPath));
  else if (version === undefined) {
    errors.push(invalid(fieldPath, apiVersion, `unexpected GroupVersion string: ${apiVersion}`));
  } else {
    if (version.group !== '') errors.push(...checkedName(fieldPath, version.group, checkSubdomain));
    if (version.version === '') errors.push(invalid(fieldPath, apiVersion, 'version must be specified'));
    else errors.push(...checkedName(fieldPath, version.version, checkDns1035Label));
  }
  if (kind === '') return [...errors, required(child(path, 'kind'))];
  const problems = checkDns1035Label(kind.toLowerCase());
  if (problems.length === 0) return errors;
  const detail = `may have mixed case, but should otherwise match: ${problems.join(',')}`;
  return [...errors, invalid(child(path, 'kind'), kind, detail)];
}

function validateValidation(validation: Validation, path: string, declared: Declared): FieldError[] {
  const { expression = '', message = '', messageExpression = '', reason } = validation;
  const known = admissionVariables(declared);
  const problem = 'expression is not specified';
  const errors = validateExpression(expression, child(path, 'expression'), known, ['bool'], problem);
  const fieldPath = child(path, 'messageExpression');
  if (messageExpression !== '' && messageExpression.trim() === '') {
    errors.push(invalid(fieldPath, messageExpression, 'must be non-empty if specified'));
  } else if (messageExpression !== '') {
    const own = admissionVariables({ ...declared, hasAuthorizer: false });
    errors.push(...validateExpression(messageExpression, fieldPath, own, ['string']));
  }
  if (message !== '' && message.trim() === '') {
    errors.push(invalid(child(path, 'message'), message, 'message must be non-empty if specified'));
  } else if (/[\n\r]/.test(message.trim())) {
    errors.push(invalid(child(path, 'message'), message, 'message must not contain line breaks'));
  }
  return [...errors, ...checkedChoice(child(path, 'reason'), reason, reasons)];
}

function validateAnnotation(
  { key = '', valueExpression = '' }: AuditAnnotation,
  path: string,
  policy: string,
  declared: Declared,
): FieldError[] {
  const errors =
    policy === ''
      ? [invalid(child(path, 'key'), key, 'requires metadata.name be non-empty')]
      : checkedName(child(path, 'key'), `${policy}/${key}`, checkQualifiedName);
  const fieldPath = child(path, 'valueExpression');
  if (utf8(valueExpression.trim()).length > annotationBytesMax) {
    return [...errors, required(fieldPath, `must not exceed ${annotationBytesMax} bytes in length`)];
  }
  const wanted = ['string', 'null_type'];
  const problem = 'valueExpression is not specified';
  return [...errors, ...validateExpression(valueExpression, fieldPath, admissionVariables(declared), wanted, problem)];
}

function validateMutation(mutation: Mutation, path: string, declared: Declared): FieldError[] {
  const { patchType = '', applyConfiguration, jsonPatch } = mutation;
  if (patchType === '') return [required(child(path, 'patchType'))];
  if (!patchTypes.includes(patchType)) return [notSupported(child(path, 'patchType'), patchType, patchTypes)];
  const isPatch = patchType === 'JSONPatch';
  const [name, own] = isPatch ? ['jsonPatch', jsonPatch] : ['applyConfiguration', applyConfiguration];
  const [otherName, other] = isPatch ? ['applyConfiguration', applyConfiguration] : ['jsonPatch', jsonPatch];
  const errors: FieldError[] = [];
  if (own === undefined) errors.push(required(child(path, name), `must be specified when patchType is ${patchType}`));
  else {
    const known = admissionVariables({ ...declared, isPatch: true });
    const wanted = isPatch ? ['list(JSONPatch)'] : ['Object'];
    const fieldPath = child(child(path, name), 'expression');
    errors.push(...validateExpression((own.expression ?? '').trim(), fieldPath, known, wanted));
  }
  if (other !== undefined) {
    const detail = `must not be specified when patchType is ${patchType}`;
    errors.push(invalid(child(path, otherName), `{${otherName}}`, detail));
  }
  return errors;
}

/** Mutating policies support only the operations CREATE and UPDATE. */
function validateMutatedOperations({ resourceRules = [] }: MatchResources = {}, path: string): FieldError[] {
  const fieldPath = child(child(path, 'resourceRules'), 'operations');
  return resourceRules
    .flatMap(({ operations = [] }) => operations)
    .filter((operation) => !mutatedOperations.includes(operation))
    .map((operation) => notSupported(fieldPath, operation, mutatedOperations));
}

function validateBinding({ spec = {} }: PolicyBinding): FieldError[] {
  const { policyName = '', paramRef, matchResources } = spec;
  const errors =
    policyName === '' ? [required('spec.policyName')] : checkedName('spec.policyName', policyName, checkSubdomain);
  if (paramRef !== undefined) errors.push(...validateParamRef(paramRef, 'spec.paramRef'));
  if (matchResources !== undefined) errors.push(...validateMatchResources(matchResources, 'spec.matchResources'));
  return errors;
}

function validateParamRef({ name = '', selector, parameterNotFoundAction = '' }: ParamRef, path: string): FieldError[] {
  const exclusive = 'name and selector are mutually exclusive';
  const errors = name === '' ? [] : checkedName(child(path, 'name'), name, checkPathSegment);
  if (name !== '' && selector !== undefined) errors.push(forbiddenField(child(path, 'name'), exclusive));
  if (selector !== undefined) {
    errors.push(...validateLabelSelector(selector, child(path, 'selector')));
    if (name !== '') errors.push(forbiddenField(child(path, 'selector'), exclusive));
  }
  if (name === '' && selector === undefined) errors.push(required(path, 'one of name or selector must be specified'));
  const fieldPath = child(path, 'parameterNotFoundAction');
  if (parameterNotFoundAction === '') return [...errors, required(fieldPath)];
  return [...errors, ...checkedChoice(fieldPath, parameterNotFoundAction, ['Deny', 'Allow'])];
}
