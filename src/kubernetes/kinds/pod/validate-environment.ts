/**
 * Validates the environment variables of a container, and references to fields of the pod. Models kubernetes
 * pkg/apis/core/validation ValidateEnv.
 */
import { at, child, type FieldError, invalid, notSupported, required } from '../../api/field-error.ts';
import {
  checkConfigKey,
  checkEnvironmentName,
  checkPrefix,
  checkQualifiedName,
  checkSubdomain,
} from '../../api/names.ts';
import { checkedName, requiredName } from '../field-checks.ts';
import type { EnvFromSource, EnvVar, EnvVarSource, FieldReference, KeySelector, ResourceReference } from './types.ts';

/**
 * The fields of a pod that environment variables can contain. `fileFields` are those that files of a volume can
 * contain.
 */
const variableFields = [
  'metadata.name',
  'metadata.namespace',
  'metadata.uid',
  'spec.nodeName',
  'spec.serviceAccountName',
  'status.hostIP',
  'status.hostIPs',
  'status.podIP',
  'status.podIPs',
];
const fileFields = ['metadata.annotations', 'metadata.labels', 'metadata.name', 'metadata.namespace', 'metadata.uid'];
/** All known fields. Some are supported neither in environment variables nor in files. */
const knownFields = new Set([
  ...variableFields,
  ...fileFields,
  'spec.host',
  'spec.restartPolicy',
  'spec.schedulerName',
  'status.phase',
]);
const hugePages = /^(limits|requests)\.hugepages-./;
const resources = [
  'limits.cpu',
  'limits.ephemeral-storage',
  'limits.memory',
  'requests.cpu',
  'requests.ephemeral-storage',
  'requests.memory',
];

export function validateEnvironment(variables: readonly EnvVar[], path: string): FieldError[] {
  const errors: FieldError[] = [];
  for (const [index, variable] of variables.entries()) {
    const fieldPath = at(path, index);
    errors.push(...requiredName(child(fieldPath, 'name'), variable.name, checkEnvironmentName));
    if (variable.valueFrom !== undefined) {
      errors.push(...validateSource(variable.valueFrom, variable.value ?? '', child(fieldPath, 'valueFrom')));
    }
  }
  return errors;
}

function validateSource(source: EnvVarSource, value: string, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const count = Object.keys(source).length;
  if (source.fieldRef !== undefined) {
    errors.push(...validateFieldReference(source.fieldRef, child(path, 'fieldRef'), variableFields));
  }
  if (source.resourceFieldRef !== undefined) {
    errors.push(...validateResourceReference(source.resourceFieldRef, child(path, 'resourceFieldRef'), false));
  }
  for (const name of ['configMapKeyRef', 'secretKeyRef'] as const) {
    const selector = source[name];
    if (selector !== undefined) errors.push(...validateKey(selector, child(path, name)));
  }
  if (count === 0) {
    const detail =
      'must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`';
    errors.push(invalid(path, '', detail));
  } else if (value !== '') errors.push(invalid(path, '', 'may not be specified when `value` is not empty'));
  else if (count > 1) errors.push(invalid(path, '', 'may not have more than one field specified at a time'));
  return errors;
}

function validateKey({ name = '', key }: KeySelector, path: string): FieldError[] {
  return [
    ...checkedName(child(path, 'name'), name, checkSubdomain),
    ...requiredName(child(path, 'key'), key, checkConfigKey),
  ];
}

export function validateEnvironmentSources(sources: readonly EnvFromSource[], path: string): FieldError[] {
  const errors: FieldError[] = [];
  for (const [index, source] of sources.entries()) {
    const fieldPath = at(path, index);
    const { prefix = '' } = source;
    if (prefix !== '') errors.push(...checkedName(child(fieldPath, 'prefix'), prefix, checkEnvironmentName));
    const names = (['configMapRef', 'secretRef'] as const).filter((name) => source[name] !== undefined);
    for (const name of names) {
      errors.push(
        ...requiredName(child(child(fieldPath, name), 'name'), source[name]?.name, (text) =>
          checkPrefix(text, checkSubdomain),
        ),
      );
    }
    if (names.length === 0) errors.push(invalid(path, '', 'must specify one of: `configMapRef` or `secretRef`'));
    if (names.length > 1) errors.push(invalid(path, '', 'may not have more than one field specified at a time'));
  }
  return errors;
}

