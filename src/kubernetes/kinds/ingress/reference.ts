/**
 * Validates references to objects of any kind. Models kubernetes pkg/apis/networking/validation
 * validateIngressTypedLocalObjectReference.
 */
import { child, type FieldError, required } from '../../api/field-error.ts';
import { checkPathSegment, checkSubdomain } from '../../api/names.ts';
import { checkedName } from '../field-checks.ts';

export interface TypedReference {
  readonly apiGroup?: string;
  readonly kind?: string;
  readonly name?: string;
}

export function validateReference({ apiGroup, kind = '', name = '' }: TypedReference, path: string): FieldError[] {
  const errors = apiGroup === undefined ? [] : checkedName(child(path, 'apiGroup'), apiGroup, checkSubdomain);
  for (const [field, value] of Object.entries({ kind, name })) {
    const fieldPath = child(path, field);
    if (value === '') errors.push(required(fieldPath));
    else errors.push(...checkedName(fieldPath, value, checkPathSegment));
  }
  return errors;
}
