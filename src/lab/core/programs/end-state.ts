/**
 * Compares the end of a run with the end of a run without faults: which objects there are, how many, and their content,
 * status, labels, finalizers and owners. Times, uids, versions, addresses in a status and the random ends of names do
 * not count, nor does anything that also differs between two runs without faults.
 */

import { equalJson, isJsonObject, sortedJson } from '../../../kubernetes/api/json/json.ts';
import { type AnyObject, isBeingDeleted } from '../../../kubernetes/api/object-meta.ts';
import { redacted } from '../../../kubernetes/api/redaction.ts';
import { addTo, groupBy } from '../collections.ts';
import { shortened } from '../texts.ts';
import { contentOf, type ObjectChange, type ObjectState, objectsAfter } from './object-history.ts';

type Changes = readonly ObjectChange[];

export interface Difference {
  /** A name, or a name and a field. */
  readonly subject: string;
  readonly text: string;
  /** Whether the program cannot correct it any more. */
  readonly isLasting: boolean;
}

/** The objects with one name, but for its random end: `secret/shop`, or `pod/web-*`. */
interface Namesakes {
  readonly changes: Changes;
  /** The values of those that exist in the end, by the path of the field. */
  readonly fields: ReadonlyMap<string, string>;
}

/** Fields that the cluster chooses, by kind. */
const chosen: Readonly<Record<string, readonly string[]>> = {
  PersistentVolumeClaim: ['volumeName'],
  Pod: ['nodeName'],
  Service: ['clusterIP', 'clusterIPs', 'healthCheckNodePort'],
};
const chosenAnywhere: ReadonlySet<string> = new Set(['nodePort', 'observedGeneration', 'resourceVersion', 'uid']);
const address = /\b\d{1,3}(?:\.\d{1,3}){3}\b/g;
/** Resources whose objects the cluster deletes itself when it replaces them. */
const replaced: ReadonlySet<string> = new Set(['controllerrevisions', 'pods', 'replicasets']);
const random =
  /[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}|\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d:\d\d)|(?<=kube-api-access-)[a-z0-9]{5}/g;
/** Stands for a field: whether the object is being deleted. */
const deletion = 'deletion';
const none: Namesakes = { changes: [], fields: new Map() };

/** Returns a function that compares the changes of a run with those of two runs without faults. */
export function comparisonWith(one: Changes, other: Changes): (changes: Changes) => readonly Difference[] {
  const prefixes = randomPrefixes(one, other);
  const expected = endStateOf(one, prefixes);
  const compare = (changes: Changes, fromStep: number): readonly Difference[] => {
    const state = endStateOf(changes, prefixes);
    return [...new Set([...expected.keys(), ...state.keys()])].toSorted().flatMap((name) => {
      const usual = expected.get(name) ?? none;
      const found = state.get(name) ?? none;
      const isTouched = [...usual.changes, ...found.changes].some(({ step }) => step >= fromStep);
      return isTouched ? differencesOf(name, usual, found) : [];
    });
  };
  // What the cluster makes for itself is noise, too: in a later run it can appear after the start of the program.
  const noise = new Set(compare(other, -1).map(({ subject }) => subject));
  // Objects that are as they were before the program started say nothing about it.
  return (changes) => compare(changes, 0).filter(({ subject }) => !noise.has(subject));
}

/** Whether a change alters something that is compared. The renewal of a timestamp does not. */
export function isCompared({ former, object, isGone }: ObjectChange): boolean {
  if (former === null || isGone) return true;
  return !equalJson(Object.fromEntries(fieldsOf(former)), Object.fromEntries(fieldsOf(object)));
}

/** Returns the objects of a run by name. Names that begin with one of `prefixes` end at random. */
function endStateOf(all: Changes, prefixes: readonly string[]): ReadonlyMap<string, Namesakes> {
  const first = all.find(({ step }) => step >= 0)?.revision ?? 0;
  const last = all.at(-1)?.revision ?? 0;
  // Some programs write a resourceVersion into a label.
  const masked = (text: string): string => {
    const version = Number(/^"(\d+)"$/.exec(text)?.[1]);
    return version >= first && version <= last ? '*' : text;
  };
  const namesakesOf = (changes: Changes): Namesakes => {
    const values = new Map<string, string[]>();
    for (const { object } of objectsAfter(changes))
      for (const [path, value] of fieldsOf(object)) addTo(values, path, masked(value));
    return { changes, fields: new Map(Array.from(values, ([path, each]) => [path, each.toSorted().join(' ')])) };
  };
  const groups = groupBy(all, (change) => steadyName(change, prefixes));
  return new Map(Array.from(groups, ([name, changes]) => [name, namesakesOf(changes)]));
}

