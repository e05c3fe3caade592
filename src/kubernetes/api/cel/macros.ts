/**
 * CEL macros. They look like calls, but evaluate their arguments once for each item (`all`, `map`), or not at all
 * (`has`). Macros with one variable iterate over the items of a list or the keys of a map. Macros with two variables
 * iterate over indexes and items, or keys and values.
 * Models google/cel-go parser/macro.go, ext/comprehensions.go, ext/lists.go sortBy.
 */

import { copying, loopCost } from './call-costs.ts';
import { invocationOf, type Node } from './syntax.ts';
import {
  type CelValue,
  compareValues,
  EvaluationError,
  isMap,
  listItems,
  mapKey,
  memberOf,
  noOverload,
  Optional,
  type Scope,
  typeName,
} from './values.ts';

type MacroKind = 'has' | 'bind' | 'optional' | 'loop';

export interface Macro {
  readonly name: string;
  readonly kind: MacroKind;
  /** The number of variables of the macro. */
  readonly variables: number;
}

/** All macros by name and number of arguments. */
const macros: ReadonlyMap<string, Macro> = new Map([
  ...['all', 'exists', 'exists_one', 'existsOne'].flatMap((name) => [loop(name, 2, 1), loop(name, 3, 2)]),
  loop('map', 2, 1),
  loop('map', 3, 1),
  loop('filter', 2, 1),
  loop('sortBy', 2, 1),
  ...['transformList', 'transformMap', 'transformMapEntry'].flatMap((name) => [loop(name, 3, 2), loop(name, 4, 2)]),
  ...['optMap', 'optFlatMap'].map((name): [string, Macro] => [`${name} 2`, { name, kind: 'optional', variables: 1 }]),
]);

function loop(name: string, count: number, variables: number): [string, Macro] {
  return [`${name} ${count}`, { name, kind: 'loop', variables }];
}

/** Returns the macro that a call uses, or undefined if it calls a function. */
export function macroOf(node: Node): Macro | undefined {
  const { name, receiver, args } = invocationOf(node);
  if (receiver === undefined)
    return name === 'has' && args.length === 1 ? { name, kind: 'has', variables: 0 } : undefined;
  if (name === 'bind' && args.length === 3 && receiver.args === 'cel') return { name, kind: 'bind', variables: 1 };
  return macros.get(`${name} ${args.length}`);
}

/** Returns the names of a macro's variables. Returns undefined if an argument that should be a name is not one. */
export function variablesOf({ variables }: Macro, node: Node): readonly string[] | undefined {
  const names = invocationOf(node).args.slice(0, variables);
  return names.every(({ op }) => op === 'id') ? names.map(({ args }) => args as string) : undefined;
}

/** Evaluates the arguments of a macro with the macro's variables in scope. */
export interface Evaluator {
  /** Adds the cost of the macro itself. */
  spend(units: number): void;
  run(node: Node, scope: Scope | null): CelValue;
  /** Evaluates a condition. Throws if the result is not a boolean. */
  test(node: Node, scope: Scope | null): boolean;
  /** Does the same as `test`, but returns errors instead of throwing them. */
  attempt(node: Node, scope: Scope | null): boolean | EvaluationError;
}

export function evaluateMacro(evaluator: Evaluator, macro: Macro, node: Node, scope: Scope | null): CelValue {
  const { receiver, args } = invocationOf(node);
  if (macro.kind === 'has') return has(evaluator, args[0] as Node, scope);
  const [name = '', second = ''] = variablesOf(macro, node) ?? [];
  if (macro.kind === 'bind') {
    const value = evaluator.run(args[1] as Node, scope);
    return evaluator.run(args[2] as Node, { name, value, outer: scope });
  }
  const target = evaluator.run(receiver as Node, scope);
  if (macro.kind === 'optional') {
    if (!(target instanceof Optional)) throw noOverload();
    // The check whether there is a value has a cost, too.
    evaluator.spend(1);
    if (target.value === undefined) return target;
    evaluator.spend(1);
    const result = evaluator.run(args[1] as Node, { name, value: target.value, outer: scope });
    return macro.name === 'optMap' ? new Optional(result) : result;
  }
  const rounds = roundsOf(target, macro.variables).map(([value, other]): Scope => {
    const first = { name, value, outer: scope };
    return macro.variables === 1 ? first : { name: second, value: other, outer: first };
  });
  return evaluateLoop(evaluator, macro.name, args.slice(macro.variables), rounds, target);
}

