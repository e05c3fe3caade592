/**
 * The costs of CEL operators and functions, in the units of Kubernetes and by the sizes of their operands. They are
 * used for two purposes: to estimate the maximum cost of an expression from the sizes that its schema allows, before
 * the expression is accepted; and to count the cost of an evaluation from the actual sizes.
 *
 * The costs must not change, because the estimates decide which rules a CustomResourceDefinition can have.
 * Models google/cel-go checker/cost.go, interpreter/runtimecost.go, ext/{lists,sets}.go and apiserver
 * pkg/cel/library/cost.go.
 */

/** One operand. For a member function, the first operand is the receiver. */
export interface Operand {
  /** The number of characters, bytes, items or entries; 1 for values without a size. */
  readonly size: number;
  /** The name of the type; `dyn` if it is unknown. */
  readonly type: string;
  /** The name of the type of a list's items. */
  readonly itemType?: string | undefined;
  /** The cost of reading the whole value. */
  readonly traversal: number;
}

type Cost = (first: Operand, second: Operand) => number;

export const listCost = 10;
export const mapCost = 30;
export const objectCost = 40;

/** The assumed length of the regular expression behind a named format. Expressions do not contain it. */
const formatPatternSize = 128;
const formatSize = 64;
/** The length of an IPv6 address in bytes. IPv4 addresses are shorter. */
const addressSize = 16;
const requirementCost = listCost + objectCost;
const authorizationCost = 350_000;
const nothing: Operand = { size: 0, type: 'null_type', traversal: 0 };

/** Multiplies numbers that can be infinite. Zero times infinity is zero. */
export function times(left: number, right: number): number {
  return left === 0 || right === 0 ? 0 : left * right;
}

/** Returns the cost of reading a string `count` times. */
export function reading(size: number, count = 1): number {
  return Math.ceil(size * (0.1 * count));
}

function matching(size: number, patternSize: number): number {
  return times(reading(size + 1), Math.ceil(patternSize * 0.25));
}

const read: Cost = ({ size }) => reading(size);
const readTwice: Cost = ({ size }) => reading(size, 2);
const traverse: Cost = ({ traversal }) => traversal;
const match: Cost = (text, pattern) => matching(text.size, pattern.size);
const select: Cost = (_check, { size }) => listCost + reading(size) + times(Math.ceil(size * 0.5), requirementCost);
/** The cost of sorting is that of comparing all items with each other. Strings cost more. */
export const sort: Cost = ({ size, itemType }) =>
  copying(times(size, size), ['string', 'bytes', 'dyn'].includes(itemType ?? '') ? 2.1 : 2);
const compareAll =
  (factor: number): Cost =>
  (left, right) =>
    times(times(left.size, right.size), factor) + 1;

/** Returns the cost of a function that makes a list. */
export function copying(size: number, factor = 1): number {
  return Math.ceil(times(size, factor)) + 1 + listCost;
}

function isText({ type }: Operand): boolean {
  return type === 'string' || type === 'bytes' || type === 'dyn';
}

/** Returns the cost of a conversion that reads only values of one type. */
function converting(type: string): Cost {
  return (operand) => {
    if (operand.type === type) return reading(operand.size);
    return operand.type === 'dyn' ? Math.max(1, reading(operand.size)) : 1;
  };
}

/** Types whose values are compared at constant cost. */
const small: ReadonlySet<string> = new Set([
  'net.IP',
  'net.CIDR',
  'kubernetes.Quantity',
  'kubernetes.Semver',
  ...['Authorizer', 'PathCheck', 'GroupCheck', 'ResourceCheck', 'Decision'].map(
    (name) => `kubernetes.authorization.${name}`,
  ),
]);

const compare: Cost = (left, right) => reading(Math.min(left.size, right.size));
const equal: Cost = (left, right) => {
  if (left.type !== right.type) return compare(left, right);
  if (small.has(left.type)) return 1;
  if (left.type === 'kubernetes.NamedFormat') return reading(formatSize);
  return left.type === 'kubernetes.URL' ? reading(Math.max(1, right.size)) : compare(left, right);
};
const order: Cost = (left, right) => (isText(left) && isText(right) ? compare(left, right) : 1);

