/**
 * Matches the parts of a value with those before an update, for ratcheting: errors in unchanged parts do not count.
 * Fields are matched by name, and items of a list of the type `map` by their keys. Other items have no old value.
 * Models apiserver pkg/cel/common/equality.go.
 */
import { equalJson, fieldOf, isJsonObject, type Json } from '../../api/json/json.ts';
import { itemKey } from './list-types.ts';
import { fieldSchema, type StructuralSchema } from './schema.ts';

export class Correlation {
  readonly old: Json;
  readonly #value: Json;
  readonly #schema: StructuralSchema;
  #children: Map<string | number, Correlation | undefined> | undefined;
  #oldItems: ReadonlyMap<string, Json> | undefined;
  #isUnchanged: boolean | undefined;

  constructor(value: Json, old: Json, schema: StructuralSchema) {
    this.#value = value;
    this.old = old;
    this.#schema = schema;
  }

  /** An object with a field that the schema does not define counts as changed. The order of a map's items does not. */
  get isUnchanged(): boolean {
    this.#isUnchanged ??= this.#compare();
    return this.#isUnchanged;
  }

  /** Returns the correlation of a field or an item; undefined if it has no old value. */
  child(step: string | number): Correlation | undefined {
    this.#children ??= new Map();
    if (!this.#children.has(step)) {
      this.#children.set(step, typeof step === 'string' ? this.#field(step) : this.#item(step));
    }
    return this.#children.get(step);
  }

  #field(name: string): Correlation | undefined {
    if (!isJsonObject(this.#value) || !isJsonObject(this.old)) return undefined;
    return correlate(fieldOf(this.#value, name), fieldOf(this.old, name), fieldSchema(this.#schema, name));
  }

  #item(index: number): Correlation | undefined {
    const schema = this.#schema;
    if (schema.listType !== 'map' || !Array.isArray(this.#value) || !Array.isArray(this.old)) return undefined;
    this.#oldItems ??= new Map(this.old.toReversed().map((old) => [itemKey(schema, old), old]));
    const item = this.#value[index] ?? null;
    return correlate(item, this.#oldItems.get(itemKey(schema, item)), schema.items);
  }

  #compare(): boolean {
    const value = this.#value;
    const old = this.old;
    const isSame = (step: string | number): boolean => this.child(step)?.isUnchanged === true;
    if (isJsonObject(value) && isJsonObject(old)) {
      const names = Object.keys(value);
      return names.length === Object.keys(old).length && names.every(isSame);
    }
    if (this.#schema.listType !== 'map' || !Array.isArray(value) || !Array.isArray(old)) return equalJson(value, old);
    return value.length === old.length && value.every((_, index) => isSame(index));
  }
}

/** Returns undefined if a value or the schema is absent. */
export function correlate(
  value: Json | undefined,
  old: Json | undefined,
  schema: StructuralSchema | undefined,
): Correlation | undefined {
  return value === undefined || old === undefined || schema === undefined
    ? undefined
    : new Correlation(value, old, schema);
}
