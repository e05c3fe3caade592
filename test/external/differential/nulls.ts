/** Recognizes differences that come from the nulls which Go writes for some unset fields of built-in kinds. */

import { builtInSchemas, type FieldSchema, type FieldType } from '../../../src/kubernetes/kinds/decoding/schema.ts';
import { builtInRegistry } from '../../../src/kubernetes/kinds/registry.ts';
import type { Difference } from './compare.ts';
import { allPaths, type Exchange, isBranch, type Request, type Tree, type TreePath, valueAt } from './request.ts';
import { isCustom, isPatch, lastState, sentTree } from './symptoms.ts';

/** Our objects in which an empty list stood for a null of the real server. */
const withEmptyList = new WeakSet<object>();

/** Returns the field that `names` lead to in the kind of a request. Items of lists have no names. */
function fieldAt({ path }: Request, names: readonly string[]): FieldSchema | undefined {
  const [, group = '', version = '', resource = ''] =
    /^\/(?:api|apis\/([^/]+))\/(\w+)(?:\/watch)?(?:\/namespaces\/compared)?\/(\w+)/.exec(path) ?? [];
  const kind = builtInRegistry().resource({ group, version, resource });
  const structOf = (type: FieldType): string =>
    type.type === 'list' ? structOf(type.item) : type.type === 'struct' ? type.name : '';
  let struct = kind && builtInSchemas.kind(kind);
  let field: FieldSchema | undefined;
  for (const name of names) {
    field = struct?.byName.get(name);
    struct = field && builtInSchemas.struct(structOf(field.type));
  }
  return field;
}

/** Our table is that of 1.36, which omits these fields if they are empty. */
const nullIn134 = /\/resourceslices\b.* spec\.devices$/;

function isNullIfUnset(request: Request, names: readonly string[]): boolean {
  if (nullIn134.test(`${request.path} ${names.join('.')}`)) return true;
  const field = fieldAt(request, names);
  if (field === undefined) return false;
  if (field.isPointer || /^(list|map|bytes)$/.test(field.type.type)) return !field.omitsEmpty;
  return /^(time|microTime|json)$/.test(field.type.type);
}

/** Returns whether a field is absent or an empty list, in any item of the lists on its way. */
function isUnset(tree: Tree, [name, ...rest]: readonly string[]): boolean {
  if (name === undefined) return (tree ?? []).length === 0 && tree !== '';
  if (Array.isArray(tree) && tree.length > 0) return tree.some((item) => isUnset(item, [name, ...rest]));
  return isUnset(tree?.[name], rest);
}

function namesIn(path: TreePath): string[] {
  return path.map(String).filter((key) => !/^\d+$/.test(key));
}

/** Returns whether a difference is about the owner of a field that the real server has, or has had, as null. */
export function isOwnerOfNull({ request, place, responses }: Difference, earlier: readonly Exchange[]): boolean {
  const { real } = responses;
  const sent = sentTree(request);
  const state = lastState(request, earlier);
  if (place === 'isChanged') {
    if (real.isChanged === false && withEmptyList.has(state) && !withEmptyList.has(responses.ours.body)) return true;
    return allPaths(sent).some((path) => valueAt(sent, path)?.length === 0 && isNullIfUnset(request, namesIn(path)));
  }
  if (place.endsWith('.time') && isPatch(request, 'apply') && withEmptyList.has(state))
    return withEmptyList.has(responses.ours.body);
  const wasNull = (names: readonly string[]): boolean => isNullIfUnset(request, names) && isUnset(state, names);
  const conflict = [real, responses.ours].find(({ code }) => code === 409);
  if (conflict !== undefined) {
    const names = (field = ''): string[] =>
      field
        .replace(/\[[^\]]*\]/g, '')
        .split('.')
        .slice(1);
    return conflict.body.details?.causes?.some(({ field }: Tree) => wasNull(names(field))) === true;
  }
  if (!/\.managedFields\[.*\.f:\w+$/.test(place)) return false;
  const names = [...place.matchAll(/\.f:(\w+)/g)].map(([, name = '']) => name);
  const itemOf = (list: Tree, key: string): Tree =>
    list?.find?.((item: Tree) => Object.entries(JSON.parse(key)).every(([name, value]) => item[name] === value));
  const steps = [...place.matchAll(/\.f:(\w+)|\.k:(\{.*?\})(?=\.f:)/g)];
  const valueIn = (object: Tree): Tree =>
    steps.reduce((tree, [, name = '', key]) => (key === undefined ? tree?.[name] : itemOf(tree, key)), object);
  const trees = state === undefined ? [real.body] : [real.body, state];
  return isNullIfUnset(request, names) && trees.some((tree) => isUnset(valueIn(tree), []));
}

