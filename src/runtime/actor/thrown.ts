/** Errors as plain data, so that they can travel between threads. */
import { shown } from '../../base/argument-checks.ts';
import { decodePayload, encodePayload, payloadBytes } from './payloads.ts';

export interface ThrownError {
  readonly name: string;
  readonly message: string;
  readonly stack: string;
  readonly code?: string | number;
  readonly cause?: ThrownError;
  /** The other fields of the error, each encoded as a payload. @internal */
  readonly fields?: readonly Field[];
}

type Field = readonly [name: string, encoded: unknown];

/** Causes can form a circle. */
const causesMax = 8;
/**
 * For all fields of an error together. A field can hold the error of another actor, so errors would otherwise double
 * with each actor that they pass.
 */
const fieldBytesMax = 64 * 1024;
const describedFields: ReadonlySet<string> = new Set(['name', 'message', 'stack', 'cause']);

/** Describes whatever was thrown. Leaves out the fields that could not be sent in a message. */
export function describeError(error: unknown, causes = causesMax): ThrownError {
  if (typeof error !== 'object' || error === null) return { name: 'Error', message: String(error), stack: '' };
  const { name, message, stack, cause, code } = error as Readonly<Record<string, unknown>>;
  const hasCode = typeof code === 'string' || typeof code === 'number';
  const fields = encodeFields(
    error,
    fieldNamesOf(error).filter((key) => key !== 'code' || !hasCode),
  );
  return {
    name: typeof name === 'string' ? name : 'Error',
    message: typeof message === 'string' ? message : textOf(error),
    stack: typeof stack === 'string' ? stack : '',
    ...(hasCode ? { code } : {}),
    ...(cause === undefined || causes === 0 ? {} : { cause: describeError(cause, causes - 1) }),
    ...(fields.length === 0 ? {} : { fields }),
  };
}

/** Returns an Error with the name, message, stack and fields of the original, but not with its class. */
export function reviveError(thrown: ThrownError): Error {
  const { message, cause, fields = [], ...described } = thrown;
  const error = Object.assign(new Error(message, cause === undefined ? {} : { cause: reviveError(cause) }), described);
  for (const [key, encoded] of fields) {
    // Only the receiver's context could make a reference to an actor.
    const value = decodePayload(encoded, (name) => ({ name }));
    Object.defineProperty(error, key, { value, writable: true, enumerable: true, configurable: true });
  }
  return error;
}

function fieldNamesOf(error: object): readonly string[] {
  if (Array.isArray(error) || ArrayBuffer.isView(error)) return [];
  const names = Object.keys(error).filter((key) => !describedFields.has(key) && key.isWellFormed());
  return error instanceof AggregateError && !names.includes('errors') ? [...names, 'errors'] : names;
}

function encodeFields(error: object, keys: readonly string[]): readonly Field[] {
  let bytesLeft = fieldBytesMax;
  return keys.flatMap((key): readonly Field[] => {
    try {
      const encoded = encodePayload(Reflect.get(error, key), key);
      const bytes = key.length + payloadBytes(encoded);
      if (bytes > bytesLeft) return [];
      bytesLeft -= bytes;
      return [[key, encoded]];
    } catch {
      // A function or a socket in an error must not hide the error.
      return [];
    }
  });
}

function textOf(thrown: object): string {
  const hasOwnText = typeof thrown.toString === 'function' && thrown.toString !== Object.prototype.toString;
  return hasOwnText && !Array.isArray(thrown) ? String(thrown) : shown(thrown);
}
