/**
 * Estimates the maximum cost of a CEL expression before it is evaluated, from the sizes that the schema of its
 * variables allows. A loop costs its body multiplied by the maximum number of items.
 *
 * Some rules for sizes are odd. They are copied from Kubernetes, because they decide which rules a
 * CustomResourceDefinition can have. If a value is reached by a path from a variable, its size is that of the path in
 * the schema. If a path does not begin at a variable, it is still looked up from the root. Macros are estimated as the
 * loops to which they expand.
 * Models google/cel-go checker/cost.go, parser/macro.go and apiextensions-apiserver
 * pkg/apiserver/schema/cel/compilation.go sizeEstimator.
 */
import {
  copying,
  functionCost,
  listCost,
  loopCost,
  mapCost,
  type Operand,
  objectCost,
  operatorCost,
  reading,
  sort,
  times,
} from './call-costs.ts';
import { typeOfNode } from './check.ts';
import { callOf } from './evaluate.ts';
import { type Macro, macroOf, variablesOf } from './macros.ts';
import {
  eitherSize,
  exactly,
  literalSize,
  resultSize,
  type SizeRange,
  sumOfSizes,
  unknownSize,
} from './size-estimates.ts';
import { invocationOf, type Node, type ObjectNode, sidesOf } from './syntax.ts';
import type { StaticType } from './types.ts';

interface Estimate {
  readonly cost: number;
  readonly type: StaticType;
  /**
   * The path from a variable to the value, beginning with the variable. Empty for values that the expression creates.
   */
  readonly path: readonly string[];
  readonly size: SizeRange | undefined;
  readonly entries: EntrySizes | undefined;
}

/** The sizes of the keys and values of a map, or of the items of a list. */
interface EntrySizes {
  readonly key: SizeRange;
  readonly value: SizeRange;
}

type Local = Pick<Estimate, 'path' | 'size' | 'entries'>;
type Locals = ReadonlyMap<string, Local>;

/**
 * Returns the maximum cost. It is infinite if the schema sets no limits. `root` is the type of the variables, with the
 * sizes that its schema allows.
 */
export function estimatedCost(tree: Node, root: StaticType): number {
  return new Estimator(root).estimate(tree, new Map()).cost;
}

class Estimator {
  readonly #root: StaticType;

  constructor(root: StaticType) {
    this.#root = root;
  }

  estimate(node: Node, locals: Locals): Estimate {
    switch (node.op) {
      case 'value':
        return this.#made(node, 0);
      case 'id':
      case 'type':
        return this.#name(node, locals);
      case '.':
        return this.#select(node, locals);
      case '.?':
        return this.#made(node, this.estimate(sidesOf(node)[0], locals).cost + 1);
      case '[]':
      case '[?]':
        return this.#index(node, locals);
      case 'list':
        return this.#list(node, locals);
      case 'map':
        return this.#map(node, locals);
      case 'object': {
        const { fields } = node.args as ObjectNode;
        return this.#made(node, sum(fields.map(([, value]) => this.estimate(value, locals).cost)) + objectCost);
      }
      case '?_':
        return this.estimate(node.args as Node, locals);
      case '?:':
        return this.#choose(node, locals);
      case '&&':
      case '||':
        return this.#made(node, sum(sidesOf(node).map((side) => this.estimate(side, locals).cost)));
      case 'call':
      case 'rcall': {
        const macro = macroOf(node);
        return macro === undefined ? this.#call(node, locals) : this.#macro(node, macro, locals);
      }
      default:
        return this.#operate(node, locals);
    }
  }

