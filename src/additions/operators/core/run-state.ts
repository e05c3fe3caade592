/**
 * The lab runs a user's operator through one scenario many times, with and without faults, and compares the objects at
 * the end. This file normalizes the objects of one run for that comparison. It masks the random values that the cluster
 * has generated (uids, addresses, name suffixes), and leaves out the rollout history of workloads. An object or field
 * is "written" if the operator or the scenario has set it, and not a component of the cluster.
 */

import { type AnyObject, uidOf } from '../../../kubernetes/api/object-meta.ts';
import type { Pod } from '../../../kubernetes/kinds/pod/types.ts';
import type { ReplicaSet } from '../../../kubernetes/kinds/replicaset/strategy.ts';
import type { Service } from '../../../kubernetes/kinds/service/types.ts';
import { addTo } from '../../../lab/common/core/collections.ts';
import { type NameMask, stableName } from '../../../lab/controllers/core/random-names.ts';
import { hashLabels, writtenFields } from './cluster-values.ts';
import { fieldsOf } from './compared-fields.ts';
import { type Changes, isRelevant, type ObjectChange, objectsAfter } from './object-history.ts';

/** The objects whose names are equal except for their random parts: `secret/shop`, or `pod/web-*`. */
export interface ObjectGroup {
  readonly changes: Changes;
  /** The number of those that exist. */
  readonly count: number;
  /** Their sorted values, by the path of the field. */
  readonly fields: ReadonlyMap<string, readonly string[]>;
  /** The number of field values that are not compared, such as those that the cluster has chosen. */
  readonly skippedCount: number;
}

const uid = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/;
const address = /\d{1,3}(?:\.\d{1,3}){3}/;
const word = new RegExp(`${uid.source}|${address.source}|[a-z0-9]{5,}`, 'g');
/** The scheduler chooses at random among equal nodes. */
const nodeName = /(?<=^")node-\d+(?="$)/g;

export class RunState {
  readonly changes: Changes;
  /** The names of the groups to compare: those with a relevant change after the scenario has begun with step 0. */
  readonly names: readonly string[];
  readonly #groups: ReadonlyMap<string, Changes>;
  /** The random words that the cluster has generated, and the mask that replaces each. */
  readonly #masks = new Map<string, string>();
  /**
   * The values that the cluster has chosen, by the name of their field. They still count as its choice if the operator
   * copies them.
   */
  readonly #clusterValues = new Map<string, Set<unknown>>();
  readonly #fields = new Map<ObjectChange, ReadonlyMap<string, string>>();
  readonly #objectGroups = new Map<string, ObjectGroup>();

  constructor(changes: Changes, maskName: NameMask = (name) => name) {
    this.changes = changes;
    // A reference to a deleted object differs from one to its successor.
    for (const change of changes) {
      for (const identity of identitiesOf(change)) this.#masks.set(identity, change.isGone ? '<deleted>' : '*');
      for (const [name, value] of change.clusterValues) {
        this.#clusterValues.set(name, (this.#clusterValues.get(name) ?? new Set()).add(value));
        if (hashLabels.includes(name)) this.#masks.set(String(value).replace(/.*-/, ''), '*');
      }
    }
    this.#groups = Map.groupBy(changes, ({ name, object: { metadata } }) =>
      maskName(
        this.#masked(name.replace(`/${metadata.name}`, `/${stableName(metadata)}`)).replaceAll('<deleted>', '*'),
      ),
    );
    const isTouched = (change: ObjectChange): boolean => change.step >= 0 && isRelevant(change);
    this.names = [...this.#groups].flatMap(([name, some]) => (some.some(isTouched) ? [name] : []));
  }

  get(name: string): ObjectGroup {
    const known = this.#objectGroups.get(name);
    if (known !== undefined) return known;
    const changes = this.#groups.get(name) ?? [];
    const objects = objectsAfter(changes).filter((change) => !isFormerRevision(change));
    const fields = new Map<string, string[]>();
    let skippedCount = 0;
    for (const { object } of objects)
      for (const [path, value] of this.#fieldsOf(object, () => (skippedCount += 1))) addTo(fields, path, value);
    for (const values of fields.values()) values.sort();
    const group = { changes, count: objects.length, fields, skippedCount };
    this.#objectGroups.set(name, group);
    return group;
  }

  /** Returns, for each object with this name, the values that a field has had, and the step in which each appeared. */
  valuesOf(name: string, path: string): readonly ReadonlyMap<string, number>[] {
    return Array.from(Map.groupBy(this.get(name).changes, ({ object }) => uidOf(object)).values(), (changes) => {
      const values = new Map<string, number>();
      for (const change of changes) {
        const fields = this.#fields.get(change) ?? new Map(this.#fieldsOf(change.object));
        this.#fields.set(change, fields);
        const value = fields.get(path);
        if (value !== undefined && !values.has(value)) values.set(value, change.step);
      }
      return values;
    });
  }

  /** Returns the name of the object that once had this value as its resourceVersion, if there is one. */
  versionOwner(value: string): string | undefined {
    return this.changes.find(({ revision }) => `"${revision}"` === value)?.name;
  }

  #fieldsOf(object: AnyObject, onSkipped?: () => void): readonly (readonly [string, string])[] {
    const withoutNode = (text: string): string =>
      this.#clusterValues.has('nodeName') ? text.replaceAll(nodeName, 'node-*') : text;
    const isOfCluster = (name: string, value: unknown): boolean =>
      this.#clusterValues.get(name)?.has(value) === true || withoutNode(JSON.stringify(value)) === '"node-*"';
    return Array.from(fieldsOf(object, isOfCluster, onSkipped), ([path, value]) => [
      this.#masked(path),
      withoutNode(this.#masked(value)),
    ]);
  }

  #masked(text: string): string {
    return text.replaceAll(word, (found) => this.#masks.get(found) ?? found);
  }
}

/** Returns the uid of an object, the addresses that the cluster gave it, and the random end of its name. */
function identitiesOf({ resource, object }: ObjectChange): readonly string[] {
  const { name = '' } = object.metadata;
  const own = [uidOf(object), ...(stableName(object.metadata) === name ? [] : [name.slice(-5)])];
  if (resource !== 'pods' && resource !== 'services') return own;
  const isWritten = writtenFields(object);
  if (resource === 'pods') return isWritten('podIP') ? own : [...own, (object as Pod).status?.podIP ?? ''];
  const { spec, status } = object as Partial<Service>;
  const ingress = isWritten('ingress') ? [] : (status?.loadBalancer?.ingress ?? []);
  const clusterIPs = isWritten('clusterIP') || isWritten('clusterIPs') ? [] : (spec?.clusterIPs ?? []);
  return [...own, ...clusterIPs, ...ingress.flatMap(({ ip }) => ip ?? [])];
}

/** Whether an object records a template for rollouts: a ControllerRevision, or a ReplicaSet with a hash. */
export function isRevision({ resource, object: { metadata } }: ObjectChange): boolean {
  if (resource !== 'replicasets') return resource === 'controllerrevisions';
  return hashLabels.some((label) => metadata.labels?.[label] !== undefined);
}

/** Whether an object is part of the history that the cluster keeps of a workload. */
export function isFormerRevision(change: ObjectChange): boolean {
  const { resource, object, isWritten } = change;
  return !isWritten && isRevision(change) && (resource !== 'replicasets' || (object as ReplicaSet).spec.replicas === 0);
}