/** Validates a field reference for a file of a volume. */
export function validateFileField(reference: FieldReference, path: string): FieldError[] {
  return validateFieldReference(reference, path, fileFields);
}

function validateFieldReference(
  { apiVersion = '', fieldPath = '' }: FieldReference,
  path: string,
  supported: readonly string[],
): FieldError[] {
  const nestedPath = child(path, 'fieldPath');
  if (apiVersion === '') return [required(child(path, 'apiVersion'))];
  if (fieldPath === '') return [required(nestedPath)];
  const subscript = /^([^[]*)\['(.*)'\]$/.exec(fieldPath);
  const field = subscript === null ? fieldPath : (subscript[1] as string);
  const unknown =
    apiVersion === 'v1' ? unknownField(field, subscript !== null) : `unsupported pod version: ${apiVersion}`;
  if (unknown !== null) return [invalid(nestedPath, fieldPath, `error converting fieldPath: ${unknown}`)];
  if (subscript === null) return supported.includes(field) ? [] : [notSupported(nestedPath, field, supported)];
  const key = subscript[2] as string;
  return checkedName(path, field === 'metadata.annotations' ? key.toLowerCase() : key, checkQualifiedName);
}

function unknownField(field: string, hasSubscript: boolean): string | null {
  if (!hasSubscript) return knownFields.has(field) ? null : `field label not supported: ${field}`;
  const isMap = field === 'metadata.annotations' || field === 'metadata.labels';
  return isMap ? null : `field label does not support subscript: ${field}`;
}

/** With `isFile`, the reference must name a container, because a volume does not belong to one. */
export function validateResourceReference(
  { containerName = '', resource = '', divisor }: ResourceReference,
  path: string,
  isFile: boolean,
): FieldError[] {
  const errors: FieldError[] = [];
  if (isFile && containerName === '') errors.push(required(child(path, 'containerName')));
  else if (resource === '') errors.push(required(child(path, 'resource')));
  else if (!resources.includes(resource) && !hugePages.test(resource)) {
    errors.push(notSupported(child(path, 'resource'), resource, resources));
  }
  return errors.concat(validateDivisor(resource, divisor, child(path, 'divisor')));
}

const byteDivisors = ['1', '1k', '1M', '1G', '1T', '1P', '1E', '1Ki', '1Mi', '1Gi', '1Ti', '1Pi', '1Ei'];
const bytes = `only divisor's values ${byteDivisors.join(', ')} are supported with the`;
/** The supported divisors of each resource, and the error message for others. */
const divisors = new Map<string, readonly [supported: readonly string[], detail: string]>([
  ['cpu', [['1m', '1'], "only divisor's values 1m and 1 are supported with the cpu resource"]],
  ['memory', [byteDivisors, `${bytes} memory resource`]],
  ['ephemeral-storage', [byteDivisors, `${bytes} local ephemeral storage resource`]],
  ['hugepages', [byteDivisors, `${bytes} hugepages resource`]],
]);

/** Validates a divisor. If it is absent or zero, the value is in whole units. */
function validateDivisor(resource: string, divisor: string | undefined, path: string): FieldError[] {
  const rule = divisors.get(hugePages.test(resource) ? 'hugepages' : resource.replace(/^(limits|requests)\./, ''));
  if (rule === undefined || divisor === undefined || divisor === '0' || rule[0].includes(divisor)) return [];
  return [invalid(path, resource, rule[1])];
}
