/**
 * Validates x-kubernetes-list-type and related extensions.
 * Models apiextensions-apiserver pkg/apis/apiextensions/validation ValidateCustomResourceDefinitionOpenAPISchema.
 */
import { at, child, type FieldError, forbiddenField, invalid, notSupported, required } from '../../api/field-error.ts';
import { isJsonObject, itemsOf, type JsonObject } from '../../api/json/json.ts';
import { isSet, propertySchema, requireKeyword } from './schema-tree.ts';

const listTypeField = 'x-kubernetes-list-type';
const keysField = 'x-kubernetes-list-map-keys';
const mapTypeField = 'x-kubernetes-map-type';
const listTypes: readonly string[] = ['atomic', 'set', 'map'];
const mapTypes: readonly string[] = ['atomic', 'granular'];

export function validateListType(tree: JsonObject, path: string): FieldError[] {
  const errors = [
    ...validateChoice(tree, path, mapTypeField, mapTypes, 'object'),
    ...validateChoice(tree, path, listTypeField, listTypes, 'array'),
  ];
  const { items, [listTypeField]: listType } = tree;
  if (isSet(tree, keysField)) {
    errors.push(...requireKeyword(tree, path, listTypeField, 'map', `must be map if ${keysField} is non-empty`));
  }
  if (listType === 'map') errors.push(...validateMap(tree, path));
  if (!isJsonObject(items) || (listType !== 'map' && listType !== 'set')) return errors;
  const itemsPath = child(path, 'items');
  if (items['nullable'] === true) {
    errors.push(
      forbiddenField(child(itemsPath, 'nullable'), `cannot be nullable when ${listTypeField} is ${listType}`),
    );
  }
  if (listType === 'set' && tree['type'] === 'array') errors.push(...validateSetItems(items, itemsPath));
  return errors;
}

function validateChoice(
  tree: JsonObject,
  path: string,
  keyword: string,
  choices: readonly string[],
  type: string,
): FieldError[] {
  const value = tree[keyword];
  if (value === undefined) return [];
  const errors = requireKeyword(tree, path, 'type', type, `must be ${type} if ${keyword} is specified`);
  return choices.includes(String(value)) ? errors : [...errors, notSupported(child(path, keyword), value, choices)];
}

function validateMap(tree: JsonObject, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const fieldPath = child(path, keysField);
  const itemsPath = child(path, 'items');
  const keys = itemsOf(tree[keysField]).map(String);
  const { items } = tree;
  if (keys.length === 0) errors.push(required(fieldPath, `must not be empty if ${listTypeField} is map`));
  if (items === undefined) return [...errors, required(itemsPath, `must have a schema if ${listTypeField} is map`)];
  if (!isJsonObject(items)) {
    return [...errors, invalid(itemsPath, items, `must only have a single schema if ${listTypeField} is map`)];
  }
  const { type = '' } = items;
  if (type !== 'object') {
    errors.push(invalid(child(itemsPath, 'type'), type, `must be object if parent array's ${listTypeField} is map`));
  } else {
    if (keys.some((key) => propertySchema(items, key) === undefined)) {
      errors.push(invalid(fieldPath, keys, 'entries must all be names of item properties'));
    }
    if (new Set(keys).size < keys.length) errors.push(invalid(fieldPath, keys, 'must not contain duplicate entries'));
  }
  return errors.concat(keys.flatMap((key) => validateKey(items, key, at(child(itemsPath, 'properties'), key))));
}

function validateKey(items: JsonObject, key: string, path: string): FieldError[] {
  const property = propertySchema(items, key);
  if (property === undefined) return [];
  const errors: FieldError[] = [];
  if (items['type'] === 'object' && (property['type'] === 'object' || property['type'] === 'array')) {
    errors.push(
      invalid(child(path, 'type'), 'object', `must be a scalar type if parent array's ${listTypeField} is map`),
    );
  }
  const reason = `this property is in ${keysField}, so it`;
  if (!itemsOf(items['required']).includes(key) && !isSet(property, 'default')) {
    errors.push(required(child(path, 'default'), `${reason} must have a default or be a required property`));
  }
  if (property['nullable'] === true)
    errors.push(forbiddenField(child(path, 'nullable'), `${reason} cannot be nullable`));
  return errors;
}

/** The items of a set must be atomic, because they are compared as a whole. */
function validateSetItems(items: JsonObject, path: string): FieldError[] {
  const { type, [listTypeField]: listType = null } = items;
  const detail = `must be atomic as item of a list with ${listTypeField}=set`;
  if (type === 'object' && items[mapTypeField] !== 'atomic')
    return [invalid(child(path, mapTypeField), listType, detail)];
  return type === 'array' && (listType ?? 'atomic') !== 'atomic'
    ? [invalid(child(path, listTypeField), listType, detail)]
    : [];
}
