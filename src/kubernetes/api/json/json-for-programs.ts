/**
 * JSON for user code and controllers, which calculate with numbers. Integers of 64 bits are rounded to JavaScript
 * numbers instead of bigints. The exact values are stored in the object under a symbol, which copies by spread include.
 * So if a program reads an object, changes another field and writes the object back, the exact values are preserved.
 */
import { isJsonObject, type Json, type JsonObject, setField } from './json.ts';
import { jsonText, mayHoldLongNumber, readJson } from './json-text.ts';

const exactNumbers: unique symbol = Symbol('exactNumbers');

type Remembered = { [exactNumbers]?: Readonly<Record<string, bigint>> };

/** Reads a JSON text as JSON.parse does. */
export function readForPrograms(text: string): unknown {
  return mayHoldLongNumber(text) ? forPrograms(readJson(text)) : JSON.parse(text);
}

/**
 * Writes an object as JSON. Numbers that were rounded when the object was read are written exactly, unless they have
 * changed.
 */
export function textOfProgram(value: unknown): string {
  const text = jsonText(value);
  return text !== undefined && mayHoldLongNumber(text) ? jsonText(exact(value)) : text;
}

/** Rounds the integers of a tree in place, which the caller must own. Returns the tree. */
export function forPrograms(value: Json): unknown {
  if (typeof value === 'bigint') return Number(value);
  if (typeof value !== 'object' || value === null) return value;
  const fields = value as Record<string, Json>;
  const remembered: Record<string, bigint> = {};
  for (const [name, inner] of Object.entries(fields)) {
    if (typeof inner === 'bigint') remembered[name] = inner;
    if (typeof inner === 'bigint' || typeof inner === 'object') fields[name] = forPrograms(inner) as Json;
  }
  if (Object.keys(remembered).length > 0) (value as Remembered)[exactNumbers] = remembered;
  return value;
}

/** Copies a tree that was read for programs, with the exact values of its numbers. The copy can be changed. */
export function copyForPrograms<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  const copy = Array.isArray(value) ? value.map((item) => copyForPrograms(item)) : copyOfFields(value as JsonObject);
  const remembered = (value as Remembered)[exactNumbers];
  if (remembered !== undefined) (copy as Remembered)[exactNumbers] = remembered;
  return copy as T;
}

function copyOfFields(object: JsonObject): JsonObject {
  const copy: JsonObject = {};
  for (const name of Object.keys(object)) setField(copy, name, copyForPrograms(object[name] as Json));
  return copy;
}

function exact(value: unknown, remembered?: bigint): unknown {
  if (typeof value === 'number') return remembered !== undefined && Number(remembered) === value ? remembered : value;
  if (Array.isArray(value))
    return value.map((item, index) => exact(item, (value as Remembered)[exactNumbers]?.[index]));
  if (!isJsonObject(value)) return value;
  const own = (value as Remembered)[exactNumbers];
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, exact(inner, own?.[name])]));
}
