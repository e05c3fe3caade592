/**
 * Decodes the scalar values of a schema. Checks their JSON type and range, and converts times and quantities to their
 * canonical form.
 */

import { must } from '../../../base/assert.ts';
import { encodeBase64 } from '../../../base/base64.ts';
import { isPlainTimestamp, parseTimestamp, timestampMicros, timestampSeconds } from '../../../base/time.ts';
import type { Json } from '../../api/json/json.ts';
import { canonicalQuantity, quantityProblem } from '../../api/quantity.ts';
import type { ScalarType } from './schema.ts';
import { timeError } from './time-errors.ts';

export type ScalarProblem =
  { readonly type: 'wrongType'; readonly goType: string } | { readonly type: 'malformed'; readonly message: string };

export type DecodedScalar = { readonly type: 'value'; readonly value: Json } | ScalarProblem;

/** Decodes one value. `raw` must not be null. */
export function decodeScalar(raw: Json, type: ScalarType): DecodedScalar {
  switch (type) {
    case 'json':
      return value(raw);
    case 'string':
      return typeof raw === 'string' ? value(raw) : wrongType('string');
    case 'bool':
      return typeof raw === 'boolean' ? value(raw) : wrongType('bool');
    case 'number':
      if (typeof raw === 'bigint') return value(Number(raw));
      return typeof raw === 'number' ? value(raw) : wrongType('float64');
    case 'int32':
      return isInteger(raw, 2 ** 31) ? value(raw) : wrongType('int32');
    case 'int64':
      return typeof raw === 'bigint' || isInteger(raw, 2 ** 63) ? value(raw) : wrongType('int64');
    case 'intOrString':
      return typeof raw === 'string' || isInteger(raw, 2 ** 31) ? value(raw) : wrongType('intstr.IntOrString');
    case 'bytes':
      return decodeBytes(raw);
    case 'quantity':
      return decodeQuantity(raw);
    case 'time':
    case 'microTime':
      return decodeTime(raw, type);
    case 'duration':
      return typeof raw === 'string' ? value(raw) : wrongType('string');
  }
}

function decodeBytes(raw: Json): DecodedScalar {
  // Go also reads bytes from a list of numbers.
  const isByte = (item: Json): boolean => item === null || (typeof item === 'number' && (item & 255) === item);
  if (Array.isArray(raw) && raw.every(isByte)) return value(encodeBase64(Uint8Array.from(raw, Number)));
  if (typeof raw !== 'string') return wrongType('[]uint8');
  const text = raw.replace(/[\r\n]/g, '');
  if (/^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/.test(text)) return value(text);
  const wrong = text.search(/[^A-Za-z0-9+/]/);
  return { type: 'malformed', message: `illegal base64 data at input byte ${wrong === -1 ? text.length : wrong}` };
}

function decodeQuantity(raw: Json): DecodedScalar {
  if (typeof raw !== 'string' && typeof raw !== 'number' && typeof raw !== 'bigint')
    return { type: 'malformed', message: quantityProblem };
  const canonical = canonicalQuantity(String(raw).trim());
  return canonical === undefined ? { type: 'malformed', message: quantityProblem } : value(canonical);
}

function decodeTime(raw: Json, type: 'time' | 'microTime'): DecodedScalar {
  if (typeof raw !== 'string') return wrongType('string');
  if (type === 'time' && isPlainTimestamp(raw)) return value(raw);
  const message = timeError(raw, type);
  if (message !== undefined) return { type: 'malformed', message };
  const wallMs = must(parseTimestamp(raw), 'a time without an error');
  if (type === 'time') return value(timestampSeconds(wallMs));
  // Date has a precision of milliseconds. The remaining digits are taken from the text.
  return value(timestampMicros(wallMs).replace(/\d{3}Z$/, `${raw.slice(23, 26)}Z`));
}

function isInteger(raw: Json, bound: number): boolean {
  return typeof raw === 'number' && Number.isInteger(raw) && raw >= -bound && raw < bound;
}

function value(decoded: Json): DecodedScalar {
  return { type: 'value', value: decoded };
}

function wrongType(goType: string): DecodedScalar {
  return { type: 'wrongType', goType };
}
