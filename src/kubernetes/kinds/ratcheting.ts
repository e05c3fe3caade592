/**
 * Validation ratcheting: an update is rejected only for errors that it introduces, not for those that the object
 * already had. An earlier version may have accepted objects that the current rules reject, and their labels, status and
 * finalizers must remain changeable, or nobody could fix or delete them. Kubernetes does this for single fields
 * (apimachinery pkg/api/validate).
 */
import type { FieldError } from '../api/field-error.ts';
import { fieldOf, isJsonObject } from '../api/json/json.ts';
import { jsonText } from '../api/json/json-text.ts';
import type { AnyObject } from '../api/object-meta.ts';

/** Errors of these kinds do not tell the value. */
const aboutSize: ReadonlySet<FieldError['reason']> = new Set(['FieldValueTooLong', 'FieldValueTooMany']);

/**
 * Returns the errors that are new. An error is old if `old` has the same one, for the same field with the same value.
 * `formerErrors` returns the errors of a change that leaves `old` as it is.
 */
export function ratchetedErrors(
  errors: FieldError[],
  object: AnyObject,
  old: AnyObject,
  formerErrors: () => readonly FieldError[],
): FieldError[] {
  if (errors.length === 0) return errors;
  const former = new Map<string, number>();
  for (const error of formerErrors()) {
    const identity = identityOf(error, old);
    former.set(identity, (former.get(identity) ?? 0) + 1);
  }
  return errors.filter((error) => {
    const identity = identityOf(error, object);
    const left = former.get(identity) ?? 0;
    if (left > 0) former.set(identity, left - 1);
    return left === 0;
  });
}

/**
 * Returns a string that is equal for the same fault of two versions of an object. Items of lists are identified by
 * their names, because their positions may have changed.
 */
function identityOf({ reason, field, body }: FieldError, object: AnyObject): string {
  const path: string[] = [];
  let value: unknown = object;
  for (const [, index, name = index ?? ''] of field.matchAll(/\[([^\]]*)\]|([^.[]+)/g)) {
    if (Array.isArray(value)) {
      value = value[Number(name)];
      path.push(nameOfItem(value));
    } else {
      value = isJsonObject(value) ? fieldOf(value, name) : undefined;
      path.push(name);
    }
  }
  const isWhole = typeof value === 'object' && value !== null && !aboutSize.has(reason);
  return jsonText([reason, path, body, isWhole ? null : (value ?? null)]);
}

function nameOfItem(item: unknown): string {
  const name = isJsonObject(item) ? fieldOf(item, 'name') : undefined;
  return typeof name === 'string' ? name : '';
}
