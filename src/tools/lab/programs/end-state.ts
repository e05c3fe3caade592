/**
 * Compares the end of a run with the end of a run without faults: which objects there are, how many, and their content,
 * status, labels, finalizers and owners. Times, uids, versions, addresses in a status and the random ends of names do
 * not count, nor does anything that also differs between two runs without faults.
 */

import { isJsonObject, type Json, type JsonObject, sortedJson } from '../../../kubernetes/api/json/json.ts';
import { redacted } from '../../../kubernetes/api/redaction.ts';
import { contentOf, metadataOf, type ObjectChange, type ObjectState } from './object-history.ts';

/** Objects with the same name, but for its random end. */
interface Entry {
  readonly count: number;
  /** The values of all objects, by the path of the field. */
  readonly fields: ReadonlyMap<string, string>;
  /** What each step of the scenario did to the objects. Steps without a change are absent. */
  readonly steps: ReadonlyMap<number, StepCounts>;
}

interface StepCounts {
  readonly deletions: number;
  /** The number of objects after the step. */
  readonly count: number;
}

/** The objects by name: `secret/shop`, or `pod/web-*`. */
type EndState = ReadonlyMap<string, Entry>;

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

/** Returns the state after all changes of a run. Names that begin with one of `prefixes` end at random. */
function endStateOf(changes: readonly ObjectChange[], prefixes: readonly string[]): EndState {
  const groups = new Map<
    string,
    { readonly present: Map<string, ObjectState>; readonly steps: Map<number, StepCounts> }
  >();
  for (const { key, step, before, after } of changes) {
    const state = after ?? before;
    if (state === null) continue;
    const name = steadyName(state, prefixes);
    const group = groups.get(name) ?? { present: new Map(), steps: new Map() };
    groups.set(name, group);
    if (after === null) group.present.delete(key);
    else group.present.set(key, after);
    const isLoss = after === null && !replaced.has(state.resource);
    const deletions = (group.steps.get(step)?.deletions ?? 0) + (isLoss ? 1 : 0);
    group.steps.set(step, { deletions, count: group.present.size });
  }
  const [first = 0, last = 0] = [changes.find(({ step }) => step >= 0)?.revision, changes.at(-1)?.revision];
  const isVersion = (text: string): boolean => /^"\d+"$/.test(text) && within(Number(text.slice(1, -1)), first, last);
  const entries = [...groups].map(([name, { present, steps }]): [string, Entry] => {
    return [name, entryOf([...present.values()], steps, isVersion)];
  });
  return new Map(entries);
}

/** Returns a function that compares the changes of a run with those of two runs without faults. */
export function comparisonWith(
  one: readonly ObjectChange[],
  other: readonly ObjectChange[],
): (changes: readonly ObjectChange[]) => readonly Difference[] {
  const [left, right] = [endStateOf(one, []), endStateOf(other, [])];
  const prefixes = commonBeginnings(
    [...left.keys()].filter((name) => !right.has(name)),
    [...right.keys()].filter((name) => !left.has(name)),
  );
  const expected = endStateOf(one, prefixes);
  const compare = (found: EndState, isSkipped: (usual: Entry, entry: Entry) => boolean): readonly Difference[] =>
    [...new Set([...expected.keys(), ...found.keys()])].toSorted().flatMap((name) => {
      const [usual = none, entry = none] = [expected.get(name), found.get(name)];
      return isSkipped(usual, entry) ? [] : entryDifferences(name, usual, entry);
    });
  // What the cluster makes for itself is noise, too: in a later run it can appear after the start of the program.
  const noise = new Set(compare(endStateOf(other, prefixes), () => false).map(({ subject }) => subject));
  return (changes) =>
    compare(endStateOf(changes, prefixes), (...entries) => entries.every(isUntouched)).filter(
      ({ subject }) => !noise.has(subject),
    );
}

/** Whether a change alters something that is compared. The renewal of a timestamp does not. */
export function isCompared({ before, after }: ObjectChange): boolean {
  const [left, right] = [before, after].map((state) => state && sortedJson(Object.fromEntries(fieldsOf(state))));
  return left !== right;
}

export interface Difference {
  /** A name, or a name and a field. */
  readonly subject: string;
  readonly text: string;
  /** Whether the program cannot correct it any more. */
  readonly isLasting: boolean;
}

/** Stands for a field: whether the object is being deleted. */
const deletion = 'deletion';
const none: Entry = { count: 0, fields: new Map(), steps: new Map() };

function entryDifferences(name: string, usual: Entry, found: Entry): readonly Difference[] {
  if (usual.count !== found.count)
    return [{ subject: name, text: countText(name, usual.count, found.count), isLasting: false }];
  const paths = [...new Set([...usual.fields.keys(), ...found.fields.keys()])];
  const fields = paths.flatMap((path) => {
    const [expected = 'absent', value = 'absent'] = [usual.fields.get(path), found.fields.get(path)];
    return expected === value
      ? []
      : [{ subject: `${name} ${path}`, text: fieldText(name, path, value, expected), isLasting: false }];
  });
  return [...fields, ...lossesOf(name, usual, found)];
}

function fieldText(name: string, path: string, value: string, expected: string): string {
  if (name.startsWith('secret/') && path.startsWith('data.')) {
    const told = (text: string, present: string): string => (text === 'absent' ? text : present);
    return `${path} of ${name} is ${told(value, redacted)}; it is ${told(expected, value === 'absent' ? 'present' : 'different')} if nothing goes wrong`;
  }
  if (path !== deletion)
    return `${path} of ${name} is ${shortened(value)}; it is ${shortened(expected)} if nothing goes wrong`;
  return value === 'true'
    ? `${name} is being deleted; it stays if nothing goes wrong`
    : `${name} is not being deleted; it is if nothing goes wrong`;
}

