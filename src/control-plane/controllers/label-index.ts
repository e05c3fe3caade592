/**
 * Finds the pods of a selector, and the selectors of a pod, without reading the whole namespace. Otherwise a namespace
 * with many applications would take quadratic time, and each small Service would be paced like one with all pods.
 *
 * An entry of these indexes is `NAMESPACE` or `NAMESPACE KEY=VALUE`.
 */
import type { IndexFunction } from '../../kubernetes/api/object-index.ts';
import { type KubeObject, labelsOf, namespaceOf, type StringMap } from '../../kubernetes/api/object-meta.ts';
import { type LabelSelector, matchesLabels } from '../../kubernetes/api/selectors/label-selector.ts';
import type { Cache } from './controller.ts';

/** The name of the index `byLabels`, which `selectedBy` needs. */
export const labelIndex = 'labels';
/** The name of the index `bySelector`, which `maySelect` needs. */
export const selectorIndex = 'selector';

export const byLabels: IndexFunction<KubeObject> = (object) => entriesOf(namespaceOf(object), labelsOf(object));

/** Indexes an object by one of the labels that its selector requires, or by its namespace if there is none. */
export function bySelector<T extends KubeObject>(requiredOf: (object: T) => StringMap | undefined): IndexFunction<T> {
  return (object) => entriesOf(namespaceOf(object), requiredOf(object) ?? {}).slice(-1);
}

/** Returns the objects of a namespace that match a selector. Reads only those with its rarest required label. */
export function selectedBy<T extends KubeObject>(cache: Cache<T>, namespace: string, selector: LabelSelector): T[] {
  let rarest = namespace;
  for (const { key, operator, values } of selector.requirements) {
    if ((operator !== '=' && operator !== 'in') || values.length !== 1) continue;
    const entry = entryOf(namespace, key, values[0] as string);
    if (cache.count(labelIndex, entry) < cache.count(labelIndex, rarest)) rarest = entry;
  }
  return cache.by(labelIndex, rarest).filter((object) => matchesLabels(selector, labelsOf(object)));
}

/** Returns a superset of the objects whose selector matches `pod`. */
export function maySelect<T extends KubeObject>(cache: Cache<T>, pod: KubeObject): readonly T[] {
  return byLabels(pod).flatMap((entry) => cache.by(selectorIndex, entry));
}

function entriesOf(namespace: string, labels: StringMap): string[] {
  const entries = [namespace];
  for (const [key, value] of Object.entries(labels)) entries.push(entryOf(namespace, key, value));
  return entries;
}

function entryOf(namespace: string, key: string, value: string): string {
  return `${namespace} ${key}=${value}`;
}
