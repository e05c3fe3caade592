/**
 * Validates the CEL expressions of x-kubernetes-validations. They must compile, they can use `oldSelf` only where the
 * old value can be found, and they must not be too expensive. The schema must be structural, because types and sizes
 * depend on it.
 * Models apiextensions-apiserver pkg/apis/apiextensions/validation.
 */

import type { Sliced } from '../../../base/slices.ts';
import { times } from '../../api/cel/call-costs.ts';
import type { Variables } from '../../api/cel/check.ts';
import { type CelProgram, compileExpression, type ExpressionAge } from '../../api/cel/compile.ts';
import { optionalOf, type StaticType } from '../../api/cel/types.ts';
import { at, child, type FieldError, formatFieldError, internalFieldError, invalid } from '../../api/field-error.ts';
import { fieldOf, isJsonObject, itemsOf, type JsonObject } from '../../api/json/json.ts';
import { celTypeOf, hasCelType, requestBytesMax, type SizedType } from '../structural/cel-types.ts';
import { type StructuralSchema, structuralSchema, type ValidationRule } from '../structural/schema.ts';
import { occurrencesWithin, RuleCosts } from './rule-costs.ts';
import { memberSchemas } from './schema-tree.ts';
import { validateListType } from './validate-list-type.ts';

interface SchemaPosition {
  readonly path: string;
  /** How many values can be at this place in one object. It is infinite if the schema sets no limit. */
  readonly occurrences: number;
  /** The path of the outermost list whose items cannot be matched with their old values. */
  readonly uncorrelated: string | undefined;
  /** The errors in keywords. One at or below a node keeps its rules from being checked. */
  readonly known: readonly FieldError[];
  /** True below a node with rules. There, a node takes its type from its parent. */
  readonly isBelowRules: boolean;
  /** Why the parent has no type for this node. */
  readonly typeProblem: string | undefined;
}

/** Compiling a character of a rule takes as long as decoding this many bytes, while the code is cold. */
const bytesPerCharacter = 64;

const untyped =
  'internal error: failed to construct type information for x-kubernetes-validations rules: ' +
  'unable to convert structural schema to CEL declarations';
const misplaced = 'failed to convert to declType for CEL validation rules';

/** Returns the texts of all rules and message expressions in a schema. */
export function expressionsIn(tree: JsonObject): string[] {
  const own = itemsOf(tree['x-kubernetes-validations'])
    .filter(isJsonObject)
    .flatMap(({ rule = '', messageExpression = '' }) => [String(rule), String(messageExpression)]);
  return own.concat(memberSchemas(tree, '').flatMap((member) => expressionsIn(member.tree)));
}

/**
 * Returns the errors in the rules of an object's schema. Nodes that contain one of the `known` errors are skipped.
 * `stored` has the expressions of the definition before an update.
 */
export function* validateExpressions(
  tree: JsonObject,
  path: string,
  known: readonly FieldError[],
  stored: ReadonlySet<string>,
): Sliced<FieldError[]> {
  const schema = structuralSchema(tree);
  if (!schema.hasRules) return [];
  const walk = new Walk(stored);
  const root = { path, occurrences: 1, uncorrelated: undefined, known, isBelowRules: false, typeProblem: undefined };
  yield* walk.visit(tree, schema, root, true);
  return [...walk.errors, ...walk.costs.total(path)];
}

class Walk {
  readonly errors: FieldError[] = [];
  readonly costs = new RuleCosts();
  readonly #stored: ReadonlySet<string>;

  constructor(stored: ReadonlySet<string>) {
    this.#stored = stored;
  }

