/** Generates changes of an object, and writes them as patches. */
import type { Random } from '../../../../src/base/random.ts';
import { allPaths, type Edit, edited, isBranch, type Tree, type TreePath, valueAt } from '../request.ts';
import { schemaAt } from './schemas.ts';
import { generateKey, generateValue, settableFields, wrongType } from './values.ts';

/** Returns one change of `object` at or below `below`: a field more or less, or another value. */
export function generateEdit(random: Random, object: Tree, schema: Tree, below: TreePath = []): Edit {
  const paths = [below, ...allPaths(valueAt(object, below), below)].filter(
    ([first]) => first !== 'apiVersion' && first !== 'kind' && (first !== 'status' || below.length > 0),
  );
  const isAddition = random.chance(0.45);
  const path = random.pick(
    isAddition ? paths.filter((one, index) => index === 0 || isBranch(valueAt(object, one))) : paths,
  );
  const [value, type] = [valueAt(object, path), schemaAt(schema, path) ?? {}];
  const name = String(path.findLast((key) => typeof key === 'string'));
  if (isAddition || path.length === 0) {
    if (Array.isArray(value)) {
      const isCopy = value.length > 0 && random.chance(0.4);
      const item = isCopy ? random.pick(value) : generateValue(random, type.items, name);
      return { path: [...path, value.length], value: item };
    }
    const fields = settableFields(type).filter(
      (field) => path.length > 0 || !/^(kind|apiVersion|metadata)$/.test(field),
    );
    if (random.chance(0.02) || (fields.length === 0 && type.additionalProperties === undefined)) {
      return { path: [...path, 'unknown'], value: 'a' };
    }
    const key = fields.length > 0 ? random.pick(fields) : generateKey(random, type);
    return { path: [...path, key], value: generateValue(random, schemaAt(type, [key]), key) };
  }
  if (random.chance(0.25)) return { path };
  return { path, value: random.chance(0.04) ? wrongType(random) : generateValue(random, type, name) };
}

export function jsonPatch(random: Random, object: Tree, edits: readonly Edit[]): Tree {
  const pointer = (path: TreePath): string =>
    path.map((key) => `/${String(key).replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
  return edits.map(({ path, value }) => {
    if (random.chance(0.1)) {
      const from = pointer(random.pick(allPaths(object)));
      return { op: random.pick(['test', 'copy', 'move', 'other']), path: pointer(path), from, value };
    }
    if (value === undefined) return { op: 'remove', path: pointer(path) };
    return { op: valueAt(object, path) === undefined ? 'add' : 'replace', path: pointer(path), value };
  });
}

/** Lists are replaced as a whole. */
export function mergePatch(object: Tree, edits: readonly Edit[]): Tree {
  const result = edited(object, edits);
  const fields = edits.map(({ path }) => {
    const list = path.findIndex((key) => typeof key === 'number');
    return list === -1 ? path : path.slice(0, list);
  });
  return edited(
    {},
    fields.map((path) => ({ path, value: valueAt(result, path) ?? null })),
  );
}

/** Items of lists are named by their merge keys. Some patches also have a directive. */
export function strategicPatch(random: Random, object: Tree, schema: Tree, { path, value }: Edit): Tree {
  const result = edited(object, [{ path, value }]);
  const part = (depth: number): Tree => {
    const [here, key] = [path.slice(0, depth), path[depth]];
    if (key === undefined) return value ?? null;
    if (typeof key === 'string') return withDirective(random, { [key]: part(depth + 1) }, valueAt(result, here));
    const mergeKey = schemaAt(schema, here)?.['x-kubernetes-patch-merge-key'];
    const identity = valueAt(object, [...here, key, mergeKey]);
    if (identity === undefined) return valueAt(result, here);
    return [{ [mergeKey]: identity, ...(part(depth + 1) ?? { $patch: 'delete' }) }];
  };
  return part(0);
}

function withDirective(random: Random, patch: Tree, result: Tree): Tree {
  if (!random.chance(0.04)) return patch;
  const [name = ''] = Object.keys(patch);
  const items = Array.isArray(result?.[name]) ? result[name] : [];
  return random.pick([
    { ...patch, $patch: random.pick(['replace', 'delete', 'merge', 'other']) },
    { ...patch, $retainKeys: [name] },
    { ...patch, [`$setElementOrder/${name}`]: items.toReversed() },
    { [`$deleteFromPrimitiveList/${name}`]: items.slice(0, 1).filter((item) => !isBranch(item)) },
  ]);
}
