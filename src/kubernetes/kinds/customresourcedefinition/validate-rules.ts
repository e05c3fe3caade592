/**
 * Validates the parts of x-kubernetes-validations other than the expressions: messages, reasons and field paths.
 * Models apiextensions-apiserver pkg/apis/apiextensions/validation and pkg/apiserver/schema/cel ValidFieldPath.
 */
import { at, child, type FieldError, invalid, notSupported, required } from '../../api/field-error.ts';
import { fieldOf, isJsonObject, type JsonObject } from '../../api/json/json.ts';
import { findField } from '../structural/field-path.ts';
import { structuralSchema } from '../structural/schema.ts';

const reasons: readonly string[] = [
  'FieldValueDuplicate',
  'FieldValueForbidden',
  'FieldValueInvalid',
  'FieldValueRequired',
];
const lineBreak = /[\r\n]/;
const emptyProblem = 'must be non-empty if specified';
const breakProblem = 'must not contain line breaks';

/** Field paths are looked up only if the schema `isReadable` as a structural one. */
export function validateRules(tree: JsonObject, path: string, isReadable: () => boolean): FieldError[] {
  const rules = fieldOf(tree, 'x-kubernetes-validations');
  if (!Array.isArray(rules)) return [];
  const fieldPath = child(path, 'x-kubernetes-validations');
  const isKnown = (field: string): boolean =>
    findField(field, structuralSchema(tree)).type !== 'invalid' || !isReadable();
  return rules.flatMap((rule, index) => (isJsonObject(rule) ? validateRule(rule, at(fieldPath, index), isKnown) : []));
}

function validateRule(rule: JsonObject, path: string, isKnown: (field: string) => boolean): FieldError[] {
  const errors = validateMessage(textOf(rule, 'rule').trim(), textOf(rule, 'message'), path);
  const messageExpression = textOf(rule, 'messageExpression');
  if (messageExpression !== '' && messageExpression.trim() === '') {
    errors.push(required(child(path, 'messageExpression'), `messageExpression ${emptyProblem}`));
  }
  const reason = textOf(rule, 'reason');
  if (fieldOf(rule, 'reason') !== undefined && !reasons.includes(reason)) {
    errors.push(notSupported(child(path, 'reason'), reason, reasons));
  }
  const fieldPath = textOf(rule, 'fieldPath');
  if (fieldPath === '') return errors;
  const nestedPath = child(path, 'fieldPath');
  if (fieldPath.trim() === '') errors.push(invalid(nestedPath, fieldPath, emptyProblem));
  if (lineBreak.test(fieldPath)) errors.push(invalid(nestedPath, fieldPath, breakProblem));
  if (!isKnown(fieldPath)) errors.push(invalid(nestedPath, fieldPath, 'must be a valid path'));
  return errors;
}

function validateMessage(rule: string, message: string, path: string): FieldError[] {
  const fieldPath = child(path, 'message');
  if (rule === '') return [required(child(path, 'rule'), 'rule is not specified')];
  if (message !== '' && message.trim() === '') return [invalid(fieldPath, message, emptyProblem)];
  if (lineBreak.test(message.trim())) return [invalid(fieldPath, message, breakProblem)];
  if (!lineBreak.test(rule) || message !== '') return [];
  return [required(fieldPath, 'message must be specified if rule contains line breaks')];
}

function textOf(rule: JsonObject, name: string): string {
  const value = fieldOf(rule, name);
  return typeof value === 'string' ? value : '';
}
