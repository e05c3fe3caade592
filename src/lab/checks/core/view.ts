/**
 * Computes which stored objects a list, a watch or an informer must show at a revision, from its resource and
 * selectors. The lab's checks compare real replies and caches with this view of the committed log, their record of
 * every change in the store.
 */
import { binaryText, utf8, utf8Text } from '../../../base/bytes.ts';
import type { GroupResource } from '../../../kubernetes/api/group-version.ts';
import { readForPrograms } from '../../../kubernetes/api/json/json-for-programs.ts';
import { type KubeObject, labelsOf, objectKey } from '../../../kubernetes/api/object-meta.ts';
import { parseFieldSelector } from '../../../kubernetes/api/selectors/field-selector.ts';
import { matchesLabels } from '../../../kubernetes/api/selectors/label-selector.ts';
import { parseLabelSelector } from '../../../kubernetes/api/selectors/label-selector-parser.ts';
import { prefixRange } from '../../../store/mvcc/key-range.ts';
import type { KeyValue } from '../../../store/mvcc/key-value.ts';
import type { CommittedLog } from './committed-log.ts';

export interface Selection {
  readonly resource: GroupResource;
  readonly namespace?: string | undefined;
  readonly name?: string;
  readonly labelSelector?: string | undefined;
  readonly fieldSelector?: string | undefined;
  readonly isOwnedOrDeleting?: boolean;
}

export interface View {
  /** The prefix of the keys of the resource. */
  readonly prefix: string;
  readonly selects: (keyValue: KeyValue | null) => boolean;
  /** Returns the selected objects at a revision, in the order of their keys. */
  readonly at: (revision: number) => readonly KeyValue[];
}

/** The fields of selectors that are strings at this path of the object. */
const plainFields: ReadonlySet<string> = new Set([
  'metadata.name',
  'metadata.namespace',
  'spec.nodeName',
  'status.phase',
  'type',
]);

/** Parses each stored version once. */
export class StoredObjects {
  readonly #parsed = new WeakMap<KeyValue, KubeObject>();

  /** A value that is no object counts as one without a name. */
  of(keyValue: KeyValue): KubeObject {
    const object = this.#parsed.get(keyValue) ?? parseObject(keyValue.value);
    this.#parsed.set(keyValue, object);
    return object;
  }
}

function parseObject(bytes: Uint8Array): KubeObject {
  const nothing = { apiVersion: '', kind: '', metadata: {} };
  try {
    const object = readForPrograms(utf8Text(bytes)) as KubeObject;
    return typeof object.metadata.name === 'string' ? object : nothing;
  } catch {
    return nothing;
  }
}

export function prefixOf({ group, resource }: GroupResource): string {
  return group === '' ? `/registry/${resource}/` : `/registry/${group}/${resource}/`;
}

export function keyOf(prefix: string, object: KubeObject): string {
  const name = objectKey(object);
  return prefix + (/^[ -~]*$/.test(name) ? name : binaryText(utf8(name)));
}

export function isKnownSelector(fieldSelector = ''): boolean {
  return parseFieldSelector(fieldSelector).requirements.every(({ field }) => plainFields.has(field));
}

/**
 * Returns null if the log cannot tell what is selected: the store has never had such an object, so the resource may
 * not be stored at all, or a selector has a field with rules of its own.
 */
export function viewOf(log: CommittedLog, objects: StoredObjects, selection: Selection): View | null {
  const { resource, namespace = '', name = '', labelSelector = '', fieldSelector = '' } = selection;
  const prefix = prefixOf(resource);
  const anyKey = log.anyKey(prefix);
  if (anyKey === null || !isKnownSelector(fieldSelector)) return null;
  const labels = parseLabelSelector(labelSelector);
  const fields = [...parseFieldSelector(fieldSelector).requirements];
  if (name !== '') fields.push({ field: 'metadata.name', operator: '=', value: name });
  const folder = namespace !== '' && anyKey.includes('/', prefix.length) ? `${prefix}${namespace}/` : prefix;
  const selects = (keyValue: KeyValue | null): boolean => {
    if (keyValue === null || !keyValue.key.startsWith(folder)) return false;
    if (selection.isOwnedOrDeleting === true && !isOwnedOrDeleting(objects.of(keyValue))) return false;
    if (labelSelector === '' && fields.length === 0) return true;
    const object = objects.of(keyValue);
    if (!matchesLabels(labels, labelsOf(object))) return false;
    return fields.every(({ field, operator, value }) => (textAt(object, field) === value) !== (operator === '!='));
  };
  return { prefix, selects, at: (revision) => log.range(prefixRange(folder), revision).filter(selects) };
}

/** Compares the revisions of objects, by their keys. Returns the first difference, or null. */
export function versionsProblem(shown: ReadonlyMap<string, number>, stored: readonly KeyValue[]): string | null {
  const mismatch = stored.find(({ key, modRevision }) => shown.get(key) !== modRevision);
  if (mismatch !== undefined) {
    const version = shown.has(mismatch.key) ? `has revision ${shown.get(mismatch.key)} of` : 'lacks';
    return `${version} ${mismatch.key}, which the store has from revision ${mismatch.modRevision}`;
  }
  if (shown.size === stored.length) return null;
  const keys = new Set(stored.map(({ key }) => key));
  return `has ${[...shown.keys()].find((key) => !keys.has(key))}, which it should not have`;
}

export function versionsOf(prefix: string, objects: Iterable<KubeObject>): ReadonlyMap<string, number> {
  return new Map(Array.from(objects, (object) => [keyOf(prefix, object), Number(object.metadata.resourceVersion)]));
}

function isOwnedOrDeleting({ metadata }: KubeObject): boolean {
  return metadata.ownerReferences !== undefined || metadata.deletionTimestamp !== undefined;
}

function textAt(object: KubeObject, path: string): unknown {
  const fieldOf = (value: unknown, name: string): unknown => (value as Record<string, unknown> | undefined)?.[name];
  return path.split('.').reduce(fieldOf, object) ?? '';
}