function differencesOf(name: string, usual: Namesakes, found: Namesakes): readonly Difference[] {
  const difference = (subject: string, text: string, isLasting = false): Difference => {
    return { subject: `${name} ${subject}`, text: `${text} if nothing goes wrong`, isLasting };
  };
  const usualCount = objectsAfter(usual.changes).length;
  const count = objectsAfter(found.changes).length;
  if (count !== usualCount) return [difference('', countText(name, usualCount, count))];
  const fields = [...new Set([...usual.fields.keys(), ...found.fields.keys()])].flatMap((path) => {
    const expected = usual.fields.get(path) ?? 'absent';
    const value = found.fields.get(path) ?? 'absent';
    return expected === value ? [] : [difference(path, fieldText(name, path, value, expected))];
  });
  const losses = lossesOf(usual.changes, found.changes).map((step) =>
    difference('deleted', `${name} was deleted in step ${step}, and created again; it stays`, true),
  );
  return [...fields, ...losses];
}

function countText(name: string, usual: number, found: number): string {
  if (found === 0 && usual === 1) return `${name} is missing; it exists`;
  if (found === 1 && usual === 0) return `${name} exists; it does not`;
  return `there are ${found} ${name}; there are ${usual}`;
}

function fieldText(name: string, path: string, value: string, expected: string): string {
  if (path === deletion)
    return value === 'true' ? `${name} is being deleted; it stays` : `${name} is not being deleted; it is`;
  const isSecret = name.startsWith('secret/') && path.startsWith('data.');
  const told = (text: string, secret: string): string => (isSecret && text !== 'absent' ? secret : shortened(text));
  const usual = told(expected, value === 'absent' ? 'present' : 'different');
  return `${path} of ${name} is ${told(value, redacted)}; it is ${usual}`;
}

/**
 * Returns the steps in which an object was deleted that should have stayed. It has lost its content, even if it was
 * created again. A deletion that only comes later than usual is no loss.
 */
function lossesOf(usual: Changes, found: Changes): readonly number[] {
  const deletionSteps = (changes: Changes): readonly number[] =>
    changes.filter(({ isGone, resource }) => isGone && !replaced.has(resource)).map(({ step }) => step);
  const meant = deletionSteps(usual);
  const done = deletionSteps(found);
  const hasMore = (isCounted: (step: number) => boolean): boolean =>
    done.filter(isCounted).length > meant.filter(isCounted).length;
  return [...new Set(done)].filter((last) => {
    const shouldExist = objectsAfter(usual.filter(({ step }) => step <= last)).length > 0;
    return shouldExist && hasMore((step) => step === last) && hasMore((step) => step <= last);
  });
}

/** Returns the fields that are compared, with their paths. */
function fieldsOf(object: AnyObject): readonly (readonly [string, string])[] {
  const { finalizers = [], labels = {}, ownerReferences = [] } = object.metadata;
  const walk = (value: unknown, path: string): readonly (readonly [string, string])[] => {
    if (typeof value !== 'object' || value === null)
      return [[path, path.startsWith('status') ? steadyText(value).replaceAll(address, '*') : steadyText(value)]];
    return Object.entries(value).flatMap(([name, inner]) => {
      if (chosenAnywhere.has(name) || (path === 'spec' && chosen[object.kind]?.includes(name))) return [];
      return walk(inner, Array.isArray(value) ? `${path}[${name}]` : path === '' ? name : `${path}.${name}`);
    });
  };
  // The order of these lists means nothing.
  const owners = ownerReferences.toSorted((left, right) => (steadyText(left) < steadyText(right) ? -1 : 1));
  const metadata = { finalizers: finalizers.toSorted(), labels, ownerReferences: owners };
  const fields = walk({ ...metadata, ...contentOf(object), status: comparedStatus(object) }, '');
  return [...fields, [deletion, String(isBeingDeleted(object))]];
}

function steadyText(value: unknown): string {
  return sortedJson(value).replaceAll(random, '*');
}

/** Returns the status with its conditions by type, without their messages, which often tell the way to the state. */
function comparedStatus({ kind, status = {} }: AnyObject): unknown {
  if (!isJsonObject(status)) return status;
  // The rest tells where and how often the kubelet has started the containers.
  const own = kind === 'Pod' ? { phase: status['phase'] ?? null } : status;
  const { conditions } = status;
  if (!Array.isArray(conditions) || !conditions.every(isJsonObject)) return own;
  const byType = conditions.map(({ type, message: _message, ...condition }) => [String(type), condition]);
  return { ...own, conditions: Object.fromEntries(byType) };
}

/** Returns the name of an object with `*` in place of its random parts. */
function steadyName({ name, object: { metadata } }: ObjectState, prefixes: readonly string[]): string {
  const steady = name.replaceAll(random, '*');
  if (metadata.generateName) return steady.replace(String(metadata.name), `${metadata.generateName}*`);
  const prefix = prefixes.find((each) => steady.startsWith(each));
  return prefix === undefined ? steady : `${prefix}*`;
}

/** Returns the beginnings, up to the last dash, of names that have another end in each of two runs. */
function randomPrefixes(one: Changes, other: Changes): readonly string[] {
  const namesOf = (changes: Changes): ReadonlySet<string> => new Set(changes.map((change) => steadyName(change, [])));
  const left = namesOf(one);
  const right = namesOf(other);
  const onlyRight = [...right].filter((name) => !left.has(name));
  return [...left]
    .filter((name) => !right.has(name))
    .map((name) => name.slice(0, name.lastIndexOf('-') + 1))
    .filter((prefix) => prefix !== '' && onlyRight.some((name) => name.startsWith(prefix)));
}
