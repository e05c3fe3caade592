/**
 * The interpreter for CEL expressions. Each operation has a cost, in the units of Kubernetes. There is a limit for each
 * evaluation, and one for all evaluations that share a budget. An evaluation that exceeds a limit fails, so that no
 * rule can block a thread. `&&`, `||`, `all` and `exists` ignore an error if the other operands decide the result.
 * Models google/cel-go interpreter and apiserver pkg/apis/cel/config.go.
 */

import { actualFunctionCost, actualOperatorCost, resultCost } from './actual-costs.ts';
import { listCost, mapCost, objectCost } from './call-costs.ts';
import { type Overload, overloadsOf } from './functions.ts';
import { type Evaluator, evaluateMacro, macroOf } from './macros.ts';
import { ObjectValue } from './objects.ts';
import { operators } from './operators.ts';
import { invocationOf, type Node, type ObjectNode, sidesOf } from './syntax.ts';
import {
  type CelValue,
  EvaluationError,
  listItems,
  mapKey,
  memberOf,
  noOverload,
  Optional,
  readable,
  type Scope,
  TypeValue,
  typeName,
  typeNames,
} from './values.ts';

/** The budget is used up. Unlike other errors, this one is never ignored. */
export class BudgetError extends Error {}

/** The remaining cost for all evaluations that share this budget. It is negative after the budget is used up. */
export interface Budget {
  units: number;
}

/** The maximum cost of one evaluation, which takes about a tenth of a second. */
const unitsPerCall = 1_000_000;

export class Evaluation implements Evaluator {
  readonly #budget: Budget;
  #left = unitsPerCall;

  constructor(budget: Budget) {
    this.#budget = budget;
  }

  spend(units: number): void {
    this.#budget.units -= units;
    this.#left -= units;
    if (this.#left < 0 || this.#budget.units < 0) {
      throw new BudgetError('operation cancelled: actual cost limit exceeded');
    }
  }

  run(node: Node, scope: Scope | null): CelValue {
    switch (node.op) {
      case 'value':
        return node.args as CelValue;
      case 'id':
        this.spend(typeNames.has(node.args as string) ? 0 : 1);
        return readable(lookUp(scope, node.args as string));
      case '.':
      case '.?':
        return this.#select(node, scope);
      case '[]':
      case '[?]':
        return this.#index(node, scope);
      case 'list':
        if (!isConstant(node)) this.spend(listCost);
        return (node.args as readonly Node[]).flatMap((item) => this.#element(item, scope));
      case 'type':
        return new TypeValue(node.args as string);
      case 'map':
        return this.#map(node.args as readonly (readonly [Node, Node])[], scope);
      case 'object':
        return this.#object(node.args as ObjectNode, scope);
      case '?:':
        return this.#choose(node.args as readonly [Node, Node, Node], scope);
      case '&&':
      case '||':
        return this.#decide(node, scope);
      case 'call':
      case 'rcall':
        return this.#call(node, scope);
      default:
        return this.#operate(node, scope);
    }
  }

  /** Evaluates a condition. Throws if the result is not a boolean. */
  test(node: Node, scope: Scope | null): boolean {
    const value = this.run(node, scope);
    if (typeof value !== 'boolean') throw noOverload();
    return value;
  }

  /** Does the same as `test`, but returns errors instead of throwing them. */
  attempt(node: Node, scope: Scope | null): boolean | EvaluationError {
    try {
      return this.test(node, scope);
    } catch (error: unknown) {
      if (error instanceof EvaluationError) return error;
      throw error;
    }
  }

  #select(node: Node, scope: Scope | null): CelValue {
    const [target, name] = node.args as readonly [Node, string];
    this.spend(1);
    return this.#member(this.run(target, scope), name, node.op === '.?');
  }

