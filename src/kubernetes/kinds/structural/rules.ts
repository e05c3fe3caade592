/**
 * Evaluates x-kubernetes-validations. Rules with `oldSelf` are only evaluated in updates, for values that exist in both
 * objects. All rules of one object share a budget.
 * Models apiextensions-apiserver pkg/apiserver/schema/cel/validation.go.
 */

import { type CelOutcome, type CelProgram, compileExpression } from '../../api/cel/compile.ts';
import type { Budget } from '../../api/cel/evaluate.ts';
import { dyn } from '../../api/cel/types.ts';
import { type CelValue, Optional } from '../../api/cel/values.ts';
import {
  at,
  child,
  duplicate,
  duplicateWhole,
  type FieldError,
  forbiddenField,
  formatFieldError,
  invalid,
  invalidWhole,
  required,
} from '../../api/field-error.ts';
import { isJsonObject, type Json } from '../../api/json/json.ts';
import { celValueOf, plainValueOf } from './cel-values.ts';
import { type Correlation, correlate } from './correlation.ts';
import { findField } from './field-path.ts';
import { fieldSchema, type StructuralSchema, type ValidationRule } from './schema.ts';

/** The maximum cost of all rules for one object, as in Kubernetes. This takes about a second. */
const ruleBudget = 10_000_000;
const messageLengthMax = 5 * 1024;
const outOfBudget = 'validation failed due to running out of cost budget, no further validation rules will be run';
/** The types are `dyn`, because the rules were type-checked when the CustomResourceDefinition was validated. */
const variables = new Map([
  ['self', dyn],
  ['oldSelf', dyn],
]);

/** In an update, a rule without `oldSelf` cannot refuse an unchanged value, or an item of an unchanged list. */
interface Ratcheting {
  /** Receives the errors that do not count. Without it, such rules are not evaluated. */
  readonly warnings?: Set<string> | undefined;
  readonly isOff?: boolean;
}

/** Compiles the rules of a CustomResourceDefinition and evaluates them. Compiled rules are cached. */
export class RuleChecker {
  readonly #programs = new Map<string, CelProgram | null>();

  /**
   * Returns the errors that the rules find. `old` is the value before an update, and `path` is the path of the value.
   */
  check(value: Json, schema: StructuralSchema, old?: Json, path = '', ratcheting: Ratcheting = {}): FieldError[] {
    if (!schema.hasRules) return [];
    const walk = new Walk(this, ratcheting);
    const own = correlate(value, old, schema);
    walk.visit(value, schema, path, { own, nearest: own });
    return walk.errors;
  }

  /** Returns the program of an expression, or null if it does not compile. */
  program(expression: string): CelProgram | null {
    const known = this.#programs.get(expression);
    if (known !== undefined) return known;
    const compiled = compileExpression(expression, variables, 'stored');
    const program = compiled.type === 'program' ? compiled.program : null;
    this.#programs.set(expression, program);
    return program;
  }
}

/** `nearest` is the correlation of the value, or else of the nearest value around it that has one. */
interface Before {
  readonly own: Correlation | undefined;
  readonly nearest: Correlation | undefined;
}

class Walk {
  readonly errors: FieldError[] = [];
  readonly #checker: RuleChecker;
  readonly #ratcheting: Ratcheting;
  /** True if no more rules are evaluated. */
  #isOver = false;
  readonly #budget: Budget = { units: ruleBudget };
  /** Converted objects and lists, because several rules can use the same value. */
  readonly #values = new Map<Json, CelValue>();

  constructor(checker: RuleChecker, ratcheting: Ratcheting) {
    this.#checker = checker;
    this.#ratcheting = ratcheting;
  }

