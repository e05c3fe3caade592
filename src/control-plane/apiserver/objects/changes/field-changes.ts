/**
 * Finds the fields that an update has changed, for the write history from which `why` explains an object's state. An
 * example is `{path: 'spec.replicas', from: '2', to: '3'}`. Values are recorded only for a few fields that are
 * informative and never secret, such as images and conditions.
 */
import { equalJson } from '../../../../kubernetes/api/json/json.ts';
import type { AnyObject } from '../../../../kubernetes/api/object-meta.ts';
import type { FieldChange } from '../../../../kubernetes/protocol/apiserver.ts';
import { fieldChangesMax } from '../limits.ts';

type Tree = Readonly<Record<string, unknown>>;

/** Fields that change with each write, or only repeat what others say. */
const ignored: ReadonlySet<string> = new Set([
  'managedFields',
  'resourceVersion',
  'generation',
  'observedGeneration',
  'lastTransitionTime',
  'lastUpdateTime',
  'lastProbeTime',
  'lastHeartbeatTime',
  'kubectl.kubernetes.io/last-applied-configuration',
]);
/** Fields whose values are recorded. */
const reported: ReadonlySet<string> = new Set([
  'completionMode',
  'currentReplicas',
  'deletionTimestamp',
  'effect',
  'finalizers',
  'image',
  'nodeName',
  'parallelism',
  'paused',
  'phase',
  'readyReplicas',
  'reason',
  'replicas',
  'restartCount',
  'status',
  'suspend',
  'unschedulable',
  'volumeName',
]);
/** Users choose the names of these fields, so their values can be secrets whatever they are called. */
const contents = /^(data|stringData|binaryData|metadata\.annotations)\b/;
/** The fields by which the items of a list are recognized. */
const names = ['type', 'name', 'key', 'uid', 'mountPath'] as const;
const valueLengthMax = 80;

/** Returns the first changes, in the order of the fields. */
export function fieldChanges(old: AnyObject, next: AnyObject): readonly FieldChange[] {
  const found: FieldChange[] = [];
  compareTrees(old as unknown as Tree, next as unknown as Tree, '', found);
  return found;
}

function compareTrees(old: Tree, next: Tree, path: string, found: FieldChange[]): void {
  for (const name in next) {
    if (found.length >= fieldChangesMax) return;
    if (!ignored.has(name)) compare(old[name], next[name], path, name, found);
  }
  for (const name in old) {
    if (found.length >= fieldChangesMax) return;
    if (!(name in next) && !ignored.has(name)) compare(old[name], undefined, path, name, found);
  }
}

function compare(old: unknown, next: unknown, parent: string, name: string, found: FieldChange[]): void {
  // Most parts of an object are unchanged, and comparing them needs no memory.
  if (equalJson(old, next)) return;
  const path = parent === '' ? name : `${parent}.${name}`;
  // A missing list or object counts as an empty one.
  if (Array.isArray(next) && (old === undefined || Array.isArray(old))) {
    return compareLists(old ?? [], next, path, name, found);
  }
  if (isTree(next) && (old === undefined || isTree(old))) return compareTrees(old ?? {}, next, path, found);
  add(old, next, path, name, found);
}

function compareLists(
  old: readonly unknown[],
  next: readonly unknown[],
  path: string,
  name: string,
  found: FieldChange[],
): void {
  const key = names.find((each) => areKeyedBy(each, next) && areKeyedBy(each, old));
  if (key === undefined || old.length + next.length === 0) {
    add(old, next, path, name, found);
    return;
  }
  // Of items with the same key, the first one counts.
  const former = new Map((old as readonly Tree[]).toReversed().map((item) => [item[key], item]));
  for (const item of next as readonly Tree[]) {
    if (found.length >= fieldChangesMax) return;
    const before = former.get(item[key]) ?? { [key]: item[key] };
    if (!equalJson(before, item)) compareTrees(before, item, `${path}[${item[key]}]`, found);
  }
  const kept = new Set((next as readonly Tree[]).map((item) => item[key]));
  for (const item of old as readonly Tree[]) {
    if (found.length >= fieldChangesMax) return;
    if (!kept.has(item[key])) found.push({ path: `${path}[${item[key]}]`, to: null });
  }
}

/** The lists of custom objects can have any items, and a field that is called `name` can have any value. */
function areKeyedBy(key: string, items: readonly unknown[]): boolean {
  return items.every((item) => isTree(item) && (typeof item[key] === 'string' || typeof item[key] === 'number'));
}

function add(old: unknown, next: unknown, path: string, name: string, found: FieldChange[]): void {
  const isReported = reported.has(name) && !contents.test(path);
  found.push(isReported ? { path, from: textOf(old), to: textOf(next) } : { path });
}

function textOf(value: unknown): string | null {
  if (value === undefined || value === null) return null;
  return (typeof value === 'string' ? value : JSON.stringify(value)).slice(0, valueLengthMax);
}

function isTree(value: unknown): value is Tree {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
