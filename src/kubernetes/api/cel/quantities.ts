/**
 * CEL functions for resource quantities, as in `quantity('1Gi').asInteger()`. Models apiserver
 * pkg/cel/library/quantity.go.
 */
import {
  addQuantities,
  compareQuantities,
  formatQuantity,
  parseQuantity,
  type Quantity,
  quantityProblem,
  subtractQuantities,
} from '../quantity.ts';
import type { FunctionTable } from './function-table.ts';
import { type CelValue, EvaluationError, nanosPerSecond, OpaqueValue } from './values.ts';

/** Quantities are stored in billionths, like times. */
const nanosPerUnit = nanosPerSecond;

class Amount extends OpaqueValue {
  readonly type = 'kubernetes.Quantity';
  readonly quantity: Quantity;
  constructor(quantity: Quantity) {
    super();
    this.quantity = quantity;
  }
  get identity(): string {
    return formatQuantity({ ...this.quantity, format: 'decimal' });
  }
}

function parsed(text: string): Amount {
  const quantity = parseQuantity(text);
  if (quantity === undefined) throw new EvaluationError(quantityProblem);
  return new Amount(quantity);
}

function compare(left: Amount, right: Amount): number {
  return compareQuantities(left.quantity, right.quantity);
}

function isWhole({ quantity: { nanos } }: Amount): boolean {
  const value = nanos / nanosPerUnit;
  // Parsing clamps to 64 bits, so a value at the limit is assumed to have overflowed.
  return nanos % nanosPerUnit === 0n && value < 2n ** 63n - 1n && value > 1n - 2n ** 63n;
}

function asInteger(amount: Amount): bigint {
  if (!isWhole(amount)) throw new EvaluationError('cannot convert value to integer');
  return amount.quantity.nanos / nanosPerUnit;
}

function sign({ quantity: { nanos } }: Amount): bigint {
  return nanos === 0n ? 0n : nanos < 0n ? -1n : 1n;
}

function whole(value: bigint): Quantity {
  return { nanos: value * nanosPerUnit, format: 'decimal' };
}

const type = 'kubernetes.Quantity';

export const quantityFunctions: FunctionTable = {
  quantity: [[`(string) ${type}`, parsed]],
  isQuantity: [['(string) bool', (text: string) => parseQuantity(text) !== undefined]],
  sign: [[`(${type}) int`, sign]],
  isGreaterThan: [[`${type}.(${type}) bool`, (left: Amount, right: Amount) => compare(left, right) > 0]],
  isLessThan: [[`${type}.(${type}) bool`, (left: Amount, right: Amount) => compare(left, right) < 0]],
  compareTo: [[`${type}.(${type}) int`, (left: Amount, right: Amount) => BigInt(compare(left, right))]],
  asApproximateFloat: [[`${type}.() double`, ({ quantity }: Amount) => Number(quantity.nanos) / Number(nanosPerUnit)]],
  asInteger: [[`${type}.() int`, asInteger]],
  isInteger: [[`${type}.() bool`, isWhole]],
  add: [
    [
      `${type}.(${type}) ${type}`,
      (one: Amount, other: Amount) => new Amount(addQuantities(one.quantity, other.quantity)),
    ],
    [`${type}.(int) ${type}`, (one: Amount, value: bigint) => new Amount(addQuantities(one.quantity, whole(value)))],
  ],
  sub: [
    [
      `${type}.(${type}) ${type}`,
      (one: Amount, other: Amount) => new Amount(subtractQuantities(one.quantity, other.quantity)),
    ],
    [
      `${type}.(int) ${type}`,
      (one: Amount, value: bigint) => new Amount(subtractQuantities(one.quantity, whole(value))),
    ],
  ],
};

/** Parses a quantity. Throws EvaluationError for an invalid text. */
export function quantityValue(text: string): CelValue {
  return parsed(text);
}