  /**
   * Returns the estimate for a value that the expression creates. `size` and `entries` are its sizes, if they are
   * known.
   */
  #made(node: Node, cost: number, size?: SizeRange, entries?: EntrySizes): Estimate {
    const type = typeOfNode(node);
    return { cost, type, path: [], size: size ?? literalSize(node) ?? sizeByType(type), entries };
  }

  #reached(node: Node, cost: number, path: readonly string[], local?: Local): Estimate {
    const type = typeOfNode(node);
    return { cost, type, path, size: this.#sizeAt(path) ?? sizeByType(type) ?? local?.size, entries: local?.entries };
  }

  /** Returns the size at a path, without its first step. If the schema sets no limit, the size is zero. */
  #sizeAt(path: readonly string[]): SizeRange | undefined {
    if (path.length === 0) return undefined;
    let cursor = this.#root;
    for (const step of path.slice(1)) {
      const next = stepInto(cursor, step);
      if (next === undefined) return undefined;
      cursor = next;
    }
    return { min: 0, max: cursor.sizeMax ?? 0 };
  }

  #name(node: Node, locals: Locals): Estimate {
    const name = node.args as string;
    const local = locals.get(name);
    return this.#reached(node, 1, local?.path ?? [name], local);
  }

  #select(node: Node, locals: Locals): Estimate {
    const [target, name] = node.args as readonly [Node, string];
    const { cost, type, path } = this.estimate(target, locals);
    const hasFields = type.fields !== undefined || type.name === 'map';
    return this.#reached(node, cost + (hasFields ? 1 : 0), [...path, name]);
  }

  #index(node: Node, locals: Locals): Estimate {
    const [target, key] = sidesOf(node).map((side) => this.estimate(side, locals)) as [Estimate, Estimate];
    const cost = target.cost + key.cost + 1;
    const { name } = target.type;
    if (node.op === '[?]' || (name !== 'list' && name !== 'map' && name !== 'dyn')) return this.#made(node, cost);
    const found = this.#reached(node, cost, [...target.path, name === 'list' ? '@items' : '@values']);
    return { ...found, size: target.entries?.value ?? found.size };
  }

  #list(node: Node, locals: Locals): Estimate {
    const items = (node.args as readonly Node[]).map((item) => this.estimate(item, locals));
    const entries = {
      key: exactly(1),
      value: items.map(sizeOf).reduce(eitherSize, items.length === 0 ? exactly(0) : noSize),
    };
    return this.#made(node, sum(items.map(({ cost }) => cost)) + listCost, undefined, entries);
  }

  #map(node: Node, locals: Locals): Estimate {
    const pairs = (node.args as readonly (readonly [Node, Node])[]).map((pair) =>
      pair.map((side) => this.estimate(side, locals)),
    ) as [Estimate, Estimate][];
    const first = pairs.length === 0 ? exactly(0) : noSize;
    const entries = {
      key: pairs.map(([key]) => sizeOf(key)).reduce(eitherSize, first),
      value: pairs.map(([, value]) => sizeOf(value)).reduce(eitherSize, first),
    };
    return this.#made(node, sum(pairs.flat().map(({ cost }) => cost)) + mapCost, undefined, entries);
  }

  #choose(node: Node, locals: Locals): Estimate {
    const [condition, positive, negative] = (node.args as readonly Node[]).map((arg) => this.estimate(arg, locals)) as [
      Estimate,
      Estimate,
      Estimate,
    ];
    const cost = condition.cost + Math.max(positive.cost, negative.cost);
    return this.#made(node, cost, eitherSize(sizeOf(positive), sizeOf(negative)), eitherEntries(positive, negative));
  }

  #operate(node: Node, locals: Locals): Estimate {
    if (node.op === '!_' || node.op === '-_') {
      // A minus before a number literal is part of the literal.
      const isNumber = node.op === '-_' && (node.args as Node).op === 'value';
      return this.#made(node, isNumber ? 0 : this.estimate(node.args as Node, locals).cost + 1);
    }
    const [left, right] = sidesOf(node).map((side) => this.estimate(side, locals)) as [Estimate, Estimate];
    const cost = left.cost + right.cost + operatorCost(node.op, [this.#operand(left), this.#operand(right)]);
    const isJoined = node.op === '+' && ['string', 'bytes', 'list', 'dyn'].includes(left.type.name);
    if (!isJoined) return this.#made(node, cost);
    return this.#made(node, cost, sumOfSizes(sizeOf(left), sizeOf(right)), eitherEntries(left, right));
  }

  #operand(estimate: Estimate): Operand {
    const size = sizeOf(estimate).max;
    const { name, inner } = estimate.type;
    const isList = name === 'list';
    const itemCost = isText(inner[0]) ? 1 + reading(this.#itemSize(estimate).max) : 1;
    // If the value can be a list or a string, the higher cost of a list is used.
    const traversal = isList ? times(size, itemCost) : name === 'dyn' ? size : reading(size);
    return { size, type: name, itemType: isList ? inner[0]?.name : undefined, traversal };
  }

  #itemOf(target: Estimate): SizeRange {
    const { path, size } = loopVariable(target, 1, 0);
    return this.#sizeAt(path) ?? sizeByType(target.type.inner[0]) ?? size ?? unknownSize;
  }

  #itemSize({ path }: Estimate): SizeRange {
    return (path.length === 0 ? undefined : this.#sizeAt([...path, '@items'])) ?? unknownSize;
  }

  #call(node: Node, locals: Locals): Estimate {
    const { name, receiver } = invocationOf(node);
    const { overloads, args } = callOf(node);
    const estimates = args.map((arg) => this.estimate(arg, locals));
    const isMember = receiver !== undefined && overloads[0]?.isMember === true;
    const own = receiver === undefined || isMember ? name : `${receiver.args as string}.${name}`;
    const spent = sum(estimates.map(({ cost }) => cost));
    if (own === 'dyn') {
      const [value] = estimates as [Estimate];
      return this.#made(node, spent + 1, value.size, value.entries);
    }
    const part = partSize(own, args, estimates);
    if (part !== undefined) return this.#made(node, spent + copying(part.size, part.factor), exactly(part.size));
    const operands = estimates.map((estimate) => this.#operand(estimate));
    const [target, ...others] = estimates.map(sizeOf);
    const size = target === undefined ? undefined : this.#resultSize(own, args, estimates, [target, ...others]);
    // The cost of `join` depends on the size of its result.
    const cost = own === 'join' ? reading((size ?? unknownSize).max) : functionCost(own, operands, isMember);
    return this.#made(node, spent + cost, size);
  }

  #resultSize(
    name: string,
    args: readonly Node[],
    estimates: readonly Estimate[],
    [target, ...others]: readonly [SizeRange, ...SizeRange[]],
  ): SizeRange | undefined {
    const [first] = estimates;
    if (first === undefined) return undefined;
    const converted: Readonly<Record<string, string>> = { string: 'bytes', bytes: 'string' };
    const wanted = converted[name];
    if (wanted !== undefined && first.type.name !== wanted && first.type.name !== 'dyn') return undefined;
    const limit = name === 'split' ? numberIn(args[2]) : undefined;
    if (limit !== undefined) return { min: 0, max: limit < 0 ? Number.POSITIVE_INFINITY : limit };
    return resultSize(name, target, others, first.type.name === 'list' ? this.#itemSize(first) : exactly(0));
  }

  #macro(node: Node, macro: Macro, locals: Locals): Estimate {
    const { receiver, args } = invocationOf(node);
    const names = variablesOf(macro, node) ?? [];
    if (macro.kind === 'has') {
      const [target] = sidesOf(args[0] as Node);
      return this.#made(node, this.estimate(target, locals).cost);
    }
    if (macro.kind === 'bind')
      return this.#bind(node, names[0] as string, this.estimate(args[1] as Node, locals), args[2] as Node, locals);
    const target = this.estimate(receiver as Node, locals);
    if (macro.kind === 'optional') {
      // One unit for `hasValue`, and one for `value`.
      const value = {
        ...target,
        cost: target.cost + 1,
        path: [],
        size: sizeByType(target.type.inner[0]),
        entries: undefined,
      };
      const inner = this.#bind(node, names[0] as string, value, args[1] as Node, locals);
      return this.#made(node, target.cost + 1 + inner.cost + (macro.name === 'optMap' ? 1 : 0));
    }
    return this.#loop(node, macro, target, locals);
  }

  /** Estimates a variable binding. Kubernetes expands it to a loop over an empty list, and the list has a cost. */
  #bind(node: Node, name: string, value: Estimate, body: Node, locals: Locals): Estimate {
    const result = this.estimate(body, new Map(locals).set(name, value));
    return this.#made(node, listCost + value.cost + result.cost, result.size, result.entries);
  }

  #loop(node: Node, macro: Macro, target: Estimate, locals: Locals): Estimate {
    const names = variablesOf(macro, node) ?? [];
    const inner = new Map(locals);
    for (const [index, name] of names.entries()) inner.set(name, loopVariable(target, names.length, index));
    const bodies = invocationOf(node).args.slice(macro.variables);
    const conditions = bodies.slice(0, -1).map((body) => this.estimate(body, inner).cost);
    const body = this.estimate(bodies.at(-1) as Node, inner);
    const rounds = sizeOf(target);
    const { start, round, end, collects } = loopCost(macro.name);
    const cost = target.cost + start + times(rounds.max, round + body.cost + sum(conditions)) + end;
    if (collects === undefined) return this.#made(node, cost, exactly(1));
    if (macro.name === 'sortBy') {
      const keys = { size: rounds.max, type: 'list', itemType: body.type.name, traversal: 0 };
      // sortBy binds the list to a variable and reads it again, which costs `listCost + 2`.
      const size = { min: rounds.min ** 2, max: times(rounds.max, rounds.max) };
      return this.#made(node, cost + listCost + 2 + sort(keys, keys), size);
    }
    const value = collects === 'body' ? sizeOf(body) : this.#itemOf(target);
    const entries = macro.name.startsWith('transformMap')
      ? undefined
      : { key: exactly(1), value: { min: 0, max: value.max } };
    return this.#made(node, cost, rounds, entries);
  }
}

