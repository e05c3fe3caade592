/**
 * CEL functions for lists and sets.
 * Models apiserver pkg/cel/library/lists.go, google/cel-go ext/lists.go version 3, ext/sets.go and the lists of
 * cel/library.go OptionalTypes.
 */
import type { FunctionTable, Run } from './function-table.ts';
import { sortedBy } from './macros.ts';
import { add } from './operators.ts';
import {
  type CelValue,
  compareValues,
  EvaluationError,
  equalValues,
  listItems,
  noOverload,
  Optional,
} from './values.ts';

const rangeMax = 1_000_000n;

function itemsOf(value: CelValue): readonly CelValue[] {
  return listItems(value) ?? [];
}

function order(left: CelValue, right: CelValue): number {
  const result = compareValues(left, right);
  if (result === undefined) throw noOverload();
  return result;
}

function extreme(list: CelValue, name: string, isBetter: (order: number) => boolean): CelValue {
  const [first, ...others] = itemsOf(list);
  if (first === undefined) throw new EvaluationError(`${name} called on empty list`);
  return others.reduce((best, item) => (isBetter(order(item, best)) ? item : best), first);
}

function sum(list: CelValue): CelValue {
  const [first = 0n, ...others] = itemsOf(list);
  return others.reduce((total, item) => {
    const next = add(total, item);
    if (next === undefined) throw noOverload();
    return next;
  }, first);
}

function slice(list: CelValue, from: bigint, to: bigint): CelValue {
  const items = itemsOf(list);
  if (from < 0n || to < 0n) throw new EvaluationError(`cannot slice(${from}, ${to}), negative indexes not supported`);
  if (from > to)
    throw new EvaluationError(`cannot slice(${from}, ${to}), start index must be less than or equal to end index`);
  if (to > BigInt(items.length))
    throw new EvaluationError(`cannot slice(${from}, ${to}), list is length ${items.length}`);
  return items.slice(Number(from), Number(to));
}

function flatten(list: CelValue, depth: bigint): readonly CelValue[] {
  if (depth < 0n) throw new EvaluationError('level must be non-negative');
  return itemsOf(list).flatMap((item) => {
    if (depth === 0n || listItems(item) === undefined) return [item];
    return flatten(item, depth - 1n);
  });
}

function range(count: bigint): CelValue {
  if (count > rangeMax) throw new EvaluationError(`lists.range(${count}) is too long`);
  return Array.from({ length: Math.max(0, Number(count)) }, (_, index) => BigInt(index));
}

function distinct(list: CelValue): CelValue {
  const found: CelValue[] = [];
  for (const item of itemsOf(list)) if (!includes(found, item)) found.push(item);
  return found;
}

function includes(list: CelValue, wanted: CelValue): boolean {
  return itemsOf(list).some((item) => equalValues(item, wanted));
}

function containsAll(list: CelValue, others: CelValue): boolean {
  return itemsOf(others).every((item) => includes(list, item));
}

const summable = ['int', 'uint', 'double', 'google.protobuf.Duration'];
const comparable = [...summable, 'bool', 'string', 'bytes', 'google.protobuf.Timestamp'];

/** Returns one overload for each type of items, all with the same implementation. */
function ofEach(types: readonly string[], result: (type: string) => string, run: Run): FunctionTable[string] {
  return types.map((type) => [`list<${type}>.() ${result(type)}`, run] as const);
}

function isSorted(list: CelValue): boolean {
  const items = itemsOf(list);
  return items.every((item, index) => index === 0 || order(items[index - 1] as CelValue, item) <= 0);
}

export const listFunctions: FunctionTable = {
  isSorted: ofEach(comparable, () => 'bool', isSorted),
  sum: ofEach(summable, (type) => type, sum),
  min: ofEach(
    comparable,
    (type) => type,
    (list: CelValue) => extreme(list, 'min', (result) => result < 0),
  ),
  max: ofEach(
    comparable,
    (type) => type,
    (list: CelValue) => extreme(list, 'max', (result) => result > 0),
  ),
  indexOf: [
    [
      'list<A>.(A) int',
      (list: CelValue, wanted: CelValue) => BigInt(itemsOf(list).findIndex((item) => equalValues(item, wanted))),
    ],
  ],
  lastIndexOf: [
    [
      'list<A>.(A) int',
      (list: CelValue, wanted: CelValue) => BigInt(itemsOf(list).findLastIndex((item) => equalValues(item, wanted))),
    ],
  ],
  includes: [
    [
      'dyn.(dyn) bool',
      (target: CelValue, wanted: CelValue) =>
        listItems(target) === undefined ? equalValues(target, wanted) : includes(target, wanted),
    ],
  ],
  slice: [['list<A>.(int, int) list<A>', slice]],
  flatten: [
    ['list<A>.() list<dyn>', (list: CelValue) => flatten(list, 1n)],
    ['list<A>.(int) list<dyn>', flatten],
  ],
  sort: ofEach(
    comparable,
    (type) => `list<${type}>`,
    (list: CelValue) => sortedBy(itemsOf(list), itemsOf(list)),
  ),
  reverse: [['list<A>.() list<A>', (list: CelValue) => itemsOf(list).toReversed()]],
  distinct: [['list<A>.() list<A>', distinct]],
  'lists.range': [['(int) list<int>', range]],
  first: [['list<A>.() optional_type<A>', (list: CelValue) => new Optional(itemsOf(list)[0])]],
  last: [['list<A>.() optional_type<A>', (list: CelValue) => new Optional(itemsOf(list).at(-1))]],
  'optional.unwrap': [['(list<optional_type<A>>) list<A>', unwrapped]],
  unwrapOpt: [['list<optional_type<A>>.() list<A>', unwrapped]],
  'sets.contains': [['(list<A>, list<A>) bool', containsAll]],
  'sets.equivalent': [
    ['(list<A>, list<A>) bool', (one: CelValue, other: CelValue) => containsAll(one, other) && containsAll(other, one)],
  ],
  'sets.intersects': [
    ['(list<A>, list<A>) bool', (one: CelValue, other: CelValue) => itemsOf(one).some((item) => includes(other, item))],
  ],
};

function unwrapped(list: CelValue): CelValue {
  return itemsOf(list).flatMap((item) => (item instanceof Optional && item.value !== undefined ? [item.value] : []));
}
