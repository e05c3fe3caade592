/**
 * Parses URL query strings such as `a=1&b=x%20y&a=2`, and reads flags and integers from them as the API server does.
 */
import type { Query } from '../api/request.ts';
import { badRequest } from '../api/status-errors.ts';

const emptyQuery: Query = { parameters: {} };

/** Parses the text after the question mark. Throws StatusError BadRequest for a malformed escape sequence. */
export function parseQuery(text: string): Query {
  if (text === '') return emptyQuery;
  const valuesByName = new Map<string, string[]>();
  for (const part of text.split('&')) {
    if (part === '') continue;
    const equals = part.indexOf('=');
    const name = decode(equals === -1 ? part : part.slice(0, equals));
    const value = equals === -1 ? '' : decode(part.slice(equals + 1));
    const values = valuesByName.get(name);
    if (values === undefined) valuesByName.set(name, [value]);
    else values.push(value);
  }
  const parameters = Object.fromEntries([...valuesByName].map(([name, [first = '']]) => [name, first]));
  const repeated = [...valuesByName].filter(([, values]) => values.length > 1);
  return repeated.length === 0 ? { parameters } : { parameters, repeated: Object.fromEntries(repeated) };
}

export function hasParameter({ parameters }: Query, name: string): boolean {
  return Object.hasOwn(parameters, name);
}

/** Returns the first value of `name`; empty if there is none. */
export function valueOf({ parameters }: Query, name: string): string {
  return (Object.hasOwn(parameters, name) ? parameters[name] : undefined) ?? '';
}

/** Returns all values of `name` in their original order. */
export function valuesOf(query: Query, name: string): readonly string[] {
  if (!hasParameter(query, name)) return [];
  const { repeated = {} } = query;
  return (Object.hasOwn(repeated, name) ? repeated[name] : undefined) ?? [valueOf(query, name)];
}

/** Returns a flag with the rules of Kubernetes: absent, `false` and `0` are false, all other values are true. */
export function flagOf(query: Query, name: string): boolean {
  const value = valueOf(query, name);
  return hasParameter(query, name) && value.toLowerCase() !== 'false' && value !== '0';
}

/** Returns a whole number; undefined if it is absent or empty. Throws StatusError BadRequest for other text. */
export function integerOf(query: Query, name: string): number | undefined {
  const text = valueOf(query, name);
  if (text === '') return undefined;
  if (!/^[+-]?\d+$/.test(text)) throw badRequest(`strconv.ParseInt: parsing ${JSON.stringify(text)}: invalid syntax`);
  const value = Number(text);
  if (!Number.isSafeInteger(value)) {
    throw badRequest(`strconv.ParseInt: parsing ${JSON.stringify(text)}: value out of range`);
  }
  return value;
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text.replaceAll('+', ' '));
  } catch {
    throw badRequest(`invalid URL escape in ${JSON.stringify(text)}`);
  }
}
