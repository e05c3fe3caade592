/**
 * Estimates the size range of CEL literals and function results, for the static cost estimate of an expression.
 * Models google/cel-go checker/cost.go SizeEstimate.
 */
import { times } from './call-costs.ts';
import type { Node } from './syntax.ts';

/** A range of sizes in characters, bytes, items or entries. `max` can be infinite. */
export interface SizeRange {
  readonly min: number;
  readonly max: number;
}

export const unknownSize: SizeRange = { min: 0, max: Number.POSITIVE_INFINITY };

export function exactly(size: number): SizeRange {
  return { min: size, max: size };
}

export function eitherSize(left: SizeRange, right: SizeRange): SizeRange {
  return { min: Math.min(left.min, right.min), max: Math.max(left.max, right.max) };
}

export function sumOfSizes(left: SizeRange, right: SizeRange): SizeRange {
  return { min: left.min + right.min, max: left.max + right.max };
}

function productOfSizes(left: SizeRange, right: SizeRange): SizeRange {
  return { min: times(left.min, right.min), max: times(left.max, right.max) };
}

/** Returns the size of a literal, or undefined if the node is not a literal. */
export function literalSize({ op, args }: Node): SizeRange | undefined {
  if (op === 'list' || op === 'map') return exactly((args as readonly unknown[]).length);
  if (op === '-_') return (args as Node).op === 'value' ? exactly(1) : undefined;
  if (op !== 'value') return undefined;
  if (typeof args === 'string') return exactly([...args].length);
  return exactly(args instanceof Uint8Array ? args.length : 1);
}

type ResultSize = (target: SizeRange, args: readonly SizeRange[], itemSize: SizeRange) => SizeRange;

const same: ResultSize = (target) => target;

/**
 * Returns the size of the result of `replace`. The two extremes are: the text consists only of replaced parts, or it
 * has none.
 */
const replaced: ResultSize = (text, [from = unknownSize, to = unknownSize]) => {
  const most = from.min === 0 ? text.max + 1 : to.max <= from.min ? 0 : Math.ceil(text.max / from.min);
  const keptAtMost = from.min === 0 || to.max <= from.min ? text.max : 0;
  const least = from.max === 0 ? text.min + 1 : from.max <= to.min ? 0 : Math.ceil(text.min / from.max);
  const keptAtLeast = from.max === 0 || from.max <= to.min ? text.min : 0;
  return { min: times(least, to.min) + keptAtLeast, max: times(most, to.max) + keptAtMost };
};

const joined: ResultSize = (list, [separator], itemSize) => {
  const items = productOfSizes(list, itemSize);
  if (separator === undefined) return items;
  const gaps = { min: Math.max(0, list.min - 1), max: Math.max(0, list.max - 1) };
  return sumOfSizes(items, productOfSizes(separator, gaps));
};

const upTo: ResultSize = ({ max }) => ({ min: 0, max });

const resultSizes: Readonly<Record<string, ResultSize>> = {
  ...Object.fromEntries(
    ['url', 'jsonpatch.escapeKey', 'lowerAscii', 'upperAscii', 'substring', 'trim', 'reverse'].map((name) => [
      name,
      same,
    ]),
  ),
  replace: replaced,
  split: upTo,
  join: joined,
  find: upTo,
  findAll: upTo,
  // A character can have up to four bytes.
  bytes: ({ min, max }) => ({ min, max: max * 4 }),
  string: ({ min, max }) => ({ min: Math.floor(min / 4), max }),
  'strings.quote': ({ min, max }) => ({ min: min + 2, max: max * 2 + 2 }),
  distinct: (list) => productOfSizes(list, list),
  sort: (list) => productOfSizes(list, list),
};

/** Returns the size of a function's result, or undefined if it is unknown. `target` is the first operand. */
export function resultSize(
  name: string,
  target: SizeRange,
  args: readonly SizeRange[],
  itemSize: SizeRange,
): SizeRange | undefined {
  return Object.hasOwn(resultSizes, name) ? resultSizes[name]?.(target, args, itemSize) : undefined;
}