/** Returns whether a JSON patch needs a field that the real server has as null. */
export function needsNull({ request, responses }: Difference, earlier: readonly Exchange[]): boolean {
  const isNull = ({ op, from, path }: Tree): boolean => {
    const hasSource = /^(move|copy)$/.test(op);
    if (!hasSource && (op === 'add' || !String(responses.ours.body.message).startsWith('the server rejected')))
      return false;
    const names = namesIn((hasSource ? from : path).split('/').slice(1));
    return isNullIfUnset(request, names) && isUnset(lastState(request, earlier), names);
  };
  return isPatch(request, 'json') && request.body.some(isNull);
}

/** Returns whether the real server names or keeps a null that a JSON patch has moved or copied with its struct. */
export function isAboutMovedNull({ request, place, real, ours }: Difference, earlier: readonly Exchange[]): boolean {
  if (ours !== undefined || !isPatch(request, 'json')) return false;
  const kept = place.replace(/^\.metadata\.managedFields\[[^\]]*\]|f:/g, '').slice(1);
  const unknown = (place === 'warning' ? (/unknown field \\"(.*)\\"/.exec(real)?.[1] ?? '') : kept).replace(
    /\[\d+\]/g,
    '',
  );
  return request.body.some(({ from = '', path }: Tree) => {
    const [source = [], target = []] = [from, path].map((pointer) => namesIn(pointer.split('/').slice(1)));
    if (from === '' || !unknown.startsWith(`${target.join('.')}.`)) return false;
    const names = [...source, ...unknown.split('.').slice(target.length)];
    return isNullIfUnset(request, names) && isUnset(lastState(request, earlier), names);
  });
}

/** Removes the fields that are null in `real` from both trees, and from their managedFields. */
export function dropNulls(real: Tree, ours: Tree, whole: Tree = ours): void {
  if (!isBranch(real)) return;
  for (const tree of [real, ours]) {
    for (const { fieldsV1 } of tree?.metadata?.managedFields ?? []) dropOwnedNulls(fieldsV1, real);
    if (tree?.metadata?.managedFields?.every(({ fieldsV1 }: Tree) => Object.keys(fieldsV1).length === 0) === true) {
      delete tree.metadata.managedFields;
    }
  }
  for (const [name, value] of Object.entries(real)) {
    if (value !== null || Array.isArray(real)) dropNulls(value, ours?.[name], whole);
    else {
      if (ours?.[name]?.length === 0) withEmptyList.add(whole);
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

/** Values with one owner as a whole, which Go writes with a null inside. */
const wholesWithNull =
  /(dataSource(Ref)?|defaultBackend\.(f:)?resource|spec\.(f:)?(parameters|rules)|status\.(f:)?conditions)/;

/** Returns whether an apply has changed such a value in Kubernetes, only because it has left out the null. */
export function isAboutAppliedNull({ request, place, real, responses }: Difference): boolean {
  const sent = sentTree(request);
  const hasNull = (path: TreePath): boolean => {
    const value = valueAt(sent, path);
    const isReference = /^(dataSource(Ref)?|resource|parameters)$/.test(String(path.at(-1)));
    if (isReference) return isBranch(value) && value.apiGroup === undefined;
    if (/^status\.(at|de)tachError$/.test(path.join('.'))) return /^(\{\}|null)$/.test(JSON.stringify(value));
    return request.path.includes('/jobs/') && path.join('.') === 'status.conditions';
  };
  if (!isPatch(request, 'apply') || isCustom(request.path)) return false;
  // The null of its time keeps an error that has lost its other fields.
  if (/^\.status\.(at|de)tachError$/.test(place)) return JSON.stringify(real) === '{}';
  if (!allPaths(sent).some(hasNull)) return false;
  if (responses.real.code === 409) return wholesWithNull.test(String(responses.real.body.message));
  if (place === 'isChanged') return real === true;
  if (/\.f:(at|de)tachError$/.test(place)) return real === true;
  return (
    place.includes('.managedFields') && (place.endsWith('.time') || (real === undefined && wholesWithNull.test(place)))
  );
}
