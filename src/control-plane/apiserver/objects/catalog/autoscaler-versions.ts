/**
 * Converts HorizontalPodAutoscalers between autoscaling/v1 and v2. In v1 there is only a field for the CPU utilization.
 * All other fields are in annotations, so that a client of v1 keeps them when it writes the object back. Models
 * kubernetes pkg/apis/autoscaling/v1/conversion.go.
 */
import {
  entriesOf,
  fieldOf,
  isJsonObject,
  itemsOf,
  type Json,
  type JsonObject,
} from '../../../../kubernetes/api/json/json.ts';
import { jsonText, readJson } from '../../../../kubernetes/api/json/json-text.ts';
import {
  behaviorAnnotation,
  conditionsAnnotation,
  currentMetricsAnnotation,
  metricsAnnotation,
  noteAnnotations,
} from '../../../../kubernetes/kinds/horizontalpodautoscaler/notes.ts';
import { metricStatusToV1, metricStatusToV2, metricToV1, metricToV2 } from './autoscaler-metrics.ts';

interface Fields {
  readonly [name: string]: Fields | null;
}

const policyFields: Fields = { type: null, value: null, periodSeconds: null };
const ruleFields: Fields = {
  stabilizationWindowSeconds: null,
  selectPolicy: null,
  policies: policyFields,
  tolerance: null,
};
/** The fields of `behavior` in the order of the annotation, which has them with a capital letter. */
const behaviorFields: Fields = { scaleUp: ruleFields, scaleDown: ruleFields };

/** The names of these fields by their names in lower case. */
const fieldNames: ReadonlyMap<string, string> = new Map(
  [behaviorFields, ruleFields, policyFields].flatMap(Object.keys).map((name) => [name.toLowerCase(), name]),
);

/** Changes the object. */
export function autoscalerToV1(tree: JsonObject): void {
  takeAnnotations(tree);
  const notes: Record<string, string> = {};
  const spec = fieldOf(tree, 'spec');
  if (isJsonObject(spec)) {
    const metrics = itemsOf(spec['metrics']);
    const target = metrics.map((metric) => cpuShare(metric, 'target')).find((share) => share !== undefined);
    const others = metrics.filter((metric) => cpuShare(metric, 'target') === undefined);
    if (target !== undefined) spec['targetCPUUtilizationPercentage'] = target;
    if (others.length > 0) notes[metricsAnnotation] = jsonText(others.map(metricToV1));
    if (isJsonObject(spec['behavior'])) notes[behaviorAnnotation] = jsonText(noted(spec['behavior'], behaviorFields));
    delete spec['metrics'];
    delete spec['behavior'];
  }
  const status = fieldOf(tree, 'status');
  if (isJsonObject(status)) {
    const metrics = itemsOf(status['currentMetrics']);
    const conditions = itemsOf(status['conditions']);
    const used = metrics.map((metric) => cpuShare(metric, 'current')).findLast((share) => share !== undefined);
    if (used !== undefined) status['currentCPUUtilizationPercentage'] = used;
    if (metrics.length > 0) notes[currentMetricsAnnotation] = jsonText(metrics.map(metricStatusToV1));
    if (conditions.length > 0) notes[conditionsAnnotation] = jsonText([...conditions]);
    status['currentReplicas'] ??= 0;
    delete status['currentMetrics'];
    delete status['conditions'];
  }
  if (Object.keys(notes).length === 0) return;
  const metadata = (tree['metadata'] ??= {}) as JsonObject;
  metadata['annotations'] = { ...Object.fromEntries(entriesOf(metadata['annotations'])), ...notes };
}