  *visit(tree: JsonObject, schema: StructuralSchema, position: SchemaPosition, isRoot: boolean): Sliced<void> {
    if (!schema.hasRules) return;
    const { path, uncorrelated, known } = position;
    const occurrences = times(position.occurrences, occurrencesWithin(schema));
    const isBelowRules = position.isBelowRules || schema.rules.length > 0;
    const typeProblem = position.typeProblem ?? (isBelowRules && !hasCelType(schema) ? untyped : undefined);
    const below = { occurrences, uncorrelated, known, isBelowRules, typeProblem };
    const problemOfMembers = (container: 'array' | 'object'): string | undefined =>
      typeProblem ?? (isBelowRules && (schema.isIntOrString || schema.type !== container) ? misplaced : undefined);
    const properties = fieldOf(tree, 'properties');
    for (const [name, inner] of schema.properties) {
      const own = isJsonObject(properties) ? fieldOf(properties, name) : undefined;
      yield* this.#enter(own, inner, { ...below, path: at(child(path, 'properties'), name) });
    }
    if (typeof schema.additionalProperties === 'object') {
      const inner = { ...below, typeProblem: problemOfMembers('object'), path: child(path, 'additionalProperties') };
      yield* this.#enter(fieldOf(tree, 'additionalProperties'), schema.additionalProperties, inner);
    }
    if (schema.items !== undefined) {
      // The items of a list without keys cannot be matched with their old values.
      const inner = {
        ...below,
        typeProblem: problemOfMembers('array'),
        uncorrelated: uncorrelated ?? (schema.listType === 'map' ? undefined : path),
      };
      // The errors of a list type belong to the list, even if they name a keyword of its items.
      const ofList = new Set(validateListType(tree, path).map(formatFieldError));
      const ofItems = known.filter((error) => !ofList.has(formatFieldError(error)));
      yield* this.#enter(fieldOf(tree, 'items'), schema.items, {
        ...inner,
        known: ofItems,
        path: child(path, 'items'),
      });
    }
    if (schema.rules.length === 0 || known.some(({ field }) => field.startsWith(`${path}.`))) return;
    yield* this.#rules(tree, schema, position, isRoot);
  }

  *#enter(tree: unknown, schema: StructuralSchema, position: SchemaPosition): Sliced<void> {
    if (isJsonObject(tree)) yield* this.visit(tree, schema, position, schema.isEmbeddedResource);
  }

  *#rules(tree: JsonObject, schema: StructuralSchema, position: SchemaPosition, isRoot: boolean): Sliced<void> {
    const self = celTypeOf(schema, isRoot);
    if (self === undefined || position.typeProblem !== undefined) {
      this.errors.push(
        internalFieldError(child(position.path, 'x-kubernetes-validations'), position.typeProblem ?? untyped),
      );
      return;
    }
    const sent = fieldOf(tree, 'x-kubernetes-validations') as readonly JsonObject[];
    for (const [index, rule] of schema.rules.entries()) {
      const path = at(child(position.path, 'x-kubernetes-validations'), index);
      this.#rule(rule, sent[index] as JsonObject, { ...position, path }, self);
      yield (rule.rule.length + rule.messageExpression.length) * bytesPerCharacter;
    }
  }

  #rule(rule: ValidationRule, sent: JsonObject, position: SchemaPosition, self: SizedType): void {
    const variables = ruleVariables(rule, self);
    const path = child(position.path, 'rule');
    const program = this.#compiled(rule.rule, variables, 'bool', path, sent);
    if (rule.messageExpression !== '' && program !== undefined)
      this.#message(rule.messageExpression, variables, position, sent, self);
    if (program?.usesOldSelf !== true && fieldOf(sent, 'optionalOldSelf') !== undefined) {
      const detail = 'may not be set if oldSelf is not used in rule';
      this.errors.push(invalid(child(position.path, 'optionalOldSelf'), rule.optionalOldSelf, detail));
    }
    if (program === undefined) return;
    // If the schema sets no limit, the size of a request does.
    const most = Number.isFinite(position.occurrences)
      ? position.occurrences
      : Math.floor(requestBytesMax / (self.bytesMin + 1));
    const cost = times(program.costMax(self), most);
    this.errors.push(...this.costs.count(path, cost, 'estimated rule cost'));
    const { uncorrelated } = position;
    if (program.usesOldSelf && uncorrelated !== undefined) {
      const detail = `oldSelf cannot be used on the uncorrelatable portion of the schema within ${uncorrelated}`;
      this.errors.push(invalid(path, rule.rule, detail));
    }
  }

  #message(text: string, variables: Variables, position: SchemaPosition, sent: JsonObject, self: SizedType): void {
    const path = child(position.path, 'messageExpression');
    const program = this.#compiled(text, variables, 'string', path, sent);
    if (program === undefined) return;
    this.errors.push(...this.costs.count(path, program.costMax(self), 'estimated messageExpression cost'));
  }

  #compiled(
    text: string,
    variables: Variables,
    wanted: 'bool' | 'string',
    path: string,
    sent: JsonObject,
  ): CelProgram | undefined {
    const compiled = compileTyped(text, variables, wanted, this.#stored.has(text) ? 'stored' : 'new');
    if (typeof compiled !== 'string') return compiled;
    this.errors.push(invalid(path, sent, compiled));
    return undefined;
  }
}

/** Returns an error for each rule of a schema that does not compile. `path` is that of the schema's default. */
export function uncompiledRules(schema: StructuralSchema, path: string): FieldError[] {
  const self = celTypeOf(schema, schema.isEmbeddedResource);
  if (self === undefined) {
    const detail = `rule compiler initialization error: ${misplaced}`;
    return schema.rules.length === 0 ? [] : [invalid(path, schema.type ?? '', detail)];
  }
  return schema.rules.flatMap((rule) => {
    const compiled =
      rule.rule.trim() === '' ? undefined : compileTyped(rule.rule, ruleVariables(rule, self), 'bool', 'stored');
    return typeof compiled === 'string' ? [invalid(path, schema.type ?? '', `rule compile error: ${compiled}`)] : [];
  });
}

function ruleVariables({ optionalOldSelf }: ValidationRule, self: StaticType): Variables {
  return new Map([
    ['self', self],
    ['oldSelf', optionalOldSelf ? optionalOf(self) : self],
  ]);
}

/** Returns the program, or why there is none. */
function compileTyped(
  text: string,
  variables: Variables,
  wanted: 'bool' | 'string',
  age: ExpressionAge,
): CelProgram | string {
  const compiled = compileExpression(text, variables, age);
  const isMessage = wanted === 'string';
  if (compiled.type === 'malformed')
    return `${isMessage ? 'messageExpression ' : ''}compilation failed: ${compiled.message}`;
  if (compiled.result.name === wanted) return compiled.program;
  return isMessage ? 'messageExpression must evaluate to a string' : 'cel expression must evaluate to a bool';
}
