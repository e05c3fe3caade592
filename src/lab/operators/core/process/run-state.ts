/** The objects of a run at one moment, without what the cluster has drawn or keeps as history. */

import { type AnyObject, uidOf } from '../../../../kubernetes/api/object-meta.ts';
import type { Pod } from '../../../../kubernetes/kinds/pod/types.ts';
import type { ReplicaSet } from '../../../../kubernetes/kinds/replicaset/strategy.ts';
import type { Service } from '../../../../kubernetes/kinds/service/types.ts';
import { addTo, groupBy } from '../../../common/core/collections.ts';
import { fieldsOf } from './compared-fields.ts';
import { type Changes, isRelevant, type ObjectChange, objectsAfter } from './object-history.ts';
import { type NameMask, steadyName } from './random-names.ts';

/** The objects with one name, but for its random parts: `secret/shop`, or `pod/web-*`. */
export interface Namesakes {
  readonly changes: Changes;
  /** The number of those that exist. */
  readonly count: number;
  /** Their sorted values, by the path of the field. */
  readonly fields: ReadonlyMap<string, readonly string[]>;
}

const uid = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/;
const address = /\d{1,3}(?:\.\d{1,3}){3}/;
const word = new RegExp(`${uid.source}|${address.source}|[a-z0-9]{5,}`, 'g');
/** The scheduler chooses at random among equal nodes. */
const nodeName = /(?<=^")node-\d+(?="$)/g;
const hashLabels = ['pod-template-hash', 'controller-revision-hash', 'controller.kubernetes.io/hash'];

export class RunState {
  readonly changes: Changes;
  /** The names of the objects that can say something about the operator. */
  readonly names: readonly string[];
  readonly #groups: ReadonlyMap<string, Changes>;
  /** The words that the cluster has drawn, and what replaces them. */
  readonly #drawn = new Map<string, string>();
  readonly #namesakes = new Map<string, Namesakes>();

  constructor(changes: Changes, maskName: NameMask = (name) => name) {
    this.changes = changes;
    // A reference to a deleted object differs from one to its successor.
    for (const change of changes) {
      for (const identity of identitiesOf(change)) this.#drawn.set(identity, change.isGone ? '<deleted>' : '*');
      for (const hash of hashesOf(change.object)) this.#drawn.set(hash, '*');
    }
    this.#groups = groupBy(changes, ({ name, object: { metadata } }) =>
      maskName(
        this.#masked(name.replace(`/${metadata.name}`, `/${steadyName(metadata)}`)).replaceAll('<deleted>', '*'),
      ),
    );
    const isTouched = (change: ObjectChange): boolean => change.step >= 0 && isRelevant(change);
    this.names = [...this.#groups].flatMap(([name, some]) => (some.some(isTouched) ? [name] : []));
  }

  get(name: string): Namesakes {
    const known = this.#namesakes.get(name);
    if (known !== undefined) return known;
    const changes = this.#groups.get(name) ?? [];
    const objects = objectsAfter(changes).filter((change) => !isFormerRevision(change));
    const fields = new Map<string, string[]>();
    for (const { object } of objects)
      for (const [path, value] of fieldsOf(object))
        addTo(fields, this.#masked(path), this.#masked(value).replaceAll(nodeName, 'node-*'));
    for (const values of fields.values()) values.sort();
    const namesakes = { changes, count: objects.length, fields };
    this.#namesakes.set(name, namesakes);
    return namesakes;
  }

  /** Returns the name of the object that once had this value as its resourceVersion, if there is one. */
  versionOwner(value: string): string | undefined {
    return this.changes.find(({ revision }) => `"${revision}"` === value)?.name;
  }

  #masked(text: string): string {
    return text.replaceAll(word, (found) => this.#drawn.get(found) ?? found);
  }
}

/** Returns the uid of an object, its addresses, and the random end of its name. */
function identitiesOf({ resource, object }: ObjectChange): readonly string[] {
  const { name = '' } = object.metadata;
  const own = [uidOf(object), ...(steadyName(object.metadata) === name ? [] : [name.slice(-5)])];
  if (resource === 'pods') return [...own, (object as Pod).status?.podIP ?? ''];
  if (resource !== 'services') return own;
  const { spec, status } = object as Partial<Service>;
  return [...own, ...(spec?.clusterIPs ?? []), ...(status?.loadBalancer?.ingress ?? []).flatMap(({ ip }) => ip ?? [])];
}

function hashesOf({ metadata: { labels = {} } }: AnyObject): readonly string[] {
  return hashLabels.flatMap((label) => labels[label]?.split('-').at(-1) ?? []);
}

function isFormerRevision({ resource, object }: ObjectChange): boolean {
  if (resource !== 'replicasets') return resource === 'controllerrevisions';
  return hashesOf(object).length > 0 && (object as ReplicaSet).spec.replicas === 0;
}
