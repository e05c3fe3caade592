/** Recognizes the requests and responses that the listed differences refer to. */

import { formatQuantity, parseQuantity } from '../../../src/kubernetes/api/quantity.ts';
import type { Difference } from './compare.ts';
import {
  allPaths,
  type Exchange,
  edited,
  isBranch,
  patchTypes,
  type Request,
  type Response,
  type Tree,
  type TreePath,
  valueAt,
} from './request.ts';

export function isCustom(path: string): boolean {
  return /^\/apis\/[^/]*example\.com\//.test(path);
}

export function isPatch({ headers }: Request, type: keyof typeof patchTypes): boolean {
  return headers?.['Content-Type'] === patchTypes[type];
}

export function sentText(request: Request): string {
  return JSON.stringify(sentTree(request) ?? null);
}

/** Returns the fields that a request sends. Those of a JSON patch are at their places in the object. */
export function sentTree(request: Request): Tree {
  if (!isPatch(request, 'json')) return edited(request.body, request.edits);
  const keys = (pointer: string): TreePath =>
    pointer
      .split('/')
      .slice(1)
      .map((key) => (/^\d+$/.test(key) ? Number(key) : key));
  return edited(
    {},
    request.body.map(({ path, value }: Tree) => ({ path: keys(path), value })),
  );
}

/** Returns whether an error forbids a field for which a request sends an empty list or map, or a struct of them. */
export function forbidsEmpty({ request, place, real }: Difference, earlier: readonly Exchange[]): boolean {
  const name = /^(?:\S*\.)?(\w+): Forbidden/.exec(real)?.[1];
  return place === 'cause' && name !== undefined && sendsEmpty(request, name, earlier);
}

/** Returns whether a request sends such a value for a field of a built-in kind. */
export function sendsEmpty(request: Request, name: string, earlier: readonly Exchange[]): boolean {
  if (isCustom(request.path)) return false;
  const sent = sentTree(request);
  const isEmpty = (value: Tree): boolean => isBranch(value) && Object.values(value).every(isEmpty);
  // A patch that removes keys from an absent map makes an empty one.
  const isEmptied = (path: TreePath): boolean =>
    request.method === 'PATCH' &&
    valueAt(lastState(request, earlier), path) === undefined &&
    isBranch(valueAt(sent, path)) &&
    Object.values(valueAt(sent, path)).every((value) => value === null);
  return allPaths(sent).some((path) => path.at(-1) === name && (isEmpty(valueAt(sent, path)) || isEmptied(path)));
}

/** Returns the last state of the object of a request that an earlier response has shown. */
export function lastState({ path }: Request, earlier: readonly Exchange[]): Tree {
  const isOfObject = ({ request, ours: { body } }: Exchange): boolean =>
    request.query?.dryRun !== 'All' &&
    body?.metadata?.uid !== undefined &&
    !/^(PartialObjectMetadata|TokenRequest)$/.test(body.kind) &&
    `${path}/`.includes(`/${body.metadata.name}/`);
  return earlier.findLast(isOfObject)?.ours.body;
}

/** Returns whether a request has applied a part of a custom resource's spec that the response does not show. */
export function isPrunedApply({ request, ours }: Exchange): boolean {
  const isOfSpec = isCustom(request.path) && !request.path.endsWith('/status');
  if (!isPatch(request, 'apply') || !isOfSpec || ours.code >= 300) return false;
  return allPaths(request.body.spec).some((path) => valueAt(ours.body.spec, path) === undefined);
}

export function isIdleScale({ request, ours }: Exchange, earlier: readonly Exchange[]): boolean {
  if (request.method === 'GET' || ours.body?.kind !== 'Scale') return false;
  return (lastState(request, earlier)?.spec?.replicas ?? 0) === (ours.body.spec.replicas ?? 0);
}

/** Sorts the lists that Kubernetes takes from a hash map. */
export function sortRandomLists({ body }: Response): void {
  for (const object of Array.isArray(body) ? body.map((event) => event.object) : [body]) sortFinalizers(object);
  if (body?.kind === 'SelfSubjectRulesReview') {
    for (const list of ['resourceRules', 'nonResourceRules'])
      body.status[list] = body.status[list].map((rule: Tree) => JSON.stringify(rule)).sort();
  }
  if (body?.details?.causes?.[0]?.reason !== 'FieldManagerConflict') return;
  body.details.causes.sort((left: Tree, right: Tree) =>
    (left.message + left.field).localeCompare(right.message + right.field),
  );
  body.message = body.message.split(/\n|conflicts: /).sort();
}

/** Only a deletion gives a namespace the finalizers of the garbage collector. */
function sortFinalizers(object: Tree): void {
  for (const item of object?.items ?? object?.rows ?? []) sortFinalizers(item.object ?? item);
  const { labels = {}, deletionTimestamp, finalizers } = object?.metadata ?? {};
  if (deletionTimestamp !== undefined && 'kubernetes.io/metadata.name' in labels) finalizers?.sort();
}

/** Returns whether a difference is about the owner of a list in whose items the request has an empty list or map. */
export function isAboutEmptyInItem(difference: Difference): boolean {
  return isAboutValueInItem(difference, (value) => /^(\[\]|\{\})$/.test(JSON.stringify(value)));
}

/** Returns the same for a quantity that is not in its canonical form. */
export function isAboutQuantityInItem(difference: Difference): boolean {
  return isAboutValueInItem(difference, (value) => {
    const quantity = typeof value === 'string' ? parseQuantity(value) : undefined;
    return quantity !== undefined && formatQuantity(quantity) !== value;
  });
}

function isAboutValueInItem({ request, place }: Difference, isWanted: (value: Tree) => boolean): boolean {
  const sent = sentTree(request);
  const isInItem = (inner: TreePath): boolean => inner.slice(0, -1).some((key) => typeof key === 'number');
  const isBelow = (inner: TreePath): boolean =>
    /\.time$|^isChanged$/.test(place) || inner.some((key) => place.endsWith(`f:${key}`));
  if (isCustom(request.path) || !/\.managedFields|^isChanged$/.test(place)) return false;
  return allPaths(sent).some((inner) => isInItem(inner) && isWanted(valueAt(sent, inner)) && isBelow(inner));
}
