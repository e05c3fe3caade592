/**
 * Validates the versions of a CustomResourceDefinition: their names, schemas, columns and subresources. As in
 * Kubernetes, errors in parts that all versions share are reported once, at the top of the spec.
 */

import type { Sliced } from '../../../base/slices.ts';
import { at, child, duplicate, type FieldError, invalid, required, tooMany } from '../../api/field-error.ts';
import { equalJson, equalSemantic } from '../../api/json/json.ts';
import { checkDns1035Label } from '../../api/names.ts';
import { findField } from '../structural/field-path.ts';
import { structuralSchema } from '../structural/schema.ts';
import type { DefinitionSpec, DefinitionVersion, PrinterColumn, ScalePaths } from './types.ts';
import { expressionsIn } from './validate-expressions.ts';
import { validateSchema } from './validate-schema.ts';

const versionsPath = 'spec.versions';
const columnTypes: readonly string[] = ['boolean', 'date', 'integer', 'number', 'string'];
const columnFormats: readonly string[] = ['byte', 'date', 'date-time', 'double', 'float', 'int32', 'int64', 'password'];
const warningLengthMax = 256;
const selectableFieldsMax = 8;
const notSelectable =
  'must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.';

/**
 * Schemas that are equal to those in `old` are not validated again. Otherwise, a server with new rules could prevent
 * changes of other fields.
 */
export function* validateVersions(spec: DefinitionSpec, old?: DefinitionSpec): Sliced<FieldError[]> {
  const { versions } = spec;
  const errors = versions.flatMap((version, index) => validateVersion(version, at(versionsPath, index)));
  const names = versions.map(({ name }) => name);
  if (new Set(names).size < names.length)
    errors.push(invalid(versionsPath, names, 'must contain unique version names'));
  if (versions.filter(({ storage }) => storage).length !== 1) {
    errors.push(invalid(versionsPath, names, 'must have exactly one version marked as storage version'));
  }
  const [first = ''] = names;
  if (first !== '') errors.push(...validateLabel('spec.version', first));
  return errors.concat(
    yield* validateSchemas(versions, old),
    onceIfShared(versions, 'subresources', validateSubresources),
    onceIfShared(versions, 'additionalPrinterColumns', validateColumns),
    onceIfShared(versions, 'selectableFields', (version, path) => {
      if ((version.selectableFields ?? []).length === 0) return [];
      // Kubernetes looks for the schema where it keeps the fields: in each version, or once for all.
      const isOnce = isShared(versions, 'selectableFields');
      if (isOnce === isShared(versions, 'schema') && version.schema !== undefined)
        return validateSelectableFields(version, path);
      const detail = isOnce ? 'validations.schema is included' : '`version.schema.openAPIV3Schema` is not included';
      return [invalid(path, '', `may only be set when ${detail}`)];
    }),
  );
}

function* validateSchemas(versions: readonly DefinitionVersion[], old?: DefinitionSpec): Sliced<FieldError[]> {
  let stored: ReadonlySet<string> | undefined;
  const checks = onceIfShared(versions, 'schema', (version, path, sharing) => {
    const tree = version.schema?.openAPIV3Schema;
    if (tree === undefined || (old !== undefined && hasSchema(old, version))) return [];
    const hasStatus = sharing.some(({ subresources }) => subresources?.status !== undefined);
    stored ??= new Set(old?.versions.flatMap(({ schema }) => expressionsIn(schema?.openAPIV3Schema ?? {})));
    return [validateSchema(tree, child(path, 'openAPIV3Schema'), hasStatus, stored)];
  });
  const errors: FieldError[][] = [];
  for (const check of checks) errors.push(yield* check);
  return errors.flat();
}

/** Checks a name of a definition. All its faults are one error. */
export function validateLabel(path: string, name: string): FieldError[] {
  const problems = checkDns1035Label(name);
  return problems.length === 0 ? [] : [invalid(path, name, problems.join(','))];
}

function validateVersion(
  { name, schema, deprecated, deprecationWarning: warning }: DefinitionVersion,
  path: string,
): FieldError[] {
  const errors = validateLabel(child(path, 'name'), name);
  if (schema?.openAPIV3Schema === undefined) errors.push(required(child(path, 'schema.openAPIV3Schema')));
  if (warning === undefined) return errors;
  const problems = deprecated === true ? checkWarning(warning) : ['can only be set for deprecated versions'];
  return errors.concat(problems.map((detail) => invalid(child(path, 'deprecationWarning'), warning, detail)));
}

function checkWarning(warning: string): readonly string[] {
  const index = warning.search(/(?! )[\p{C}\p{Z}]/u);
  return [
    ...(warning.length > warningLengthMax ? [`must be <= ${warningLengthMax} characters long`] : []),
    ...(warning === '' ? ['must not be an empty string'] : []),
    ...(index < 0
      ? []
      : [`must only contain printable UTF-8 characters; non-printable character found at index ${index}`]),
  ];
}