const operatorCosts: Readonly<Record<string, Cost>> = {
  '==': equal,
  '!=': compare,
  '<': order,
  '<=': order,
  '>': order,
  '>=': order,
  '+': (left, right) => (isText(left) && isText(right) ? reading(left.size + right.size) : 1),
  in: (_item, { type, size }) => (type === 'map' ? 1 : type === 'dyn' ? Math.max(1, size) : size),
};

const addressComparison = reading(2 * addressSize);

/** Functions that are not listed here cost 1. */
const functionCosts: Readonly<Record<string, Cost>> = {
  check: () => authorizationCost,
  fieldSelector: select,
  labelSelector: select,
  ...Object.fromEntries(['isSorted', 'sum', 'max', 'min', 'indexOf', 'lastIndexOf'].map((name) => [name, traverse])),
  ...Object.fromEntries(
    (
      'url lowerAscii upperAscii substring trim jsonpatch.escapeKey cidr isIP isCIDR quantity isQuantity semver isSemver ' +
      'strings.quote format'
    )
      .split(' ')
      .map((name) => [name, read]),
  ),
  replace: readTwice,
  split: readTwice,
  'ip.isCanonical': readTwice,
  ip: ({ type, size }) => (type === 'net.CIDR' ? 1 : reading(size)),
  find: match,
  findAll: match,
  contains: (text, part) => times(reading(text.size), reading(part.size)),
  startsWith: (_text, part) => reading(part.size),
  endsWith: (_text, part) => reading(part.size),
  string: converting('bytes'),
  bytes: converting('string'),
  containsIP: (_network, { type, size }) => addressComparison + (type === 'string' ? reading(size) : 0),
  containsCIDR: (_network, { type, size }) =>
    addressComparison + reading(addressSize) + 1 + (type === 'string' ? reading(size) : 0),
  validate: (_format, { size }) => times(reading(size), formatPatternSize * 0.25),
  reverse: ({ size }) => copying(size),
  distinct: ({ size }) => copying(times(size, size), 2),
  sort,
  'sets.contains': compareAll(1),
  'sets.intersects': compareAll(1),
  'sets.equivalent': compareAll(2),
};

/**
 * Returns the cost of an operator, without that of its operands. Do not call it for `&&`, `||` and `?:`, which have no
 * cost of their own.
 */
export function operatorCost(name: string, operands: readonly Operand[]): number {
  const [first = nothing, second = nothing] = operands;
  return operatorCosts[name]?.(first, second) ?? 1;
}

/**
 * Returns the cost of a function, without that of its arguments. With `isMember`, the first operand is the receiver.
 */
export function functionCost(name: string, operands: readonly Operand[], isMember: boolean): number {
  const [first = nothing, second = nothing] = operands;
  // Kubernetes does not estimate `matches` when it is called as a global function. This may be an oversight, but it
  // decides which expressions are accepted.
  if (name === 'matches') return isMember ? matching(first.size, second.size) : 1;
  const cost = Object.hasOwn(functionCosts, name) ? functionCosts[name] : undefined;
  return cost?.(first, second) ?? 1;
}

export interface LoopCost {
  readonly start: number;
  readonly round: number;
  readonly end: number;
  /**
   * The content of the resulting collection: the results of the body, or items of the list. Undefined if the macro
   * makes no collection.
   */
  readonly collects?: 'body' | 'item';
}

/**
 * Returns the cost of a macro without its bodies. Macros are loops with an accumulator. `all`, for example, begins with
 * true, continues while the accumulator is not false, combines each result with it by `&&`, and reads it at the end.
 */
export function loopCost(name: string): LoopCost {
  switch (name) {
    case 'all':
      return { start: 0, round: 3, end: 1 };
    case 'exists':
      return { start: 0, round: 4, end: 1 };
    case 'exists_one':
    case 'existsOne':
      return { start: 0, round: 2, end: 2 };
    case 'filter':
      return { start: listCost, round: 3 + listCost, end: 1, collects: 'item' };
    case 'transformMap':
      return { start: mapCost, round: 3, end: 1, collects: 'body' };
    case 'transformMapEntry':
      return { start: mapCost, round: 2, end: 1, collects: 'body' };
    default:
      return { start: listCost, round: 2 + listCost, end: 1, collects: 'body' };
  }
}
