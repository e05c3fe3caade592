/**
 * Converts the metric specs and statuses of HorizontalPodAutoscalers between autoscaling/v2 and the flat form in the
 * annotations of autoscaling/v1. For example, `{metric: {name}, target: {averageValue}}` in v2 is
 * `{metricName, targetAverageValue}` in v1. Models kubernetes pkg/apis/autoscaling/v1/conversion.go.
 */
import { isJsonObject, type Json, type JsonObject } from '../../../../kubernetes/api/json/json.ts';
import { parseQuantity } from '../../../../kubernetes/api/quantity.ts';

const sources = ['object', 'pods', 'resource', 'containerResource', 'external'] as const;
type Source = (typeof sources)[number];
type Fields = Readonly<Record<string, Json | undefined>>;
type Convert = (source: Source, fields: Fields) => Fields;

export const metricToV1 = (metric: Json): Json => converted(metric, flatTarget);
export const metricToV2 = (metric: Json): Json => converted(metric, deepTarget);
export const metricStatusToV1 = (metric: Json): Json => converted(metric, flatCurrent);
export const metricStatusToV2 = (metric: Json): Json => converted(metric, deepCurrent);

function converted(metric: Json, convert: Convert): Json {
  if (!isJsonObject(metric)) return metric;
  const result: JsonObject = { type: metric['type'] ?? '' };
  for (const source of sources) {
    const fields = metric[source];
    if (isJsonObject(fields)) result[source] = defined(convert(source, fields));
  }
  return result;
}

function flatTarget(source: Source, fields: Fields): Fields {
  const { value, averageValue, averageUtilization } = structOf(fields['target']);
  switch (source) {
    case 'object':
      return { ...flatObject(fields), targetValue: value ?? '0', ...flatSelector(fields), averageValue };
    case 'pods':
      return { metricName: nameOf(fields), targetAverageValue: averageValue ?? '0', ...flatSelector(fields) };
    case 'external':
      return { ...flatExternal(fields), targetValue: value, targetAverageValue: averageValue };
    default:
      return {
        name: fields['name'],
        targetAverageUtilization: averageUtilization,
        targetAverageValue: averageValue,
        container: fields['container'],
      };
  }
}

function flatCurrent(source: Source, fields: Fields): Fields {
  const { value, averageValue, averageUtilization } = structOf(fields['current']);
  switch (source) {
    case 'object':
      return { ...flatObject(fields), currentValue: value ?? '0', ...flatSelector(fields), averageValue };
    case 'pods':
      return { metricName: nameOf(fields), currentAverageValue: averageValue ?? '0', ...flatSelector(fields) };
    case 'external':
      return { ...flatExternal(fields), currentValue: value ?? '0', currentAverageValue: averageValue };
    default:
      return {
        name: fields['name'],
        currentAverageUtilization: averageUtilization,
        currentAverageValue: averageValue ?? '0',
        container: fields['container'],
      };
  }
}

function deepTarget(source: Source, fields: Fields): Fields {
  const { targetValue, targetAverageValue, averageValue, targetAverageUtilization } = fields;
  switch (source) {
    case 'object': {
      const isAverage = averageValue !== undefined;
      const value = isAverage && isZero(targetValue) ? undefined : targetValue;
      return { ...deepObject(fields), target: target(isAverage ? 'AverageValue' : 'Value', { value, averageValue }) };
    }
    case 'pods':
      return { metric: metricOf(fields), target: target('AverageValue', { averageValue: targetAverageValue }) };
    case 'external': {
      const type = targetValue === undefined ? 'AverageValue' : 'Value';
      const amounts = { value: targetValue, averageValue: targetAverageValue };
      return { metric: metricOf(fields, 'metricSelector'), target: target(type, amounts) };
    }
    default: {
      const type = targetAverageUtilization === undefined ? 'AverageValue' : 'Utilization';
      const amounts = { averageValue: targetAverageValue, averageUtilization: targetAverageUtilization };
      return { name: fields['name'], container: fields['container'], target: target(type, amounts) };
    }
  }
}

function deepCurrent(source: Source, fields: Fields): Fields {
  const { currentValue: value, currentAverageValue, averageValue, currentAverageUtilization } = fields;
  switch (source) {
    case 'object':
      return { ...deepObject(fields), current: defined({ value, averageValue }) };
    case 'pods':
      return { metric: metricOf(fields), current: defined({ averageValue: currentAverageValue }) };
    case 'external':
      return {
        metric: metricOf(fields, 'metricSelector'),
        current: defined({ value, averageValue: currentAverageValue }),
      };
    default: {
      const current = { averageValue: currentAverageValue, averageUtilization: currentAverageUtilization };
      return { name: fields['name'], container: fields['container'], current: defined(current) };
    }
  }
}

function flatObject(fields: Fields): Fields {
  return { target: fields['describedObject'], metricName: nameOf(fields) };
}

function deepObject(fields: Fields): Fields {
  return { describedObject: fields['target'], metric: metricOf(fields) };
}

function flatExternal(fields: Fields): Fields {
  return { metricName: nameOf(fields), metricSelector: structOf(fields['metric'])['selector'] };
}

function flatSelector(fields: Fields): Fields {
  return { selector: structOf(fields['metric'])['selector'] };
}

function nameOf(fields: Fields): Json {
  return structOf(fields['metric'])['name'] ?? '';
}

function metricOf(fields: Fields, selector: 'selector' | 'metricSelector' = 'selector'): JsonObject {
  return defined({ name: fields['metricName'] ?? '', selector: fields[selector] });
}

function target(type: string, amounts: Fields): JsonObject {
  return defined({ type, ...amounts });
}

function isZero(quantity: Json | undefined): boolean {
  return quantity === undefined || parseQuantity(String(quantity))?.nanos === 0n;
}

function structOf(value: Json | undefined): Fields {
  return isJsonObject(value) ? value : {};
}

/** Returns the fields that have a value. */
function defined(fields: Fields): JsonObject {
  return Object.fromEntries(
    Object.entries(fields).filter((entry): entry is [string, Json] => (entry[1] ?? null) !== null),
  );
}
