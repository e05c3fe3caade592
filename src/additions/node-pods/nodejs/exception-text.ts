/** Describes what a program has thrown, for the verdict of a test. */
import { inspect } from 'node:util';

interface Thrown extends Partial<Error> {
  readonly code?: unknown;
  readonly errors?: unknown;
}

const causesMax = 5;

/** Returns the stack, code and causes of an error. Its other fields can hold a whole client, with credentials. */
export function exceptionText(thrown: unknown): string {
  try {
    return chainOf(thrown, causesMax).join('\ncaused by ');
  } catch {
    // The getters of an error are code of the program.
    return 'Uncaught exception, which throws when it is inspected';
  }
}

function chainOf(thrown: unknown, causesLeft: number): readonly string[] {
  const { name = 'Error', message = '', stack, code, cause, errors } = (thrown ?? {}) as Thrown;
  if (typeof stack !== 'string') return [inspect(thrown, { depth: 1 })];
  // A message that was changed later is missing from the stack.
  const text = stack.includes(message) ? stack : `${name}: ${message}\n${stack}`;
  const own = code === undefined || text.includes(String(code)) ? text : `${text}\n  code: ${String(code)}`;
  const next = cause ?? (Array.isArray(errors) ? errors[0] : undefined);
  return [own, ...(next === undefined || causesLeft === 0 ? [] : chainOf(next, causesLeft - 1))];
}