function has(evaluator: Evaluator, { args }: Node, scope: Scope | null): boolean {
  const [target, name] = args as readonly [Node, string];
  const value = evaluator.run(target, scope);
  const own = value instanceof Optional ? value.value : value;
  return own !== undefined && memberOf(own, name) !== undefined;
}

function roundsOf(target: CelValue, variables: number): readonly (readonly [CelValue, CelValue])[] {
  if (isMap(target)) return [...target];
  const items = listItems(target);
  if (items !== undefined) return items.map((item, index) => (variables === 1 ? [item, null] : [BigInt(index), item]));
  const type = typeName(target);
  throw new EvaluationError(
    variables === 1 ? `got '${type}', expected iterable type` : `unsupported comprehension range type: ${type}`,
  );
}

function evaluateLoop(
  evaluator: Evaluator,
  name: string,
  bodies: readonly Node[],
  rounds: readonly Scope[],
  target: CelValue,
): CelValue {
  const body = bodies.at(-1) as Node;
  const condition = bodies.length > 1 ? bodies[0] : undefined;
  // The initial empty list is a constant.
  const { round: roundCost, end } = loopCost(name);
  evaluator.spend(end);
  const isChosen = (test: Node, round: Scope): boolean => {
    const isGood = evaluator.test(test, round);
    evaluator.spend(isGood ? roundCost : 1);
    return isGood;
  };
  const chosen = (): readonly Scope[] => {
    if (condition !== undefined) return rounds.filter((round) => isChosen(condition, round));
    evaluator.spend(rounds.length * roundCost);
    return rounds;
  };
  switch (name) {
    case 'all':
      return quantified(evaluator, body, rounds, false, roundCost);
    case 'exists':
      return quantified(evaluator, body, rounds, true, roundCost);
    case 'exists_one':
    case 'existsOne':
      return rounds.filter((round) => isChosen(body, round)).length === 1;
    case 'filter':
      return rounds.filter((round) => isChosen(body, round)).map(({ value }) => value);
    case 'map':
    case 'transformList':
      return chosen().map((round) => evaluator.run(body, round));
    case 'transformMap':
      return new Map(chosen().map((round) => [(round.outer as Scope).value, evaluator.run(body, round)]));
    case 'transformMapEntry':
      return mapOfEntries(chosen().flatMap((round) => entriesOf(evaluator.run(body, round))));
    default:
      evaluator.spend(copying(rounds.length ** 2, 2));
      return sortedBy(
        listItems(target) ?? [],
        chosen().map((round) => evaluator.run(body, round)),
      );
  }
}

/** Evaluates `all` and `exists`. An error matters only if no other item decides the result. */
function quantified(
  evaluator: Evaluator,
  body: Node,
  rounds: readonly Scope[],
  decisive: boolean,
  roundCost: number,
): boolean {
  let problem: EvaluationError | undefined;
  for (const round of rounds) {
    evaluator.spend(roundCost);
    const outcome = evaluator.attempt(body, round);
    if (outcome === decisive) return decisive;
    if (outcome instanceof EvaluationError) problem ??= outcome;
  }
  if (problem !== undefined) throw problem;
  return !decisive;
}

function mapOfEntries(entries: readonly (readonly [CelValue, CelValue])[]): CelValue {
  const map = new Map(entries);
  if (map.size < entries.length) throw new EvaluationError('insert failed: key already exists');
  return map;
}

function entriesOf(value: CelValue): readonly (readonly [CelValue, CelValue])[] {
  if (!isMap(value)) throw noOverload();
  return [...value].map(([key, inner]) => [mapKey(key), inner]);
}

export function sortedBy(items: readonly CelValue[], keys: readonly CelValue[]): CelValue {
  const order = items.map((_, index) => index);
  order.sort((left, right) => {
    const result = compareValues(keys[left] as CelValue, keys[right] as CelValue);
    if (result === undefined) throw noOverload();
    return result;
  });
  return order.map((index) => items[index] as CelValue);
}