  #index(node: Node, scope: Scope | null): CelValue {
    const [target, key] = sidesOf(node);
    this.spend(1);
    return this.#member(this.run(target, scope), this.run(key, scope), node.op === '[?]');
  }

  /** Returns a member. A member of an optional is optional, too. */
  #member(target: CelValue, key: CelValue, isOptional: boolean): CelValue {
    if (target instanceof Optional) {
      return new Optional(target.value === undefined ? undefined : memberOf(target.value, key));
    }
    const found = memberOf(target, key);
    if (isOptional) return new Optional(found);
    if (found !== undefined) return found;
    const isList = listItems(target) !== undefined;
    throw new EvaluationError(isList ? `index out of bounds: ${String(key)}` : `no such key: ${textOf(key)}`);
  }

  #map(entries: readonly (readonly [Node, Node])[], scope: Scope | null): CelValue {
    const map = new Map<CelValue, CelValue>();
    if (!entries.flat().every(isConstant)) this.spend(mapCost);
    for (const [key, value] of entries) {
      const isOptional = key.op === '?_';
      const own = mapKey(this.run(isOptional ? (key.args as Node) : key, scope));
      const found = this.run(value, scope);
      const present = isOptional ? optionalValue(found) : found;
      if (present !== undefined) map.set(own, present);
    }
    return map;
  }

  #object({ type, fields }: ObjectNode, scope: Scope | null): CelValue {
    const own = new Map<string, CelValue>();
    this.spend(objectCost);
    for (const [name, value] of fields) for (const found of this.#element(value, scope)) own.set(name, found);
    return new ObjectValue(type, own);
  }

  /** Returns the items for an element of a list: none for an optional element without a value, otherwise one. */
  #element(node: Node, scope: Scope | null): readonly CelValue[] {
    if (node.op !== '?_') return [this.run(node, scope)];
    const value = optionalValue(this.run(node.args as Node, scope));
    return value === undefined ? [] : [value];
  }

  #choose([condition, positive, negative]: readonly [Node, Node, Node], scope: Scope | null): CelValue {
    return this.run(this.test(condition, scope) ? positive : negative, scope);
  }

  #decide(node: Node, scope: Scope | null): boolean {
    const decisive = node.op === '||';
    const [left, right] = sidesOf(node);
    const first = this.attempt(left, scope);
    if (first === decisive) return decisive;
    const second = this.test(right, scope);
    if (second === decisive || typeof first === 'boolean') return second;
    throw first;
  }

  #call(node: Node, scope: Scope | null): CelValue {
    const macro = macroOf(node);
    if (macro !== undefined) return evaluateMacro(this, macro, node, scope);
    const { name, receiver } = invocationOf(node);
    const { overloads, args } = callOf(node);
    const values = this.#arguments(name, args, scope);
    const fitting = overloads.find(({ accepts }) => accepts(values));
    if (fitting === undefined) throw noOverload();
    const own = receiver === undefined || fitting.isMember ? name : `${String(receiver.args)}.${name}`;
    this.spend(actualFunctionCost(own, values, fitting.isMember));
    const result = fitting.run(...values);
    this.spend(resultCost(own, result));
    return result;
  }

  /** The alternative to an optional is evaluated only if it is needed: `self.?a.orValue(self.b)` works without `b`. */
  #arguments(name: string, args: readonly Node[], scope: Scope | null): CelValue[] {
    if (name !== 'or' && name !== 'orValue') return args.map((arg) => this.run(arg, scope));
    const [optional, alternative] = args as readonly [Node, Node];
    const found = this.run(optional, scope);
    return [found, optionalValue(found) === undefined ? this.run(alternative, scope) : found];
  }

  #operate(node: Node, scope: Scope | null): CelValue {
    const isUnary = node.op === '!_' || node.op === '-_';
    const values = (isUnary ? [node.args as Node] : sidesOf(node)).map((each) => this.run(each, scope));
    const [first = null, second = null] = values;
    // If the right side is constant, Kubernetes uses a lookup table, which costs nothing.
    const isLookUp = node.op === 'in' && isConstant(sidesOf(node)[1]);
    if (!isLookUp) this.spend(isUnary ? 1 : actualOperatorCost(node.op, first, second));
    const result = operators[node.op]?.(first, second);
    if (result === undefined) throw noOverload();
    return result;
  }
}

/**
 * Returns the possible overloads of a call, and all its arguments. In `lists.range(1)`, `lists` is part of the name,
 * not a receiver.
 */
export function callOf(node: Node): { readonly overloads: readonly Overload[]; readonly args: readonly Node[] } {
  const { name, receiver, args } = invocationOf(node);
  if (receiver === undefined) return { overloads: overloadsOf(name, false), args };
  const qualified = receiver.op === 'id' ? overloadsOf(`${receiver.args as string}.${name}`, false) : [];
  return qualified.length > 0
    ? { overloads: qualified, args }
    : { overloads: overloadsOf(name, true), args: [receiver, ...args] };
}

/**
 * Returns whether a node is constant. Kubernetes creates constant lists and maps once, when it compiles the expression,
 * so they cost nothing.
 */
function isConstant({ op, args }: Node): boolean {
  return op === 'value' || (op === 'list' && (args as readonly Node[]).every(isConstant));
}

function optionalValue(value: CelValue): CelValue | undefined {
  if (!(value instanceof Optional)) throw noOverload();
  return value.value;
}

function lookUp(scope: Scope | null, name: string): CelValue {
  for (let binding = scope; binding !== null; binding = binding.outer) if (binding.name === name) return binding.value;
  if (typeNames.has(name)) return new TypeValue(name);
  throw new EvaluationError(`no such attribute(s): ${name}`);
}

function textOf(key: CelValue): string {
  return typeof key === 'string' || typeof key === 'bigint' ? String(key) : typeName(key);
}
