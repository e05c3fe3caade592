/** Recognizes the requests and responses that listed.ts refers to. */

import type { Difference } from './compare.ts';
import type { Exchange, TreePath } from './request.ts';
import { allPaths, edited, isBranch, patchTypes, type Request, type Response, type Tree, valueAt } from './request.ts';

export function isCustom(path: string): boolean {
  return /^\/apis\/[^/]*example\.com\//.test(path);
}

/** The names of the fields that the real server has shown as null. */
const nullNames = new Set<string>();

/** Returns whether the real server has an owner for a null that its answer does not show. */
export function isOwnerOfNull(difference: Difference, earlier: readonly Exchange[]): boolean {
  const { request, place, ours, responses } = difference;
  const { real } = responses;
  const state = lastState(request, earlier);
  const nameIn = (field: string): string => field.replace(/.*[.:]/, '');
  const isNullTime = (field: string): boolean => /time$/i.test(field) && nullNames.has(nameIn(field));
  const wasNull = (field: string): boolean =>
    nullNames.has(nameIn(field)) && JSON.stringify(state?.spec ?? state)?.includes(`"${nameIn(field)}"`) === false;
  if (place === 'isChanged') return [...nullNames].some((name) => sentText(request).includes(`"${name}":[]`));
  if (real.code === 409) {
    const isAboutNull = ({ field = '' }: Tree): boolean =>
      isNullTime(field) ||
      (/^\.(spec\.|\w+$)/.test(field) && wasNull(field)) ||
      (/^[.\w]+$/.test(field) &&
        nullNames.has(nameIn(field)) &&
        valueAt(state, field.split('.').slice(1)) === undefined);
    return real.body.details?.causes?.some(isAboutNull) === true;
  }
  const name = /\.managedFields\[.*\.f:(\w+)$/.exec(place)?.[1] ?? '';
  // A list that replaces a null is not new there, so only its items get an owner.
  if (ours === true && wasNull(name) && Array.isArray((responses.ours.body.spec ?? responses.ours.body)[name]))
    return true;
  return (
    ours === undefined && nullNames.has(name) && (isNullTime(name) || /^(PartialObject|Table)/.test(real.body.kind))
  );
}

/** Returns whether a JSON patch moves or copies a field that the real server has as null. */
export function movesNull(request: Request, earlier: readonly Exchange[]): boolean {
  const isNull = ({ op, from }: Tree): boolean => {
    const path = String(from).split('/').slice(1);
    const isAbsent = valueAt(lastState(request, earlier), path) === undefined;
    return /^(move|copy)$/.test(op) && nullNames.has(path.at(-1) ?? '') && isAbsent;
  };
  return isPatch(request, 'json') && !isCustom(request.path) && request.body.some(isNull);
}

/** Removes the fields that are null in `real` from both trees, and from their managedFields. */
export function dropNulls(real: Tree, ours: Tree): void {
  if (!isBranch(real)) return;
  for (const tree of [real, ours]) {
    for (const { fieldsV1 } of tree?.metadata?.managedFields ?? []) dropOwnedNulls(fieldsV1, real);
    if (tree?.metadata?.managedFields?.every(({ fieldsV1 }: Tree) => Object.keys(fieldsV1).length === 0) === true) {
      delete tree.metadata.managedFields;
    }
  }
  for (const [name, value] of Object.entries(real)) {
    if (value !== null || Array.isArray(real)) dropNulls(value, ours?.[name]);
    else {
      nullNames.add(name);
      delete real[name];
      if (ours?.[name] === null || ours?.[name]?.length === 0) delete ours[name];
    }
  }
}

function dropOwnedNulls(fields: Tree, value: Tree): void {
  if (!isBranch(fields) || !isBranch(value)) return;
  for (const name of Object.keys(fields)) {
    const key = name.startsWith('k:') ? Object.entries(JSON.parse(name.slice(2))) : undefined;
    const inner =
      key === undefined
        ? value[name.slice(2)]
        : value.find?.((item: Tree) => key.every(([field, wanted]) => item[field] === wanted));
    const hadFields = Object.keys(fields[name]).length > 0;
    dropOwnedNulls(fields[name], inner);
    const left = Object.keys(fields[name]);
    if (inner === null || (hadFields && left.length === 0)) delete fields[name];
    else if (left.join() === '.') fields[name] = {};
  }
}

export function isPatch({ headers }: Request, type: keyof typeof patchTypes): boolean {
  return headers?.['Content-Type'] === patchTypes[type];
}

/** Returns the body and the edits of a request as text. */
export function sentText({ body, edits }: Request): string {
  return JSON.stringify([body, edits?.map(({ path, value }) => ({ [String(path.at(-1))]: value }))]);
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

/** Values with one owner as a whole, which Go writes with a null inside. */
const wholesWithNull =
  /(dataSource(Ref)?|defaultBackend\.(f:)?resource|spec\.(f:)?(parameters|rules)|status\.(f:)?conditions)/;

/** Returns whether an apply has changed such a value in Kubernetes, only because it has left out the null. */
export function isAboutAppliedNull({ request, place, real, responses }: Difference): boolean {
  const sent = edited(request.body, request.edits);
  const hasNull = (path: TreePath): boolean => {
    const value = valueAt(sent, path);
    const isReference = /^(dataSource(Ref)?|resource|parameters)$/.test(String(path.at(-1)));
    if (isReference) return isBranch(value) && value.apiGroup === undefined;
    if (/^status\.(at|de)tachError$/.test(path.join('.'))) return JSON.stringify(value) === '{}';
    return request.path.includes('/jobs/') && path.join('.') === 'status.conditions';
  };
  if (!isPatch(request, 'apply') || isCustom(request.path) || !allPaths(sent).some(hasNull)) return false;
  if (responses.real.code === 409) return wholesWithNull.test(String(responses.real.body.message));
  if (place === 'isChanged') return real === true;
  if (/^\.status\.(at|de)tachError$/.test(place)) return JSON.stringify(real) === '{}';
  return (
    place.includes('.managedFields') && (place.endsWith('.time') || (real === undefined && wholesWithNull.test(place)))
  );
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
export function isAboutEmptyInItem({
  request: { path, body, edits },
  place,
}: Pick<Difference, 'request' | 'place'>): boolean {
  const sent = edited(body, edits);
  const isEmpty = (inner: TreePath): boolean => /^(\[\]|\{\})$/.test(JSON.stringify(valueAt(sent, inner)));
  const isInItem = (inner: TreePath): boolean => inner.slice(0, -1).some((key) => typeof key === 'number');
  const isBelow = (inner: TreePath): boolean =>
    /\.time$|^isChanged$/.test(place) || inner.some((key) => place.endsWith(`f:${key}`));
  if (isCustom(path) || !/\.managedFields|^isChanged$/.test(place)) return false;
  return allPaths(sent).some((inner) => isInItem(inner) && isEmpty(inner) && isBelow(inner));
}

/** Returns whether only the real server breaks a rule with an optional `oldSelf` that has formats or open fields. */
export function isAboutOptionalOld({ request, place, real }: Difference, earlier: readonly Exchange[]): boolean {
  if (place !== 'cause' || real === undefined || request.method === 'POST' || real.includes(' in body ')) return false;
  const definition = earlier.findLast(({ ours }) => ours.body?.kind === 'CustomResourceDefinition')?.ours.body;
  const field = real.split(': ')[0].replace(/\[[^\]]*\]/g, '');
  const isAffected = (schema: Tree, path: string): boolean => {
    if (!isBranch(schema) || !`${field}.`.startsWith(path)) return false;
    const compares = schema['x-kubernetes-validations']?.some(({ optionalOldSelf }: Tree) => optionalOldSelf === true);
    const needsSchema = /"format":"(date|date-time|duration|byte)"|"additionalProperties":true/.test(
      JSON.stringify(schema),
    );
    if (compares && needsSchema && /^(object|array)$/.test(schema.type)) return true;
    return (
      Object.entries(schema.properties ?? {}).some(([name, inner]) => isAffected(inner, `${path}${name}.`)) ||
      [schema.items, schema.additionalProperties].some((inner) => isAffected(inner, path))
    );
  };
  return definition?.spec.versions.some(({ schema }: Tree) => isAffected(schema.openAPIV3Schema, '')) === true;
}
