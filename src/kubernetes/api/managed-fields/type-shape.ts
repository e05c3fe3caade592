/**
 * A *shape* is the part of a schema that server-side apply needs for field ownership: which values are atomic, and
 * which keys identify list items.
 *
 * Shapes of built-in kinds are made from tables (src/kubernetes/kinds/decoding/type-shape.ts). Those of custom kinds
 * are made from x-kubernetes-list-type, x-kubernetes-list-map-keys, x-kubernetes-map-type and
 * x-kubernetes-preserve-unknown-fields. The shape of a field is created when it is needed, because a type can contain
 * itself. The shapes of a whole object and of its `metadata` are maps.
 * Models structured-merge-diff schema/elements.go.
 */
import type { Json } from '../json/json.ts';

export type ScalarKind = 'string' | 'boolean' | 'numeric' | 'any' | 'json';

interface ScalarShape {
  readonly type: 'scalar';
  /** `any` for values that can be a number or a string, such as quantities and ports. `json` for all values. */
  readonly kind: ScalarKind;
}

export interface ListShape {
  readonly type: 'list';
  /**
   * `atomic`: the whole list is one field. `set`: items are identified by their values. `map`: items are identified by
   * their keys.
   */
  readonly merge: 'atomic' | 'set' | 'map';
  /** For `map`: the keys in alphabetical order, with their defaults. */
  readonly keys: readonly ListKey[];
  readonly item: TypeShape;
}

interface ListKey {
  readonly name: string;
  readonly default: Json | undefined;
}

/** A struct, a map, or both: named fields and additional ones. */
export interface MapShape {
  readonly type: 'map';
  /** True if the whole map is one field. */
  readonly isAtomic: boolean;
  /** Returns the shape of a named field. Returns undefined for other fields. */
  field(name: string): TypeShape | undefined;
  /** The shape of additional fields. Undefined if they are not allowed. */
  readonly others: TypeShape | undefined;
  /** True if Go writes a field of this struct even if it is unset. So Kubernetes never sees the struct as empty. */
  readonly isNeverEmpty?: boolean;
}

/** For values without a schema. Their maps have fields, and their lists are atomic. */
export interface DeducedShape {
  readonly type: 'deduced';
}

export type TypeShape = ScalarShape | ListShape | MapShape | DeducedShape;

export const deducedShape: DeducedShape = { type: 'deduced' };

const deducedMap: MapShape = { type: 'map', isAtomic: false, field: () => undefined, others: deducedShape };
const deducedList: ListShape = { type: 'list', merge: 'atomic', keys: [], item: deducedShape };
const deducedScalar: ScalarShape = { type: 'scalar', kind: 'any' };

/** Returns the shape for `value`. If `shape` is deduced, the result depends on the value. */
export function resolveShape(shape: TypeShape, value: Json): Exclude<TypeShape, DeducedShape> {
  if (shape.type !== 'deduced') return shape;
  if (Array.isArray(value)) return deducedList;
  return typeof value === 'object' && value !== null ? deducedMap : deducedScalar;
}

/** Returns the shape of a field of a map. */
export function fieldShape(shape: MapShape, name: string): TypeShape {
  return shape.field(name) ?? shape.others ?? deducedShape;
}

/** Returns whether values of the shape have one owner as a whole. */
export function isAtomic(shape: Exclude<TypeShape, DeducedShape>): boolean {
  switch (shape.type) {
    case 'scalar':
      return true;
    case 'list':
      return shape.merge === 'atomic';
    case 'map':
      return shape.isAtomic;
  }
}
