/**
 * Objects that a CEL expression creates for a mutating admission policy, such as
 * `Object{spec: Object.spec{replicas: 1}}`, and the conversion of values to JSON.
 * Models apiserver pkg/cel/mutation and pkg/cel/mutation/dynamic.
 */
import { encodeBase64 } from '../../../base/base64.ts';
import type { Json, JsonObject } from '../json/json.ts';
import { jsonText } from '../json/json-text.ts';
import type { FunctionTable } from './function-table.ts';
import { formatDuration, formatTimestamp } from './times.ts';
import {
  type CelValue,
  Duration,
  EvaluationError,
  isMap,
  listItems,
  OpaqueValue,
  Optional,
  Timestamp,
  typeName,
  Uint,
} from './values.ts';

export class ObjectValue extends OpaqueValue {
  readonly type: string;
  readonly fields: ReadonlyMap<string, CelValue>;

  constructor(type: string, fields: ReadonlyMap<string, CelValue>) {
    super();
    this.type = type;
    this.fields = fields;
  }

  get identity(): string {
    return jsonText(jsonOf(this));
  }

  override member(name: string): CelValue | undefined {
    return this.fields.get(name);
  }
}

/** Converts a value to JSON. Throws EvaluationError if JSON has no such type. */
export function jsonOf(value: CelValue): Json {
  if (value === null || typeof value === 'boolean' || typeof value === 'string') return value;
  if (typeof value === 'number') return value;
  if (typeof value === 'bigint') return wholeNumber(value);
  if (value instanceof Uint) return wholeNumber(value.value);
  if (value instanceof Uint8Array) return encodeBase64(value);
  if (value instanceof Timestamp) return formatTimestamp(value);
  if (value instanceof Duration) return formatDuration(value);
  if (value instanceof Optional && value.value !== undefined) return jsonOf(value.value);
  if (value instanceof ObjectValue) return objectOf([...value.fields]);
  if (isMap(value)) return objectOf([...value]);
  const items = listItems(value);
  if (items !== undefined) return items.map(jsonOf);
  throw new EvaluationError(`type conversion error from '${typeName(value)}' to JSON`);
}

function wholeNumber(value: bigint): Json {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : value;
}

function objectOf(entries: readonly (readonly [CelValue, CelValue])[]): JsonObject {
  return Object.fromEntries(
    entries.map(([key, value]) => {
      if (typeof key !== 'string') throw new EvaluationError(`map key ${String(key)} is not a string`);
      return [key, jsonOf(value)];
    }),
  );
}

/**
 * Returns errors about the type names of nested objects. The type of an object must match the path of its field, such
 * as `Object.spec`.
 */
export function misnamedTypes(value: CelValue, path: string): readonly string[] {
  const items = listItems(value) ?? (isMap(value) ? [...value.values()] : []);
  if (!(value instanceof ObjectValue)) return items.flatMap((item) => misnamedTypes(item, path));
  const inner = [...value.fields].flatMap(([name, field]) => misnamedTypes(field, `${path}.${name}`));
  if (value.type === path) return inner;
  const rule = `expected "${path}", which matches field name path from root Object type`;
  return [`unexpected type name "${value.type}", ${rule}`, ...inner];
}

export const patchFunctions: FunctionTable = {
  'jsonpatch.escapeKey': [['(string) string', (key: string) => key.replaceAll('~', '~0').replaceAll('/', '~1')]],
};
