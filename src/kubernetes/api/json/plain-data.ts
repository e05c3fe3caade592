/**
 * Serializes objects from user code to JSON for an API request. Such code can pass values that JSON cannot express,
 * such as circular ones, which become a BadRequest error.
 */
import { badRequest } from '../status-errors.ts';
import { textOfProgram } from './json-for-programs.ts';

/** Throws a StatusError if JSON cannot express the value. */
export function textOfData(value: unknown, write: (value: unknown) => string | undefined = textOfProgram): string {
  const written = attempt(value, write);
  if (written.text !== undefined) return written.text;
  throw badRequest(`objects must be plain data that JSON can express${written.reason}`);
}

function attempt(value: unknown, write: (value: unknown) => string | undefined) {
  try {
    return { text: write(value), reason: '' };
  } catch (error: unknown) {
    return { text: undefined, reason: `: ${(error as Error).message}` };
  }
}
