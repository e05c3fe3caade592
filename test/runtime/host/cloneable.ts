/** Values that structuredClone accepts, and a way to compare them that sees shared and circular references. */
import * as fc from 'fast-check';

const awkward = fc.constantFrom('$clone', 'value', '__proto__', 'constructor', 'toJSON', 'hasOwnProperty', 'type', '7');
const units = fc.constantFrom('a', 'é', '\ud83d', '\ude00', '\ufeff', '\0', 'x'.repeat(70));
const text = fc.oneof(fc.string({ unit: units, maxLength: 4 }), awkward);

class Point {
  readonly x: unknown;
  constructor(x: unknown) {
    this.x = x;
  }
  toJSON() {
    return 'not used';
  }
}

const leaf = fc.oneof(
  fc.anything({
    maxDepth: 2,
    maxKeys: 3,
    key: text,
    withBigInt: true,
    withBoxedValues: true,
    withDate: true,
    withMap: true,
    withSet: true,
    withNullPrototype: true,
    withSparseArray: true,
    withTypedArray: true,
  }),
  text,
  fc.constantFrom(-0, NaN, 2 ** 53, -(2 ** 31) - 1, 2n ** 70n, new Date(NaN), /a\/b/giu, 'ab'.match(/(?<first>a)/)),
  fc.bigInt64Array({ maxLength: 3 }),
  fc
    .uint8Array({ minLength: 4, maxLength: 4 })
    .map(({ buffer }) => [new DataView(buffer), new Int16Array(buffer), buffer]),
);

const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    leaf,
    tie('value').map((inner) => new Point(inner)),
    tie('value').map((inner) => [inner, new Map([[inner, inner]])]),
    fc.dictionary(text, tie('value'), { maxKeys: 3 }).map((object) => Object.assign(object, { self: object })),
    fc
      .tuple(
        fc.constantFrom(Error, RangeError, URIError, class Own extends TypeError {}),
        text,
        fc.option(tie('value')),
      )
      .map(([Type, message, cause]) => Object.assign(new Type(message, cause === null ? {} : { cause }), { code: 1 })),
  ),
}));

export const cloneable = value;

/** Returns a tree in which each object has its class, its content, and the number of its first occurrence. */
export function shapeOf(value: unknown, seen = new Map<object, number>()): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (seen.has(value)) return { sameAs: seen.get(value) };
  seen.set(value, seen.size);
  const parts = [...contentOf(value), ...Object.entries(value).flat()];
  return [
    value.constructor === undefined || Object.getPrototypeOf(value)?.constructor.name,
    ...parts.map((part) => shapeOf(part, seen)),
  ];
}

function contentOf(value: object): readonly unknown[] {
  if (value instanceof Map || value instanceof Set) return [...value.entries()].flat();
  if (value instanceof ArrayBuffer) return [...new Uint8Array(value)];
  if (ArrayBuffer.isView(value)) return [value.buffer];
  if (value instanceof Error) return [value.message, value.stack, 'cause' in value, value.cause];
  if (value instanceof RegExp) return [String(value)];
  if (Array.isArray(value)) return [value.length];
  return Object.getPrototypeOf(value) === Object.prototype ? [] : [value.valueOf()];
}
