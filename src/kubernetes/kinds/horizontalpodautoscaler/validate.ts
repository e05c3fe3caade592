/**
 * Validates HorizontalPodAutoscalers. Models kubernetes pkg/apis/autoscaling/validation/validation.go, with the options
 * of a kube-apiserver with default settings: an autoscaler cannot scale to zero.
 */

import { at, child, type FieldError, forbiddenField, invalid, notSupported, required } from '../../api/field-error.ts';
import { parseApiVersion } from '../../api/group-version.ts';
import { checkLabel, checkPathSegment } from '../../api/names.ts';
import { parseQuantity } from '../../api/quantity.ts';
import { checkedChoice, checkedName, negativeProblem } from '../field-checks.ts';
import { checkedContainerResourceName } from '../resource-checks.ts';
import type {
  CrossVersionObjectReference,
  HorizontalPodAutoscalerSpec,
  MetricIdentifier,
  MetricSpec,
  MetricTarget,
  ScalingPolicy,
  ScalingRules,
} from './types.ts';

const windowSecondsMax = 3_600;
const periodSecondsMax = 1_800;

/** The types of metrics and their fields, in the order in which they are validated. */
const sources = {
  Object: 'object',
  External: 'external',
  Pods: 'pods',
  Resource: 'resource',
  ContainerResource: 'containerResource',
} as const;
type Source = (typeof sources)[keyof typeof sources];
const sourceTypes = Object.keys(sources).sort();
const targetTypes: ReadonlySet<string> = new Set(['Utilization', 'Value', 'AverageValue']);

export function validateAutoscaler(spec: Partial<HorizontalPodAutoscalerSpec>, replicasMin: number): FieldError[] {
  const { scaleTargetRef, metrics = [], behavior = {} } = spec;
  const isCore = scaleTargetRef?.kind === 'ReplicationController';
  return [
    ...validateReplicas(spec, replicasMin),
    ...validateReference(scaleTargetRef ?? {}, 'spec.scaleTargetRef', isCore),
    ...metrics.flatMap((metric, index) => validateMetric(metric, at('spec.metrics', index))),
    ...validateScaleToZero(spec),
    ...validateRules(behavior.scaleUp, 'spec.behavior.scaleUp'),
    ...validateRules(behavior.scaleDown, 'spec.behavior.scaleDown'),
  ];
}

function validateReplicas(
  { minReplicas, maxReplicas = 0 }: Partial<HorizontalPodAutoscalerSpec>,
  replicasMin: number,
): FieldError[] {
  const errors: FieldError[] = [];
  const atLeastOne = 'must be greater than or equal to 1';
  if (minReplicas !== undefined && minReplicas < replicasMin) {
    errors.push(invalid('spec.minReplicas', minReplicas, `must be greater than or equal to ${replicasMin}`));
  }
  if (maxReplicas === 0) errors.push(required('spec.maxReplicas', 'must be set and greater than 0'));
  else if (maxReplicas < 0) errors.push(invalid('spec.maxReplicas', maxReplicas, atLeastOne));
  if (minReplicas !== undefined && maxReplicas < minReplicas) {
    errors.push(invalid('spec.maxReplicas', maxReplicas, 'must be greater than or equal to `minReplicas`'));
  }
  return errors;
}

function validateScaleToZero({ minReplicas, metrics = [] }: Partial<HorizontalPodAutoscalerSpec>): FieldError[] {
  if (minReplicas !== 0 || metrics.some(({ type }) => type === 'Object' || type === 'External')) return [];
  const detail = 'must specify at least one Object or External metric to support scaling to zero replicas';
  return [forbiddenField('spec.metrics', detail)];
}

