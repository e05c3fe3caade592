/**
 * Flattens an object into the fields that `lab operator` compares between a run with faults and the runs without. It
 * leaves out or masks those that only record when and how the object reached its state, such as timestamps and
 * versions.
 */

import { decodeBase64 } from '../../../base/base64.ts';
import { isJsonObject, type JsonObject, sortedJson } from '../../../kubernetes/api/json/json.ts';
import { type AnyObject, isBeingDeleted } from '../../../kubernetes/api/object-meta.ts';
import { allocated, isBookkeeping, writtenFields } from './cluster-values.ts';
import { contentOf } from './object-history.ts';

/** Values as JSON, by paths such as `spec.containers[web].image`. */
export type Fields = ReadonlyMap<string, string>;

/** Stands for a field: whether the object is being deleted. */
export const deletionField = 'deletion';
/** The annotation that the lab changes to cause a conflict. */
export const conflictAnnotation = 'threemaster.dev/conflict';

/**
 * A pseudo-field that says whether `status.observedGeneration` equals the generation of the object. The number itself
 * is not compared, because it depends on how many updates there were.
 */
export const generationField = 'status.observedGeneration';

/** Versions and locks, whoever writes them. The last applied configuration repeats the fields of its object. */
const versions: ReadonlySet<string> = new Set([
  conflictAnnotation,
  'control-plane.alpha.kubernetes.io/leader',
  'deprecated.daemonset.template.generation',
  'kubectl.kubernetes.io/last-applied-configuration',
  'observedGeneration',
  'resourceVersion',
]);
/** The rest of the status that a kubelet writes tells where and how often it has started containers. */
const statusFields: Readonly<Record<string, readonly string[]>> = {
  Node: ['allocatable', 'capacity', 'conditions'],
  Pod: ['conditions', 'phase'],
};
const timeOrTokenVolume =
  /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)?|(?<=kube-api-access-)[a-z0-9]{5}/g;

/** `isOfCluster` says whether the cluster has chosen a value. `onSkipped` is called for each value that is left out. */
export function fieldsOf(
  object: AnyObject,
  isOfCluster: (name: string, value: unknown) => boolean = () => true,
  onSkipped: () => void = () => {},
): Fields {
  const { annotations, finalizers = [], labels, ownerReferences, generation } = object.metadata;
  const fields = new Map<string, string>();
  const add = (value: unknown, path: string): void => {
    if (Array.isArray(value)) for (const [key, item] of keyedItems(value, path)) add(item, `${path}[${key}]`);
    else if (typeof value === 'object' && value !== null) addMembers(value, `${path}.`);
    else if (value !== undefined && value !== null) {
      const text = sortedJson(value);
      fields.set(path, masked(text));
      if (fields.get(path) !== text) onSkipped();
    }
  };
  const addMembers = (members: object, prefix: string): void => {
    for (const [name, value] of Object.entries(members)) {
      const isAllocated = allocated.has(name) && Boolean(value) && isOfCluster(name, value);
      if (isAllocated) fields.set(prefix + name, '"*"');
      if (isAllocated || versions.has(name) || (isBookkeeping(name) && isOfCluster(name, value))) onSkipped();
      else add(value, prefix + name);
    }
  };
  const metadata = { annotations, finalizers: finalizers.toSorted(), labels, ownerReferences };
  const isWritten = writtenFields(object);
  const status = comparedStatus(object, isWritten, onSkipped);
  addMembers({ ...metadata, ...contentOf(object), ...decodedData(object), status }, '');
  const observed = isJsonObject(object.status) ? object.status['observedGeneration'] : undefined;
  if (typeof observed === 'number' && generation !== undefined && isWritten('observedGeneration'))
    fields.set(generationField, observed === generation ? 'current' : 'outdated');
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

/**
 * Returns the status with its conditions keyed by type, and without their messages and times, which depend on the
 * history of the object.
 */
function comparedStatus(object: AnyObject, isWritten: (name: string) => boolean, onSkipped: () => void): unknown {
  const { kind, status } = object;
  if (!isJsonObject(status)) return status;
  const only = (members: object, isKept: (name: string) => boolean): object => {
    const entries = Object.entries(members);
    for (const [name] of entries) if (!isKept(name)) onSkipped();
    return Object.fromEntries(entries.filter(([name]) => isKept(name)));
  };
  const own = only(status, (name) => (statusFields[kind]?.includes(name) ?? true) || isWritten(name));
  const byType = conditionsOf(object).map(({ type, ...condition }) => [
    String(type),
    only(condition, (name) => !/^message$|Time(stamp)?$/.test(name)),
  ]);
  return byType.length === 0 ? own : { ...own, conditions: Object.fromEntries(byType) };
}

export function conditionsOf({ status }: AnyObject): readonly JsonObject[] {
  const conditions = isJsonObject(status) ? status['conditions'] : null;
  return Array.isArray(conditions) && conditions.every(isJsonObject) ? conditions : [];
}
