/**
 * Converts objects between versions. Few built-in resources are served in other versions than the stored one. Fields
 * that a version does not have are hidden in that version. An update through such a version keeps these fields if
 * Kubernetes keeps them. Models kubernetes pkg/apis/events/v1/conversion.go.
 */

import { apiVersionOf } from '../../../../kubernetes/api/group-version.ts';
import { fieldOf, type JsonObject, type Mutable } from '../../../../kubernetes/api/json/json.ts';
import type { AnyObject } from '../../../../kubernetes/api/object-meta.ts';
import { treeOf } from '../../../../kubernetes/api/object-tree.ts';
import type { CacheEntry } from '../cache/cache-entry.ts';
import type { ServedResource } from '../storage/stored-resource.ts';
import { autoscalerToV1, autoscalerToV2 } from './autoscaler-versions.ts';
import { type Conversion, claimConversion, claimTemplateConversion, sliceConversion } from './device-versions.ts';

/** The names of Event fields in core/v1 and in events.k8s.io/v1. */
const eventNames: readonly (readonly [string, string])[] = [
  ['involvedObject', 'regarding'],
  ['message', 'note'],
  ['reportingComponent', 'reportingController'],
  ['source', 'deprecatedSource'],
  ['firstTimestamp', 'deprecatedFirstTimestamp'],
  ['lastTimestamp', 'deprecatedLastTimestamp'],
  ['count', 'deprecatedCount'],
];

const conversions: ReadonlyMap<string, Conversion> = new Map([
  [
    'events.k8s.io/v1/events',
    {
      toServed: (tree) => rename(tree, eventNames, 0),
      toStored: (tree) => rename(tree, eventNames, 1),
    },
  ],
  ['autoscaling/v1/horizontalpodautoscalers', { toServed: autoscalerToV1, toStored: autoscalerToV2 }],
  ['resource.k8s.io/v1beta1/resourceclaims', claimConversion],
  ['resource.k8s.io/v1beta1/resourceclaimtemplates', claimTemplateConversion],
  ['resource.k8s.io/v1beta1/resourceslices', sliceConversion],
]);

/** Converts a stored object to the served version. Changes the object. */
export function toServed(served: ServedResource, object: AnyObject): AnyObject {
  return served.custom === null ? convert(served, object, 'toServed', served.info) : served.custom.served(object);
}

/** Converts an object from the served version to the stored one. Changes the object. */
function toStored(served: ServedResource, object: AnyObject): AnyObject {
  return served.custom === null
    ? convert(served, object, 'toStored', served.stored.info)
    : served.custom.stored(object);
}

/**
 * Converts an object from the served version to the version in which it is validated. Built-in kinds are validated in
 * the stored version, custom kinds in the served one.
 */
export function toValidatedVersion(served: ServedResource, object: AnyObject): AnyObject {
  return served.custom === null ? toStored(served, object) : object;
}

/** Converts an object from the version in which it was validated to the stored version. */
export function fromValidatedVersion(served: ServedResource, object: AnyObject): AnyObject {
  return served.custom === null ? object : toStored(served, object);
}

/** Returns a stored object in the version in which it is validated. The caller must not change the object. */
export function inValidatedVersion(served: ServedResource, entry: CacheEntry): AnyObject {
  const { object } = entry;
  if (served.custom === null || object.apiVersion === apiVersionOf(served.info)) return object;
  return toServed(served, entry.decode());
}

/** Converts an object of any version to the version of `to`. Keeps all fields, so that they can be compared. */
export function relabelled(from: ServedResource, object: AnyObject, to: ServedResource): AnyObject {
  if (from.stored.custom === null) return toServed(to, toStored(from, object));
  from.stored.custom.convert(object, to.info);
  return object;
}

function convert(
  served: ServedResource,
  object: AnyObject,
  direction: keyof Conversion,
  target: { readonly group: string; readonly version: string; readonly kind: string },
): AnyObject {
  if (!served.isConverted) return object;
  const { group, version, resource } = served.info;
  const tree = treeOf(object);
  conversions.get(`${group}/${version}/${resource}`)?.[direction](tree);
  const own = object as Mutable<AnyObject>;
  own.kind = target.kind;
  own.apiVersion = apiVersionOf(target);
  return own;
}

function rename(tree: JsonObject, names: readonly (readonly [string, string])[], from: 0 | 1): void {
  for (const pair of names) {
    const value = fieldOf(tree, pair[from]);
    if (value === undefined) continue;
    delete tree[pair[from]];
    tree[pair[1 - from] as string] = value;
  }
}
