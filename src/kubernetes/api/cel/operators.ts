/**
 * The CEL operators. They return undefined if they do not support the types of their operands. Models google/cel-go
 * common/types.
 */
import {
  type CelValue,
  compareValues,
  Duration,
  EvaluationError,
  equalValues,
  inRange,
  isMap,
  joinLists,
  listItems,
  memberOf,
  Timestamp,
  Uint,
} from './values.ts';

type Operator = (left: CelValue, right: CelValue) => CelValue | undefined;

export const operators: Readonly<Record<string, Operator>> = {
  '==': equalValues,
  '!=': differs,
  '<': (left, right) => compared(left, right, (order) => order < 0),
  '<=': (left, right) => compared(left, right, (order) => order <= 0),
  '>': (left, right) => compared(left, right, (order) => order > 0),
  '>=': (left, right) => compared(left, right, (order) => order >= 0),
  in: isIn,
  '!_': (value) => (typeof value === 'boolean' ? !value : undefined),
  '-_': negated,
  '+': add,
  '-': subtract,
  '*': (left, right) =>
    calculated(
      left,
      right,
      (one, other) => one * other,
      (one, other) => one * other,
    ),
  '/': (left, right) =>
    calculated(
      left,
      right,
      (one, other) => one / nonZero(other, 'division'),
      (one, other) => one / other,
    ),
  '%': (left, right) => calculated(left, right, (one, other) => one % nonZero(other, 'modulus')),
};

function compared(left: CelValue, right: CelValue, holds: (order: number) => boolean): boolean | undefined {
  const order = compareValues(left, right);
  return order === undefined ? undefined : holds(order);
}

/** Values whose comparison fails at an unreadable part count as different. */
function differs(left: CelValue, right: CelValue): boolean {
  try {
    return !equalValues(left, right);
  } catch (error: unknown) {
    if (error instanceof EvaluationError) return true;
    throw error;
  }
}

function isIn(value: CelValue, container: CelValue): boolean | undefined {
  if (isMap(container)) return memberOf(container, value) !== undefined;
  return listItems(container)?.some((item) => equalValues(item, value));
}

function negated(value: CelValue): CelValue | undefined {
  if (typeof value === 'bigint') return inRange(-value);
  return typeof value === 'number' ? -value : undefined;
}

/** Applies an arithmetic operator. Both numbers must have the same type. */
function calculated(
  left: CelValue,
  right: CelValue,
  whole: (left: bigint, right: bigint) => bigint,
  double?: (left: number, right: number) => number,
): CelValue | undefined {
  if (typeof left === 'bigint' && typeof right === 'bigint') return inRange(whole(left, right));
  if (typeof left === 'number' && typeof right === 'number') return double?.(left, right);
  return left instanceof Uint && right instanceof Uint ? new Uint(whole(left.value, right.value)) : undefined;
}

function nonZero(value: bigint, operation: string): bigint {
  if (value === 0n) throw new EvaluationError(`${operation} by zero`);
  return value;
}

export function add(left: CelValue, right: CelValue): CelValue | undefined {
  if (typeof left === 'string' && typeof right === 'string') return left + right;
  if (left instanceof Uint8Array && right instanceof Uint8Array) return new Uint8Array([...left, ...right]);
  if (left instanceof Duration && right instanceof Duration) return new Duration(left.nanos + right.nanos);
  if (left instanceof Timestamp && right instanceof Duration) {
    return new Timestamp(left.nanos + right.nanos, left.offsetMinutes);
  }
  if (left instanceof Duration && right instanceof Timestamp) return new Timestamp(left.nanos + right.nanos);
  if (listItems(left) !== undefined && listItems(right) !== undefined) return joinLists(left, right);
  return calculated(
    left,
    right,
    (one, other) => one + other,
    (one, other) => one + other,
  );
}

function subtract(left: CelValue, right: CelValue): CelValue | undefined {
  if (left instanceof Duration && right instanceof Duration) return new Duration(left.nanos - right.nanos);
  if (left instanceof Timestamp && right instanceof Timestamp) return new Duration(left.nanos - right.nanos);
  if (left instanceof Timestamp && right instanceof Duration) return new Timestamp(left.nanos - right.nanos);
  return calculated(
    left,
    right,
    (one, other) => one - other,
    (one, other) => one - other,
  );
}
