/** Lets a Map or a Set in a message of the user arrive as one. The codec would make an object or an array of it. */

const mapTag = '$threemaster.Map';
const setTag = '$threemaster.Set';

/** Returns a copy for the codec. The value must have passed the check `plainData`. */
export function encodePayload(value: unknown): unknown {
  if (value instanceof Map) return { [mapTag]: [...value].map(encodePayload) };
  if (value instanceof Set) return { [setTag]: [...value].map(encodePayload) };
  return withParts(value, encodePayload);
}

export function decodePayload(encoded: unknown): unknown {
  const value = withParts(encoded, decodePayload);
  if (!hasFields(value)) return value;
  if (mapTag in value) return new Map(value[mapTag] as [unknown, unknown][]);
  return setTag in value ? new Set(value[setTag] as unknown[]) : value;
}

function withParts(value: unknown, convert: (part: unknown) => unknown): unknown {
  if (Array.isArray(value)) return value.map(convert);
  if (!hasFields(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, convert(part)]));
}

/** The codec has forms of its own for dates, bytes and objects with `toJSON`. */
function hasFields(value: unknown): value is object {
  return Object.prototype.toString.call(value) === '[object Object]' && !('toJSON' in (value as object));
}
