/** The fields of an object that are compared between runs: all but those that tell when and how it came about. */

import { decodeBase64 } from '../../../../base/base64.ts';
import { isJsonObject, type JsonObject, sortedJson } from '../../../../kubernetes/api/json/json.ts';
import { type AnyObject, isBeingDeleted } from '../../../../kubernetes/api/object-meta.ts';
import { contentOf } from './object-history.ts';

/** Values as JSON, by paths such as `spec.containers[web].image`. */
export type Fields = ReadonlyMap<string, string>;

/** Stands for a field: whether the object is being deleted. */
export const deletionField = 'deletion';
/** The annotation that the lab changes to cause a conflict. */
export const conflictAnnotation = 'threemaster.dev/conflict';

const counters: ReadonlySet<string> = new Set(['collisionCount', 'observedGeneration', 'resourceVersion']);
/** Labels and annotations in which Kubernetes keeps its books. */
const bookkeeping = [
  conflictAnnotation,
  'control-plane.alpha.kubernetes.io/leader',
  'deployment.kubernetes.io/',
  'deprecated.daemonset.template.generation',
  'endpoints.kubernetes.io/',
  'kubectl.kubernetes.io/last-applied-configuration',
  'pod-template-generation',
  'pv.kubernetes.io/',
  'volume.kubernetes.io/selected-node',
];
/** The cluster chooses these values, so only their presence counts. */
const chosen: ReadonlySet<string> = new Set(['healthCheckNodePort', 'nodeName', 'nodePort', 'volumeName']);
/** The rest of their status tells where and how often the kubelet has started containers. */
const statusFields: Readonly<Record<string, readonly string[]>> = {
  Node: ['allocatable', 'capacity', 'conditions'],
  Pod: ['conditions', 'phase'],
};
const timeOrTokenVolume =
  /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)?|(?<=kube-api-access-)[a-z0-9]{5}/g;

export function fieldsOf(object: AnyObject): Fields {
  const { annotations, finalizers = [], labels, ownerReferences } = object.metadata;
  const fields = new Map<string, string>();
  const add = (value: unknown, path: string): void => {
    if (Array.isArray(value)) for (const [key, item] of keyedItems(value, path)) add(item, `${path}[${key}]`);
    else if (typeof value === 'object' && value !== null) addMembers(value, `${path}.`);
    else if (value !== undefined && value !== null) fields.set(path, masked(sortedJson(value)));
  };
  const addMembers = (members: object, prefix: string): void => {
    for (const [name, value] of Object.entries(members)) {
      if (counters.has(name) || bookkeeping.some((each) => name.startsWith(each))) continue;
      add(chosen.has(name) && value ? '*' : value, prefix + name);
    }
  };
  const metadata = { annotations, finalizers: finalizers.toSorted(), labels, ownerReferences };
  addMembers({ ...metadata, ...contentOf(object), ...decodedData(object), status: comparedStatus(object) }, '');
  return fields.set(deletionField, String(isBeingDeleted(object)));
}

function masked(text: string): string {
  return text.replaceAll(timeOrTokenVolume, '*');
}

/** Programs often fill lists from unordered maps. So items count by their names, and those of a status are sorted. */
function keyedItems(items: readonly unknown[], path: string): Iterable<readonly [string | number, unknown]> {
  const named = items.flatMap((item) =>
    isJsonObject(item) && typeof item['name'] === 'string' ? [[masked(item['name']), item] as const] : [],
  );
  if (new Map(named).size === items.length && path !== 'ownerReferences') return named;
  const isSet = path.startsWith('status') || path === 'ownerReferences';
  return (isSet ? items.toSorted((one, other) => (sortedJson(one) < sortedJson(other) ? -1 : 1)) : items).entries();
}

/** Returns the data of a Secret as text, so that a password is recognized in other objects. */
function decodedData(object: AnyObject): object {
  const { data } = object as { readonly data?: unknown };
  if (object.kind !== 'Secret' || !isJsonObject(data)) return {};
  const decoded = (value: unknown): string =>
    Array.from(decodeBase64(String(value)), (byte) => String.fromCharCode(byte)).join('');
  return { data: Object.fromEntries(Object.entries(data).map(([key, value]) => [key, decoded(value)])) };
}

/** Returns the status with its conditions by type. Their messages and times tell the way to the state. */
function comparedStatus(object: AnyObject): unknown {
  const { kind, status } = object;
  if (!isJsonObject(status)) return status;
  const own = Object.fromEntries(Object.entries(status).filter(([name]) => statusFields[kind]?.includes(name) ?? true));
  const byType = conditionsOf(object).map(({ type, ...condition }) => {
    const kept = Object.entries(condition).filter(([name]) => !/^message$|Time(stamp)?$/.test(name));
    return [String(type), Object.fromEntries(kept)];
  });
  return byType.length === 0 ? own : { ...own, conditions: Object.fromEntries(byType) };
}

export function conditionsOf({ status }: AnyObject): readonly JsonObject[] {
  const conditions = isJsonObject(status) ? status['conditions'] : null;
  return Array.isArray(conditions) && conditions.every(isJsonObject) ? conditions : [];
}