/**
 * An object that should have stayed, and was deleted and created again, has lost its content. A deletion that only
 * comes later than usual is no loss.
 */
function lossesOf(name: string, usual: Entry, found: Entry): readonly Difference[] {
  return [...found.steps].flatMap(([step, { deletions }]) => {
    const isMeant =
      deletions <= (usual.steps.get(step)?.deletions ?? 0) ||
      deletionsUntil(found, step) <= deletionsUntil(usual, step) ||
      countAfter(usual, step) === 0;
    const text = `${name} was deleted in step ${step}, and created again; it stays if nothing goes wrong`;
    return isMeant ? [] : [{ subject: `${name} deleted`, text, isLasting: true }];
  });
}

function deletionsUntil({ steps }: Entry, last: number): number {
  return [...steps].reduce((sum, [step, { deletions }]) => (step <= last ? sum + deletions : sum), 0);
}

/** Whether the objects are as they were before the program started. Then they say nothing about it. */
function isUntouched({ steps }: Entry): boolean {
  return [...steps.keys()].every((step) => step < 0);
}

function countAfter({ steps }: Entry, step: number): number {
  const last = Math.max(...[...steps.keys()].filter((each) => each <= step));
  return steps.get(last)?.count ?? 0;
}

function countText(name: string, usual: number, found: number): string {
  if (found === 0 && usual === 1) return `${name} is missing; it exists if nothing goes wrong`;
  if (found === 1 && usual === 0) return `${name} exists; it does not if nothing goes wrong`;
  return `there are ${found} ${name}; there are ${usual} if nothing goes wrong`;
}

function shortened(text: string): string {
  return text.length <= 60 ? text : `${text.slice(0, 57)}...`;
}

function within(value: number, min: number, max: number): boolean {
  return value >= min && value <= max;
}

/** `isVersion` finds texts that can be a resourceVersion of the run. Some programs write them into labels. */
function entryOf(states: readonly ObjectState[], steps: Entry['steps'], isVersion: (text: string) => boolean): Entry {
  const values = new Map<string, string[]>();
  for (const state of states) {
    for (const [path, value] of fieldsOf(state))
      values.set(path, [...(values.get(path) ?? []), isVersion(value) ? '*' : value]);
  }
  const fields = new Map([...values].map(([path, each]) => [path, each.toSorted().join(' ')]));
  return { count: states.length, fields, steps };
}

/** Returns the fields that are compared, with their paths. */
function fieldsOf({ object, isDeleting }: ObjectState): readonly (readonly [string, string])[] {
  const { finalizers, labels = {}, ownerReferences } = metadataOf(object);
  const left = new Set(chosen[String(object['kind'])]);
  const fields: (readonly [string, string])[] = [];
  const walk = (value: Json, path: string): void => {
    if (typeof value !== 'object' || value === null) {
      const text = sortedJson(value).replaceAll(random, '*');
      fields.push([path, path.startsWith('status') ? text.replaceAll(address, '*') : text]);
      return;
    }
    for (const [name, inner] of Object.entries(value) as [string, Json][]) {
      if (chosenAnywhere.has(name) || (path === 'spec' && left.has(name))) continue;
      walk(inner, Array.isArray(value) ? `${path}[${name}]` : path === '' ? name : `${path}.${name}`);
    }
  };
  const metadata = { finalizers: sorted(finalizers), labels, ownerReferences: sorted(ownerReferences) };
  walk({ ...metadata, ...contentOf(object), status: comparedStatus(object) }, '');
  return [...fields, [deletion, String(isDeleting)]];
}

/** Returns the items of a list whose order means nothing. */
function sorted(list: Json | undefined): Json {
  const key = (item: Json): string => sortedJson(item).replaceAll(random, '*');
  return Array.isArray(list) ? list.toSorted((left, right) => (key(left) < key(right) ? -1 : 1)) : [];
}

/** Returns the status with its conditions by type, without their messages, which often tell the way to the state. */
function comparedStatus({ kind, status = {} }: JsonObject): Json {
  if (!isJsonObject(status)) return status;
  // The rest tells where and how often the kubelet has started the containers.
  const own = kind === 'Pod' ? { phase: status['phase'] ?? null } : status;
  const { conditions } = status;
  if (!Array.isArray(conditions) || !conditions.every(isJsonObject)) return own;
  const byType = conditions.map(({ type, message: _message, ...condition }) => [String(type), condition]);
  return { ...own, conditions: Object.fromEntries(byType) };
}

/** Returns the name of an object with `*` in place of its random parts. */
function steadyName({ name, object }: ObjectState, prefixes: readonly string[]): string {
  const { generateName, name: own } = metadataOf(object);
  const steady = name.replaceAll(random, '*');
  if (typeof generateName === 'string' && generateName !== '') return steady.replace(String(own), `${generateName}*`);
  const prefix = prefixes.find((each) => steady.startsWith(each));
  return prefix === undefined ? steady : `${prefix}*`;
}

/**
 * Returns the beginnings that names of the one run share with names of the other, at least up to the last dash. Names
 * that exist in both runs are not given.
 */
function commonBeginnings(left: readonly string[], right: readonly string[]): readonly string[] {
  const beginnings = left.flatMap((name) => {
    const beginning = name.slice(0, name.lastIndexOf('-') + 1);
    return beginning !== '' && right.some((other) => other.startsWith(beginning)) ? [beginning] : [];
  });
  return [...new Set(beginnings)];
}