  visit(value: Json, schema: StructuralSchema, path: string, before: Before): void {
    if (!schema.hasRules || value === null || this.#isOver) return;
    for (const rule of schema.rules) this.#apply(rule, value, schema, path, before);
    const below = (step: string | number): Before => {
      const own = before.own?.child(step);
      const isTypeName = path === '' && (step === 'kind' || step === 'apiVersion');
      return { own, nearest: isTypeName ? undefined : (own ?? before.nearest) };
    };
    const { items, properties } = schema;
    if (Array.isArray(value) && items?.hasRules === true) {
      for (const [index, item] of value.entries()) this.visit(item, items, at(path, index), below(index));
    }
    for (const [name, inner] of isJsonObject(value) ? Object.entries(value) : []) {
      const own = fieldSchema(schema, name);
      if (own?.hasRules === true) this.visit(inner, own, (properties.has(name) ? child : at)(path, name), below(name));
    }
  }

  #apply(rule: ValidationRule, value: Json, schema: StructuralSchema, path: string, before: Before): void {
    const program = this.#isOver ? null : this.#checker.program(rule.rule);
    const old = before.own?.old ?? undefined;
    if (program === null || (program.usesOldSelf && old === undefined && !rule.optionalOldSelf)) return;
    const { warnings, isOff = false } = this.#ratcheting;
    const isRatcheted = !isOff && !program.usesOldSelf && before.nearest?.isUnchanged === true;
    if (isRatcheted && warnings === undefined) return;
    const isNeeded = program.usesOldSelf || rule.messageExpression !== '';
    const oldSelf = isNeeded && old !== undefined ? this.#valueOf(old, schema) : undefined;
    const known = { self: this.#valueOf(value, schema), ...(oldSelf === undefined ? {} : { oldSelf }) };
    const given = rule.optionalOldSelf
      ? { ...known, oldSelf: new Optional(typeof old === 'object' ? plainValueOf(old) : oldSelf) }
      : known;
    const outcome = program.evaluate(given, this.#budget);
    if (outcome.type === 'value' && outcome.value === true) return;
    const type = schema.type ?? '';
    if (outcome.type === 'value') {
      const field = findField(rule.fieldPath, schema);
      const fieldPath = field.type === 'found' && field.path !== '' ? child(path, field.path) : path;
      const isWhole = type === 'object' || type === 'array';
      const error = ruleError(rule, fieldPath || '<nil>', isWhole ? undefined : value, this.#words(rule, known));
      if (isRatcheted) warnings?.add(formatFieldError(error));
      else this.errors.push(error);
      return;
    }
    this.#isOver = outcome.type === 'exhausted';
    const detail = this.#budget.units < 0 ? outOfBudget : failure(outcome, rule);
    this.errors.push(invalid(path === '' ? '<nil>' : path, type, detail));
  }

  #valueOf(value: Json, schema: StructuralSchema): CelValue {
    const known = this.#values.get(value);
    if (known !== undefined) return known;
    const made = celValueOf(value, schema);
    // Only objects and lists are cached. Equal strings can have different schemas.
    if (typeof value === 'object' && value !== null) this.#values.set(value, made);
    return made;
  }

  #words({ rule, message, messageExpression }: ValidationRule, known: Readonly<Record<string, CelValue>>): string {
    if (messageExpression !== '') {
      const outcome = this.#checker.program(messageExpression)?.evaluate(known, this.#budget);
      const text = outcome?.type === 'value' && typeof outcome.value === 'string' ? outcome.value.trim() : '';
      if (text !== '' && !text.includes('\n') && text.length <= messageLengthMax) return text;
    }
    return message.trim() === '' ? `failed rule: ${rule.trim()}` : message.trim();
  }
}

function failure({ type, message }: Exclude<CelOutcome, { readonly type: 'value' }>, rule: ValidationRule): string {
  const words = rule.message.trim() === '' ? rule.rule.trim() : rule.message.trim();
  if (type === 'exhausted') {
    return `'${message}': no further validation rules will be run due to call cost exceeds limit for rule: ${words}`;
  }
  if (!message.startsWith('no such overload')) return `${message} evaluating rule: ${words}`;
  return `'${message}': call arguments did not match a supported operator, function or macro signature for rule: ${words}`;
}

function ruleError({ reason }: ValidationRule, path: string, value: Json | undefined, detail: string): FieldError {
  const isWhole = value === undefined;
  switch (reason) {
    case 'FieldValueForbidden':
      return forbiddenField(path, detail);
    case 'FieldValueRequired':
      return required(path, detail);
    case 'FieldValueDuplicate':
      return isWhole ? duplicateWhole(path) : duplicate(path, value);
    default:
      return isWhole ? invalidWhole(path, detail) : invalid(path, value, detail);
  }
}