function stepInto({ name, inner, fields, hasSizedFields }: StaticType, step: string): StaticType | undefined {
  if (step === '@keys') return name === 'map' ? inner[0] : undefined;
  if (step !== '@items' && step !== '@values') return hasSizedFields === true ? inner[1] : fields?.get(step);
  return name === 'list' ? inner[0] : name === 'map' ? inner[1] : undefined;
}

/** The initial value for a search for minimum and maximum sizes. */
const noSize: SizeRange = { min: Number.POSITIVE_INFINITY, max: 0 };

function sum(costs: readonly number[]): number {
  return costs.reduce((total, cost) => total + cost, 0);
}

function sizeOf({ size }: Estimate): SizeRange {
  return size ?? unknownSize;
}

function eitherEntries({ entries: left }: Estimate, { entries: right }: Estimate): EntrySizes | undefined {
  if (left === undefined || right === undefined) return undefined;
  return { key: eitherSize(left.key, right.key), value: eitherSize(left.value, right.value) };
}

const scalars: ReadonlySet<string> = new Set([
  'bool',
  'double',
  'int',
  'uint',
  'google.protobuf.Duration',
  'google.protobuf.Timestamp',
]);

function sizeByType(type: StaticType | undefined): SizeRange | undefined {
  if (type?.name === 'optional_type') return sizeByType(type.inner[0]);
  return type !== undefined && scalars.has(type.name) ? exactly(1) : undefined;
}