/** Only references to core kinds can have an apiVersion without a group. */
function validateReference(
  reference: Partial<CrossVersionObjectReference>,
  path: string,
  isCoreAllowed: boolean,
): FieldError[] {
  const { apiVersion = '' } = reference;
  const errors = (['kind', 'name'] as const).flatMap((field) => validateSegment(reference[field], child(path, field)));
  const version = apiVersion === '' ? { group: '' } : parseApiVersion(apiVersion);
  const problem =
    version === undefined
      ? `unexpected GroupVersion string: ${apiVersion}`
      : version.group === '' && !isCoreAllowed
        ? 'apiVersion must specify API group'
        : undefined;
  return problem === undefined ? errors : [...errors, invalid(child(path, 'apiVersion'), apiVersion, problem)];
}

function validateSegment(name: string | undefined, path: string, detail = ''): FieldError[] {
  return (name ?? '') === '' ? [required(path, detail)] : checkedName(path, name as string, checkPathSegment);
}

function validateMetric(metric: MetricSpec, path: string): FieldError[] {
  const { type = '' } = metric;
  const errors: FieldError[] = [];
  if (type === '') errors.push(required(child(path, 'type'), 'must specify a metric source type'));
  const own = Object.hasOwn(sources, type) ? sources[type as keyof typeof sources] : undefined;
  if (own === undefined) errors.push(notSupported(child(path, 'type'), type, sourceTypes));
  const present = Object.values(sources).filter((field) => metric[field] !== undefined);
  const [first] = present;
  if (first !== undefined) errors.push(...validateSource(metric, first, child(path, first)));
  if (own !== undefined && metric[own] === undefined) {
    errors.push(required(child(path, own), 'must populate information for the given metric source'));
  }
  if (present.length === 1) return errors;
  const others = present.filter((field) => field !== own);
  return errors.concat(
    others.map((field) => forbiddenField(child(path, field), 'must populate the given metric source only')),
  );
}

function validateSource(metric: MetricSpec, source: Source, path: string): FieldError[] {
  const target = metric[source]?.target;
  const fieldPath = child(path, 'target');
  switch (source) {
    case 'object':
      return [
        ...validateReference(metric.object?.describedObject ?? {}, child(path, 'describedObject'), true),
        ...validateIdentifier(metric.object?.metric, child(path, 'metric')),
        ...validateTarget(target, fieldPath),
        ...requiredValue(target, fieldPath, 'must set either a target value or averageValue'),
      ];
    case 'external':
      return [
        ...validateIdentifier(metric.external?.metric, child(path, 'metric')),
        ...validateTarget(target, fieldPath),
        ...requiredValue(target, fieldPath, 'must set either a target value for metric or a per-pod target'),
        ...(target?.value !== undefined && target.averageValue !== undefined
          ? [
              forbiddenField(
                child(fieldPath, 'value'),
                'may not set both a target value for metric and a per-pod target',
              ),
            ]
          : []),
      ];
    case 'pods':
      return [
        ...validateIdentifier(metric.pods?.metric, child(path, 'metric')),
        ...validateTarget(target, fieldPath),
        ...requiredValue({ ...target, value: undefined }, fieldPath, 'must specify a positive target averageValue'),
      ];
    case 'resource':
    case 'containerResource':
      return [
        ...validateResource(metric, source, path),
        ...validateTarget(target, fieldPath),
        ...oneOfBoth(target, fieldPath),
      ];
  }
}

function validateResource(metric: MetricSpec, source: 'resource' | 'containerResource', path: string): FieldError[] {
  const { name = '' } = metric[source] ?? {};
  const isOfContainer = source === 'containerResource';
  const errors: FieldError[] = [];
  if (name === '') errors.push(required(child(path, 'name'), 'must specify a resource name'));
  else if (isOfContainer) errors.push(...checkedContainerResourceName(child(path, 'name'), name));
  if (!isOfContainer) return errors;
  const container = metric.containerResource?.container ?? '';
  const fieldPath = child(path, 'container');
  return errors.concat(
    container === '' ? required(fieldPath, 'must specify a container') : checkedName(fieldPath, container, checkLabel),
  );
}

