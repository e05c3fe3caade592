/**
 * Finds the atomic lists and maps in an apply configuration, which server-side apply replaces instead of merging.
 * Models apiserver pkg/admission/plugin/policy/mutating/patch/smd.go findAtomics.
 */
import { isJsonObject, type Json } from '../json/json.ts';
import { fieldShape, isAtomic, resolveShape, type TypeShape } from './type-shape.ts';

/** Returns the paths of lists and maps that would be replaced as a whole: `.spec.template.spec.nodeSelector`. */
export function atomicPaths(shape: TypeShape, value: Json, path = ''): readonly string[] {
  const resolved = resolveShape(shape, value);
  if (resolved.type === 'scalar') return [];
  const own = isAtomic(resolved) ? [path] : [];
  if (resolved.type === 'list') {
    const items = Array.isArray(value) ? value : [];
    return [...own, ...items.flatMap((item, index) => atomicPaths(resolved.item, item, `${path}[${index}]`))];
  }
  const fields = isJsonObject(value) ? Object.entries(value) : [];
  return [
    ...own,
    ...fields.flatMap(([name, inner]) => atomicPaths(fieldShape(resolved, name), inner, `${path}.${name}`)),
  ];
}
