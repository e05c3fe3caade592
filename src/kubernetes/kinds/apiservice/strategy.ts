/**
 * The rules for creating and changing APIServices.
 * Models kube-aggregator pkg/registry/apiservice and pkg/apis/apiregistration/validation.
 */

import { decodeBase64 } from '../../../base/base64.ts';
import { type FieldError, invalid, notSupported, required } from '../../api/field-error.ts';
import { type Mutable, setDefault } from '../../api/json/json.ts';
import { checkDns1035Label, checkPathSegment, checkPortNumber, checkSubdomain } from '../../api/names.ts';
import type { KubeObject } from '../../api/object-meta.ts';
import type { Condition } from '../condition.ts';
import { checkedName } from '../field-checks.ts';
import { type RestStrategy } from '../rest-strategy.ts';

/** APIService of apiregistration.k8s.io/v1: names the server for one version of an API group. */
export interface ApiService extends KubeObject {
  readonly spec?: {
    /**
     * The Service of the extension API server. Absent if the API servers of the cluster serve the group version
     * themselves.
     */
    readonly service?: { readonly namespace?: string; readonly name?: string; readonly port?: number };
    readonly group?: string;
    readonly version?: string;
    readonly insecureSkipTLSVerify?: boolean;
    readonly caBundle?: string;
    readonly groupPriorityMinimum?: number;
    readonly versionPriority?: number;
  };
  readonly status?: { readonly conditions?: readonly Condition[] };
}

const groupPriorityMax = 20_000;
const versionPriorityMax = 1_000;
const conditionStatuses: readonly string[] = ['True', 'False', 'Unknown'];

export const apiServiceStrategy: RestStrategy<ApiService> = {
  needsVersion: true,
  allowsAnyFinalizer: true,
  keptByStatus: ['labels', 'annotations', 'finalizers', 'ownerReferences'],
  checkName: checkPathSegment,
  setDefaults({ spec }) {
    if (spec?.service !== undefined) setDefault(spec.service, 'port', 443);
  },
  prepareForCreate(registration) {
    const { creationTimestamp } = registration.metadata;
    const local = {
      type: 'Available',
      status: 'True',
      ...(creationTimestamp === undefined ? {} : { lastTransitionTime: creationTimestamp }),
      reason: 'Local',
      message: 'Local APIServices are always available',
    } as const;
    (registration as Mutable<ApiService>).status =
      registration.spec?.service === undefined ? { conditions: [local] } : {};
  },
  validateStatusUpdate: ({ status }) =>
    (status?.conditions ?? []).flatMap((condition, index) =>
      conditionStatuses.includes(condition.status)
        ? []
        : [notSupported(`status.conditions[${index}].status`, condition.status, conditionStatuses)],
    ),
  validate: (registration) => [...validateNames(registration), ...validateBackend(registration.spec ?? {})],
};

function validateNames(registration: ApiService): FieldError[] {
  const { group = '', version = '', groupPriorityMinimum = 0, versionPriority = 0 } = registration.spec ?? {};
  const name = `${version}.${group}`;
  const errors: FieldError[] = [];
  for (const field of ['generateName', 'name'] as const) {
    const given = registration.metadata[field] ?? '';
    if (given === '' || given === name || checkPathSegment(given).length > 0) continue;
    errors.push(
      invalid(`metadata.${field}`, given, `must be \`spec.version+"."+spec.group\`: ${JSON.stringify(name)}`),
    );
  }
  if (group !== '') errors.push(...checkedName('spec.group', group, checkSubdomain));
  else if (version !== 'v1') {
    errors.push(required('spec.group', 'only v1 may have an empty group and it better be legacy kube'));
  }
  errors.push(...checkedName('spec.version', version, checkDns1035Label));
  if (groupPriorityMinimum <= 0 || groupPriorityMinimum > groupPriorityMax) {
    const detail = `must be positive and less than ${groupPriorityMax}`;
    errors.push(invalid('spec.groupPriorityMinimum', groupPriorityMinimum, detail));
  }
  if (versionPriority <= 0 || versionPriority > versionPriorityMax) {
    const detail = `must be positive and less than ${versionPriorityMax}`;
    errors.push(invalid('spec.versionPriority', versionPriority, detail));
  }
  return errors;
}

function validateBackend(spec: NonNullable<ApiService['spec']>): FieldError[] {
  const { service, caBundle = '', insecureSkipTLSVerify: isUnchecked = false } = spec;
  const errors: FieldError[] = [];
  if (service === undefined) {
    if (caBundle !== '')
      errors.push(invalid('spec.caBundle', bytesOf(caBundle), 'local APIServices may not have a caBundle'));
    if (!isUnchecked) return errors;
    const detail = 'local APIServices may not have insecureSkipTLSVerify';
    return [...errors, invalid('spec.insecureSkipTLSVerify', true, detail)];
  }
  if ((service.namespace ?? '') === '') errors.push(required('spec.service.namespace'));
  if ((service.name ?? '') === '') errors.push(required('spec.service.name'));
  const problems = checkPortNumber(service.port ?? 0);
  if (problems.length > 0) {
    errors.push(invalid('spec.service.port', service.port ?? 0, `port is not valid: ${problems.join(', ')}`));
  }
  if (isUnchecked && caBundle !== '') {
    errors.push(invalid('spec.insecureSkipTLSVerify', true, 'may not be true if caBundle is present'));
  }
  return errors;
}

/** Returns the size of a CA bundle for error messages, because the bundle itself is too long. */
function bytesOf(caBundle: string): string {
  return `${decodeBase64(caBundle).length} bytes`;
}