function isText(type: StaticType | undefined): boolean {
  return type?.name === 'string' || type?.name === 'bytes';
}

function numberIn(node: Node | undefined): number | undefined {
  return node?.op === 'value' && typeof node.args === 'bigint' ? Number(node.args) : undefined;
}

/** Returns the size of a result that depends on number literals in the expression. */
function partSize(
  name: string,
  args: readonly Node[],
  [target]: readonly Estimate[],
): { readonly size: number; readonly factor: number } | undefined {
  const whole = target === undefined ? 0 : sizeOf(target).max;
  switch (name) {
    case 'slice': {
      const start = numberIn(args[1]) ?? 0;
      const end = numberIn(args[2]) ?? whole;
      return { size: end < start ? Number.POSITIVE_INFINITY : end - start, factor: 1 };
    }
    case 'lists.range':
      return { size: Math.max(0, numberIn(args[0]) ?? Number.POSITIVE_INFINITY), factor: 1 };
    case 'flatten':
      return { size: whole, factor: args.length === 1 ? 1 : (numberIn(args[1]) ?? Number.POSITIVE_INFINITY) };
    default:
      return undefined;
  }
}

function loopPath({ type, path }: Estimate): readonly string[] {
  return [...path, type.name === 'list' ? '@items' : '@keys'];
}

/**
 * Returns one variable of a loop. A single variable is an item or a key. With two variables, the first is an index or a
 * key, and the second is an item or a value.
 */
function loopVariable(target: Estimate, count: number, index: number): Local {
  const { type, path, entries } = target;
  const isList = type.name === 'list';
  if (count === 1) return { path: loopPath(target), size: isList ? entries?.value : entries?.key, entries: undefined };
  const step = index === 0 ? (isList ? '@indices' : '@keys') : isList ? '@items' : '@values';
  return { path: [...path, step], size: index === 0 ? entries?.key : entries?.value, entries: undefined };
}