type SharedField = 'schema' | 'subresources' | 'additionalPrinterColumns' | 'selectableFields';

function isShared(versions: readonly DefinitionVersion[], field: SharedField): boolean {
  return versions.every((version) => equalJson(version[field], versions[0]?.[field]));
}

/** `validate` also receives all versions that have the same value. */
function onceIfShared<Result>(
  versions: readonly DefinitionVersion[],
  field: SharedField,
  validate: (version: DefinitionVersion, path: string, sharing: readonly DefinitionVersion[]) => Result[],
): Result[] {
  const [first] = versions;
  if (first !== undefined && isShared(versions, field)) {
    return validate(first, field === 'schema' ? 'spec.validation' : `spec.${field}`, versions);
  }
  return versions.flatMap((version, index) => validate(version, child(at(versionsPath, index), field), [version]));
}

function hasSchema({ versions }: DefinitionSpec, { name, schema }: DefinitionVersion): boolean {
  return versions.some((version) => version.name === name && equalSemantic(version.schema, schema));
}

function validateColumns({ additionalPrinterColumns: columns = [] }: DefinitionVersion, path: string): FieldError[] {
  return columns.flatMap((column, index) => validateColumn(column, at(path, index)));
}

function validateColumn({ name, type, format = '', jsonPath }: PrinterColumn, path: string): FieldError[] {
  const errors: FieldError[] = [];
  if (name === '') errors.push(required(child(path, 'name')));
  const oneOf = (choices: readonly string[]): string => `must be one of ${choices.join(',')}`;
  if (type === '') errors.push(required(child(path, 'type'), oneOf(columnTypes)));
  else if (!columnTypes.includes(type)) errors.push(invalid(child(path, 'type'), type, oneOf(columnTypes)));
  if (format !== '' && !columnFormats.includes(format)) {
    errors.push(invalid(child(path, 'format'), format, oneOf(columnFormats)));
  }
  return errors.concat(validatePath(jsonPath, child(path, 'JSONPath')));
}

function validatePath(text: string, path: string): FieldError[] {
  if (text === '') return [required(path)];
  return text.startsWith('.') ? [] : [invalid(path, text, 'must be a simple json path starting with .')];
}

function validateSubresources({ subresources }: DefinitionVersion, path: string): FieldError[] {
  return subresources?.scale === undefined ? [] : validateScale(subresources.scale, child(path, 'scale'));
}

function validateScale(scale: ScalePaths, path: string): FieldError[] {
  const allowedPaths: readonly (readonly [keyof ScalePaths, readonly string[]])[] = [
    ['specReplicasPath', ['.spec.']],
    ['statusReplicasPath', ['.status.']],
    ['labelSelectorPath', ['.spec.', '.status.']],
  ];
  return allowedPaths.flatMap(([field, roots]) => {
    const text = scale[field] ?? '';
    const fieldPath = child(path, field);
    if (roots.some((root) => text.startsWith(root)) || (text === '' && field === 'labelSelectorPath')) return [];
    const wanted = `${roots.length > 1 ? 'either ' : ''}${roots.map((root) => root.slice(0, -1)).join(' or ')}`;
    return text.startsWith('.')
      ? [invalid(fieldPath, text, `should be a json path under ${wanted}`)]
      : validatePath(text, fieldPath);
  });
}

function validateSelectableFields({ selectableFields = [], schema }: DefinitionVersion, path: string): FieldError[] {
  const tree = schema?.openAPIV3Schema;
  if (tree === undefined) return [];
  const root = structuralSchema(tree);
  const seen = new Set<string>();
  const errors = selectableFields.flatMap(({ jsonPath }, index) => {
    const fieldPath = child(at(path, index), 'jsonPath');
    if (jsonPath === '') return [required(fieldPath)];
    const field = findField(jsonPath, root, false);
    if (field.type === 'invalid') return [invalid(fieldPath, jsonPath, `is an invalid path: ${field.message}`)];
    const own: FieldError[] = [];
    if (/^metadata\b/.test(field.path)) own.push(invalid(fieldPath, jsonPath, 'must not point to fields in metadata'));
    if (!/^(string|boolean|integer)$/.test(field.schema.type ?? ''))
      own.push(invalid(fieldPath, jsonPath, notSelectable));
    if (seen.has(field.path)) own.push(duplicate(fieldPath, jsonPath));
    seen.add(field.path);
    return own;
  });
  return seen.size > selectableFieldsMax ? [...errors, tooMany(path, seen.size, selectableFieldsMax)] : errors;
}
