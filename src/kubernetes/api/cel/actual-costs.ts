/**
 * Computes the runtime cost of CEL operators and functions from their actual arguments, for the cost budget of an
 * evaluation. The costs are those of Kubernetes, except that operations which are cheap in cel-go but slow here, such
 * as comparing large objects, have a minimum cost that grows with the number of nested values ("parts").
 */
import { copying, functionCost, type Operand, operatorCost, reading, times } from './call-costs.ts';
import { type CelValue, isMap, listItems, partsOf, typeName } from './values.ts';

/** How many parts of a value can be read for one unit of cost. */
const partsPerUnit = 5;

/** Functions that do not read the content of their arguments. */
const idle: ReadonlySet<string> = new Set(['type', 'dyn', 'orValue', 'or', 'value', 'hasValue', 'optional.of']);

class ActualOperand implements Operand {
  readonly #value: CelValue;

  constructor(value: CelValue) {
    this.#value = value;
  }

  get size(): number {
    return sizeOf(this.#value);
  }

  get type(): string {
    return typeName(this.#value);
  }

  get itemType(): string | undefined {
    const first = listItems(this.#value)?.[0];
    return first === undefined ? undefined : typeName(first);
  }

  get traversal(): number {
    const value = this.#value;
    const items = listItems(value);
    if (items === undefined)
      return typeof value === 'string' || value instanceof Uint8Array ? reading(value.length) : 1;
    const first = items[0];
    const isText = typeof first === 'string' || first instanceof Uint8Array;
    return times(items.length, isText ? Math.max(1, reading(first.length)) : 1);
  }
}

function sizeOf(value: CelValue): number {
  if (typeof value === 'string' || value instanceof Uint8Array) return value.length;
  return listItems(value)?.length ?? (isMap(value) ? value.size : 1);
}

/** Returns the cost of an operator with these operands. */
export function actualOperatorCost(name: string, left: CelValue, right: CelValue): number {
  const cost = operatorCost(name, [new ActualOperand(left), new ActualOperand(right)]);
  const isSimple = typeof left !== 'object' && typeof right !== 'object';
  if (isSimple || name === '+') return cost;
  // A comparison reads at most as many parts as the smaller value has. `in` can compare the item with the whole list.
  const parts = name === 'in' ? (isMap(right) ? 1 : partsOf(right)) : Math.min(partsOf(left), partsOf(right));
  return Math.max(cost, Math.floor(parts / partsPerUnit));
}

/** Returns the cost of a function. With `isMember`, the first value is the receiver. */
export function actualFunctionCost(name: string, values: readonly CelValue[], isMember: boolean): number {
  if (idle.has(name)) return 1;
  const operands = values.map((value) => new ActualOperand(value));
  const parts = values.reduce<number>((sum, value) => sum + partsOf(value), 0);
  return Math.max(functionCost(name, operands, isMember), Math.floor(parts / partsPerUnit));
}

/** Returns the additional cost of a function that depends on the size of its result. */
export function resultCost(name: string, result: CelValue): number {
  switch (name) {
    case 'join':
      return reading(sizeOf(result), 2);
    case 'slice':
    case 'flatten':
    case 'lists.range':
      return copying(sizeOf(result)) - 1;
    default:
      return 0;
  }
}