/** Changes the object. Annotations that cannot be read are ignored. */
export function autoscalerToV2(tree: JsonObject): void {
  const notes = takeAnnotations(tree);
  const spec = fieldOf(tree, 'spec');
  if (isJsonObject(spec)) {
    const metrics = itemsOf(notes.get(metricsAnnotation)).map(metricToV2);
    const target = spec['targetCPUUtilizationPercentage'];
    if (typeof target === 'number') {
      const utilization = { type: 'Utilization', averageUtilization: target };
      metrics.push({ type: 'Resource', resource: { name: 'cpu', target: utilization } });
    }
    if (metrics.length > 0) spec['metrics'] = metrics;
    const behavior = uncapitalized(notes.get(behaviorAnnotation) ?? null);
    if (isJsonObject(behavior) && Object.keys(behavior).length > 0) spec['behavior'] = behavior;
    delete spec['targetCPUUtilizationPercentage'];
  }
  const status = fieldOf(tree, 'status');
  if (!isJsonObject(status)) return;
  const used = status['currentCPUUtilizationPercentage'];
  const cpu = typeof used === 'number' ? [cpuStatus(used)] : [];
  const metrics = notes.has(currentMetricsAnnotation)
    ? itemsOf(notes.get(currentMetricsAnnotation)).map(metricStatusToV2)
    : cpu;
  const conditions = itemsOf(notes.get(conditionsAnnotation));
  if (metrics.length > 0) status['currentMetrics'] = metrics;
  if (conditions.length > 0) status['conditions'] = [...conditions];
  if (status['currentReplicas'] === 0) delete status['currentReplicas'];
  delete status['currentCPUUtilizationPercentage'];
}

/** Removes the annotations of the conversion, and returns their values. */
function takeAnnotations(tree: JsonObject): ReadonlyMap<string, Json> {
  const metadata = tree['metadata'];
  const annotations = isJsonObject(metadata) ? metadata['annotations'] : undefined;
  const found = new Map<string, Json>();
  if (!isJsonObject(annotations) || !noteAnnotations.some((name) => Object.hasOwn(annotations, name))) return found;
  for (const name of noteAnnotations) {
    const value = parsed(fieldOf(annotations, name));
    const isReadable = Array.isArray(value) ? value.every(isJsonObject) : isJsonObject(value);
    if (value !== undefined && isReadable) found.set(name, value);
  }
  const rest = entriesOf(annotations).filter(([name]) => !noteAnnotations.includes(name));
  if (rest.length > 0) (metadata as JsonObject)['annotations'] = Object.fromEntries(rest);
  else delete (metadata as JsonObject)['annotations'];
  return found;
}

function parsed(text: Json | undefined): Json | undefined {
  if (typeof text !== 'string') return undefined;
  try {
    return readJson(text);
  } catch {
    return undefined;
  }
}

/** Returns the CPU utilization that a metric asks for or shows. */
function cpuShare(metric: Json, part: 'target' | 'current'): number | undefined {
  if (!isJsonObject(metric) || metric['type'] !== 'Resource') return undefined;
  const resource = metric['resource'];
  if (!isJsonObject(resource) || resource['name'] !== 'cpu') return undefined;
  const measure = resource[part];
  const utilization = isJsonObject(measure) ? measure['averageUtilization'] : undefined;
  return typeof utilization === 'number' ? utilization : undefined;
}

function cpuStatus(averageUtilization: number): JsonObject {
  return { type: 'Resource', resource: { name: 'cpu', current: { averageUtilization } } };
}

/** Returns a struct as the annotation has it: absent fields are null. */
function noted(value: Json, fields: Fields | null): Json {
  if (fields === null || value === null) return value;
  if (Array.isArray(value)) return value.map((item) => noted(item, fields));
  return Object.fromEntries(
    Object.entries(fields).map(([name, inner]) => {
      const capitalized = `${name.slice(0, 1).toUpperCase()}${name.slice(1)}`;
      return [capitalized, noted(fieldOf(value as JsonObject, name) ?? null, inner)];
    }),
  );
}

/** Returns the value with the names of the API. Unknown fields and fields with null are dropped. */
function uncapitalized(value: Json): Json {
  if (Array.isArray(value)) return value.map(uncapitalized);
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([name, field]) => {
      const next = fieldNames.get(name.toLowerCase());
      return next === undefined || field === null ? [] : [[next, uncapitalized(field)]];
    }),
  );
}
