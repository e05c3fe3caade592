/** Names objects in the refusals of admission. Models apiserver pkg/admission/errors.go extractResourceName. */
import { nameOf } from '../../../kubernetes/api/object-meta.ts';
import type { AdmissionAttributes } from './attributes.ts';

export function refusedName({ name, object }: Pick<AdmissionAttributes, 'name' | 'object'>): string {
  if (name !== '') return name;
  const { generateName = '' } = object?.metadata ?? {};
  const own = object === null ? '' : nameOf(object);
  return own || generateName || 'Unknown';
}