function validateIdentifier(metric: Partial<MetricIdentifier> | undefined, path: string): FieldError[] {
  return validateSegment(metric?.name, child(path, 'name'), 'must specify a metric name');
}

function validateTarget(target: Partial<MetricTarget> = {}, path: string): FieldError[] {
  const { type = '', averageUtilization } = target;
  const errors: FieldError[] = [];
  if (type === '') errors.push(required(child(path, 'type'), 'must specify a metric target type'));
  if (!targetTypes.has(type)) {
    errors.push(invalid(child(path, 'type'), type, 'must be either Utilization, Value, or AverageValue'));
  }
  for (const field of ['value', 'averageValue'] as const) {
    const text = target[field];
    if (text !== undefined && (parseQuantity(text)?.nanos ?? 0n) <= 0n) {
      errors.push(invalid(child(path, field), text, 'must be positive'));
    }
  }
  if (averageUtilization !== undefined && averageUtilization < 1) {
    errors.push(invalid(child(path, 'averageUtilization'), averageUtilization, 'must be greater than 0'));
  }
  return errors;
}

function requiredValue(
  target: { readonly value?: string | undefined; readonly averageValue?: string | undefined } | undefined,
  path: string,
  detail: string,
): FieldError[] {
  const isSet = target?.value !== undefined || target?.averageValue !== undefined;
  return isSet ? [] : [required(child(path, 'averageValue'), detail)];
}

/** Requires either a value or a utilization. */
function oneOfBoth(target: Partial<MetricTarget> = {}, path: string): FieldError[] {
  const { averageUtilization, averageValue } = target;
  if (averageUtilization === undefined && averageValue === undefined) {
    const detail = 'must set either a target raw value or a target utilization';
    return [required(child(path, 'averageUtilization'), detail)];
  }
  if (averageUtilization === undefined || averageValue === undefined) return [];
  return [forbiddenField(child(path, 'averageValue'), 'may not set both a target raw value and a target utilization')];
}

function validateRules(rules: ScalingRules | undefined, path: string): FieldError[] {
  if (rules === undefined) return [];
  const { stabilizationWindowSeconds: window, selectPolicy, policies, tolerance } = rules;
  const errors: FieldError[] = [];
  if (window !== undefined && (window < 0 || window > windowSecondsMax)) {
    const detail =
      window < 0 ? 'must be greater than or equal to zero' : `must be less than or equal to ${windowSecondsMax}`;
    errors.push(invalid(child(path, 'stabilizationWindowSeconds'), window, detail));
  }
  errors.push(...checkedChoice(child(path, 'selectPolicy'), selectPolicy, ['Disabled', 'Max', 'Min']));
  if ((policies ?? []).length === 0) {
    errors.push(required(child(path, 'policies'), 'must specify at least one Policy'));
  }
  for (const [index, policy] of (policies ?? []).entries()) {
    errors.push(...validatePolicy(policy, at(child(path, 'policies'), index)));
  }
  if (tolerance !== undefined && (parseQuantity(tolerance)?.nanos ?? -1n) < 0n) {
    errors.push(invalid(child(path, 'tolerance'), tolerance, negativeProblem));
  }
  return errors;
}

function validatePolicy({ type, value, periodSeconds }: ScalingPolicy, path: string): FieldError[] {
  const types = ['Percent', 'Pods'];
  const errors = types.includes(type) ? [] : [notSupported(child(path, 'type'), type ?? '', types)];
  if (value <= 0) errors.push(invalid(child(path, 'value'), value, 'must be greater than zero'));
  if (periodSeconds <= 0)
    errors.push(invalid(child(path, 'periodSeconds'), periodSeconds, 'must be greater than zero'));
  else if (periodSeconds > periodSecondsMax) {
    const detail = `must be less than or equal to ${periodSecondsMax}`;
    errors.push(invalid(child(path, 'periodSeconds'), periodSeconds, detail));
  }
  return errors;
}
