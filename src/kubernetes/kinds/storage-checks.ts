/** Checks for PersistentVolumeClaims and PersistentVolumes. Models kubernetes pkg/apis/core/validation of both. */
import { utf8 } from '../../base/bytes.ts';
import { type FieldError, forbiddenField, invalid, notSupported, required, tooLong } from '../api/field-error.ts';
import { checkSubdomain } from '../api/names.ts';
import type { StringMap } from '../api/object-meta.ts';
import { parseQuantity, valueOf } from '../api/quantity.ts';
import { checkedChoice, checkedName, requiredText } from './field-checks.ts';

const accessModes = ['ReadOnlyMany', 'ReadWriteMany', 'ReadWriteOnce', 'ReadWriteOncePod'];
const volumeModes = ['Block', 'Filesystem'];

/** `absent` is the detail of the error for an empty list. */
export function checkedAccessModes(path: string, modes: readonly string[], absent = ''): FieldError[] {
  const errors = modes.length === 0 ? [required(path, absent)] : [];
  for (const mode of modes) if (!accessModes.includes(mode)) errors.push(notSupported(path, mode, accessModes));
  if (
    modes.includes('ReadWriteOncePod') &&
    modes.some((mode) => mode !== 'ReadWriteOncePod' && accessModes.includes(mode))
  ) {
    errors.push(forbiddenField(path, 'may not use ReadWriteOncePod with other access modes'));
  }
  return errors;
}

/** An absent size is valid. */
export function checkedSize(path: string, size: string | undefined): FieldError[] {
  const quantity = size === undefined ? undefined : parseQuantity(size);
  return quantity !== undefined && quantity.nanos <= 0n ? [invalid(path, size, 'must be greater than zero')] : [];
}

export function checkedNonNegativeSize(path: string, size: string): FieldError[] {
  const quantity = parseQuantity(size);
  if (quantity === undefined || quantity.nanos >= 0n) return [];
  return [invalid(path, valueOf(quantity), 'must be a valid resource quantity')];
}

export function checkedVolumeMode(path: string, mode: string | undefined): FieldError[] {
  return checkedChoice(path, mode, volumeModes);
}

export function checkedClassName(path: string, name: string | undefined): FieldError[] {
  return name === undefined || name === '' ? [] : checkedName(path, name, checkSubdomain);
}

const driverNameBytesMax = 63;
const parametersMax = 512;
const parametersBytesMax = 256 * 1024;

/** Checks the parameters that a class passes to its driver. */
export function checkedParameters(parameters: StringMap): FieldError[] {
  const entries = Object.entries(parameters);
  if (entries.length > parametersMax) return [tooLong('parameters', parametersMax)];
  const errors = Object.hasOwn(parameters, '') ? [invalid('parameters', '', 'field can not be empty.')] : [];
  const bytes = entries.reduce((sum, [name, value]) => sum + utf8(name).length + utf8(value).length, 0);
  return bytes > parametersBytesMax ? [...errors, tooLong('parameters', parametersBytesMax)] : errors;
}

export function checkedDriverName(path: string, name: string): FieldError[] {
  const errors = name.length > driverNameBytesMax ? [tooLong(path, driverNameBytesMax)] : requiredText(path, name);
  return errors.concat(checkSubdomain(name.toLowerCase()).map((problem) => invalid(path, name, problem)));
}
